package io.althing.cli.diagnostics;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.Json;
import io.althing.client.admin.MemberActivity.Subscriber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Shows which clients subscribe to services, at all members.
public final class SubscribersCommand extends CtlCommand {
    private final Argument<String> service = optionalParameter("SERVICE", "all services by default", "");

    private record Row(String member, Subscriber subscriber) {}

    @Override
    public Integer call() {
        List<Row> rows = new ArrayList<>();
        int unlisted = 0;
        boolean isWell = true;
        for (ActivityReport each : ActivityReport.all(commonOptions)) {
            if (each.activity().isEmpty()) {
                commonOptions.printNote(each.member() + " does not respond: " + each.failure());
                isWell = false;
                continue;
            }
            var activity = each.activity().get();
            unlisted += activity.subscribersTotal() - activity.subscribers().size();
            activity.subscribers().stream()
                    .filter(subscriber ->
                            service.get().isEmpty() || subscriber.service().equals(service.get()))
                    .forEach(subscriber -> rows.add(new Row(each.member(), subscriber)));
        }
        rows.sort(Comparator.comparing((Row row) -> row.subscriber().service())
                .thenComparing(row -> row.subscriber().since()));
        listing(rows)
                .json(row -> Json.from(row.subscriber()).with("member", row.member()))
                .fields("service", "client", "user", "since", "member")
                .printOr(isWell ? "there are no subscribers" : "no subscribers are known");
        if (unlisted > 0) {
            commonOptions.printNote(unlisted + " more subscribers are not listed");
        }
        return isWell ? 0 : CommandFailure.FAILED;
    }
}
