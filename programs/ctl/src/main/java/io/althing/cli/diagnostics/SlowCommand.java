package io.althing.cli.diagnostics;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.admin.MemberActivity;
import io.althing.client.admin.MemberActivity.SlowRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows the slow requests of all members.
public final class SlowCommand implements Callable<Integer>, HasArguments {
    private static final double NANOS_PER_SECOND = 1e9;

    private final CommonOptions commonOptions;
    private int limit = 50;

    public SlowCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    private record Row(String member, SlowRequest slow) {}

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.option(
                "--limit",
                "N",
                "number of requests, the newest first; 50 by default",
                int.class,
                value -> limit = value);
    }

    @Override
    public Integer call() {
        if (limit < 1) {
            throw CommandFailure.misused("--limit must be at least 1, not " + limit);
        }
        List<ActivityReport> members = ActivityReport.all(commonOptions);
        List<Row> rows = new ArrayList<>();
        for (ActivityReport each : members) {
            each.activity()
                    .ifPresent(activity -> activity.slow().forEach(slow -> rows.add(new Row(each.member(), slow))));
        }
        rows.sort(Comparator.comparing(row -> row.slow().at()));
        show(rows.subList(Math.max(rows.size() - limit, 0), rows.size()));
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
        if (commonOptions.isStructured()) {
            rows.forEach(row -> commonOptions.print(json(row)));
            return;
        }
        if (rows.isEmpty()) {
            return;
        }
        try (TextTable textTable =
                commonOptions.table("TIME", "MEMBER", "TOOK", "CALL", "KEY", "USER", "WHERE", "STATUS")) {
            for (Row row : rows) {
                SlowRequest slow = row.slow();
                textTable.row(
                        InstantFormat.of(slow.at()),
                        EscapedText.cell(row.member()),
                        time(slow.took()),
                        slow.call().substring(slow.call().lastIndexOf('.') + 1),
                        EscapedText.cell(slow.key()) + (slow.isPrefix() ? "…" : ""),
                        slow.user().isEmpty() ? "-" : EscapedText.cell(slow.user()),
                        where(slow),
                        slow.status());
            }
        }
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

    private static JsonObject json(Row row) {
        SlowRequest slow = row.slow();
        JsonObject out = Json.object(
                "at",
                slow.at().toString(),
                "atMillis",
                slow.at().toEpochMilli(),
                "member",
                row.member(),
                "call",
                slow.call());
        Json.add(out, "key", slow.key());
        out.addProperty("isPrefix", slow.isPrefix());
        out.addProperty("user", slow.user());
        out.addProperty("tookMicros", micros(slow.took()));
        out.addProperty("queuedMicros", micros(slow.queued()));
        out.addProperty("committedMicros", micros(slow.committed()));
        out.addProperty("appliedMicros", micros(slow.applied()));
        out.addProperty("status", slow.status());
        return out;
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }
}
