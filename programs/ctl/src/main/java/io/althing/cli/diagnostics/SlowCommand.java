package io.althing.cli.diagnostics;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.admin.MemberActivity;
import io.althing.client.admin.MemberActivity.SlowRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows the slow requests of all members.
public final class SlowCommand extends CtlCommand {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Argument<Integer> limit =
            option("--limit", "N", "number of requests, the newest first; 50 by default", 50);

    private record Row(String member, SlowRequest slow) {}

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        List<ActivityReport> members = ActivityReport.all(commonOptions);
        List<Row> rows = new ArrayList<>();
        for (ActivityReport each : members) {
            each.activity()
                    .ifPresent(activity -> activity.slow().forEach(slow -> rows.add(new Row(each.member(), slow))));
        }
        rows.sort(Comparator.comparing(row -> row.slow().at()));
        show(rows.subList(Math.max(rows.size() - limit.get(), 0), rows.size()));
        boolean isWell = true;
        for (ActivityReport each : members) {
            if (each.activity().isEmpty()) {
                commonOptions.printNote(each.member() + " does not respond: " + each.failure());
                isWell = false;
            }
        }
        if (!commonOptions.isStructured() && rows.isEmpty() && isWell) {
            commonOptions.print(none(members));
        }
        return isWell ? 0 : CommandFailure.FAILED;
    }

    private static String none(List<ActivityReport> members) {
        String bounds = members.stream()
                .flatMap(each -> each.activity().stream())
                .map(MemberActivity::slowFrom)
                .distinct()
                .map(SlowCommand::time)
                .collect(Collectors.joining(" or "));
        return "no request took longer than " + bounds + " since the members started";
    }

    private void show(List<Row> rows) {
        if (rows.isEmpty()) {
            return;
        }
        listing(rows)
                .json(row -> Json.from(row.slow()).with("member", row.member()).beginWith("at", "atMillis", "member"))
                .column("TIME", row -> row.slow().at())
                .fields("member")
                .column("TOOK", row -> time(row.slow().took()))
                .column("CALL", row -> row.slow().call().replaceFirst(".*\\.", ""))
                .escaped(
                        "KEY",
                        row -> EscapedText.cell(row.slow().key()) + (row.slow().isPrefix() ? "…" : ""))
                .fields("user")
                .column("WHERE", row -> where(row.slow()))
                .fields("status")
                .print();
    }

    private static String time(Duration duration) {
        return MetricsSample.time(duration.toNanos() / NANOS_PER_SECOND);
    }

    private static String where(SlowRequest slow) {
        String parts = Stream.of(
                        part("queued", slow.queued()), part("commit", slow.committed()), part("apply", slow.applied()))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
        return parts.isEmpty() ? "-" : parts;
    }

    private static String part(String name, Duration time) {
        return time.isZero() ? "" : name + " " + time(time);
    }
}
