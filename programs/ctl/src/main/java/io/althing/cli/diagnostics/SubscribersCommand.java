package io.althing.cli.diagnostics;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.admin.MemberActivity.Subscriber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;

/// Shows which clients subscribe to services, at all members.
public final class SubscribersCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String service = "";

    public SubscribersCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    private record Row(String member, Subscriber subscriber) {}

    @Override
    public void declare(Arguments arguments) {
        arguments.name(
                "subscribers",
                "Show the clients that subscribe to services, and so learn of each change at once. Needs the role"
                        + " root.");
        commonOptions.declare(arguments);
        arguments
                .parameter("SERVICE", "all services by default", value -> service = value)
                .arity("0..1");
    }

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
                            service.isEmpty() || subscriber.service().equals(service))
                    .forEach(subscriber -> rows.add(new Row(each.member(), subscriber)));
        }
        rows.sort(Comparator.comparing((Row row) -> row.subscriber().service())
                .thenComparing(row -> row.subscriber().since()));
        show(rows);
        if (unlisted > 0) {
            commonOptions.printNote(unlisted + " more subscribers are not listed");
        }
        return isWell ? 0 : CommandFailure.FAILED;
    }

    private void show(List<Row> rows) {
        if (commonOptions.isStructured()) {
            rows.forEach(row -> commonOptions.print(Json.object(
                    "service",
                    row.subscriber().service(),
                    "client",
                    row.subscriber().client(),
                    "user",
                    row.subscriber().user(),
                    "since",
                    row.subscriber().since().toString(),
                    "member",
                    row.member())));
        } else if (rows.isEmpty()) {
            commonOptions.printNote("there are no subscribers");
        } else {
            try (TextTable textTable = commonOptions.table("SERVICE", "CLIENT", "USER", "SINCE", "MEMBER")) {
                for (Row row : rows) {
                    Subscriber subscriber = row.subscriber();
                    textTable.row(
                            EscapedText.cell(subscriber.service()),
                            subscriber.client().isEmpty() ? "-" : subscriber.client(),
                            subscriber.user().isEmpty() ? "-" : EscapedText.cell(subscriber.user()),
                            InstantFormat.of(subscriber.since()),
                            EscapedText.cell(row.member()));
                }
            }
        }
    }
}
