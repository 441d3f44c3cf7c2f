package io.althing.bench.overview;

import io.althing.bench.turn.LoadMeter.Schedule;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Writes the overview as a Markdown page, with its chart in a file beside it. The page has no
/// other links, so it can be stored anywhere.
final class OverviewPage {
    private static final double MIB = 1 << 20;

    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String BEGINNING = """
            # Althing beside the systems that it replaces

            <!-- Written by `%1$s`. Do not edit. -->

            ```sh
            %1$s
            ```

            ![The rate of Althing as a multiple of that of each other system, cold and warm](%2$s)

            All figures are from one run, with the servers and the load on one machine:
            %3$s.
            The systems took turns, each with a new cluster. Compare within a load, and ignore differences of 10 %%.

            - **Cold** is the first %4$s s after the cluster began to serve. The client was warm already.
            - **Warm** is the last %5$s s of a turn of %6$s s. Consul, Redis and kube-apiserver do not compile code
              while they run, so their warm part is the second %4$s s.
            - CPU time and resident memory are the sums of all processes of a system. The memory is that at the end.
              Althing, Kafka and ZooKeeper have their default heap of 1 GB, and Seata 2 GB. Nacos and Apollo
              have the JVM's default.
            - With few cores, JVMs may still be compiling at the end of a turn.
            """;

    private final String command;
    private final String circumstances;
    private final Schedule schedule;
    private final List<String> jvmOptions;
    private final List<OverviewRow> rows = new ArrayList<>();
    private final StringBuilder operation = new StringBuilder();
    private final StringBuilder missing = new StringBuilder();

    /// Creates an empty page.
    ///
    /// @param circumstances a description of the machine and the date
    /// @param jvmOptions the JVM options that Althing's members had in addition to their defaults
    OverviewPage(String command, String circumstances, Schedule schedule, List<String> jvmOptions) {
        this.command = command;
        this.circumstances = circumstances;
        this.schedule = schedule;
        this.jvmOptions = jvmOptions;
    }

    void add(ComparedPair pair, Attempted<OverviewRow> row) {
        if (row.value() instanceof OverviewRow measured) {
            rows.add(measured);
        } else {
            addMissing(pair.title(), row);
        }
    }

    private void addMissing(String what, Attempted<?> attempt) {
        if (attempt.value() == null) {
            missing.append("- " + what + " (" + attempt.reason() + ").\n");
        }
    }

    void addOperation(OverviewRow puts, Attempted<OperatingFigures> althing, Attempted<OperatingFigures> etcd) {
        operation.append("\n## Beside etcd\n\n" + line("three members", "Althing", puts.version()) + "|---|--:|--:|\n");
        TurnFigures our = puts.ours();
        TurnFigures their = puts.theirs();
        compare(
                "puts per second in the first " + plain(schedule.coldSeconds()) + " s",
                our.cold().perSecond(),
                their.cold().perSecond());
        compare(
                "puts per second in the first " + plain(schedule.earlySeconds()) + " s",
                our.perSecond(),
                their.perSecond());
        compare("puts per second, warm", our.warm().perSecond(), their.warm().perSecond());
        addMissing("Rest, restart and failover of Althing", althing);
        addMissing("Rest, restart and failover of etcd", etcd);
        if (althing.value() instanceof OperatingFigures ours && etcd.value() instanceof OperatingFigures theirs) {
            compare(
                    "resident memory of an idle member " + plain(schedule.coldSeconds()) + " s after its start, MiB",
                    ours.idleBytes() / MIB,
                    theirs.idleBytes() / MIB);
            compare("pause of puts after `kill -9` of the leader, s", ours.failoverSeconds(), theirs.failoverSeconds());
            compare(
                    String.format(Locale.ROOT, "restart of a follower with %,d keys until a put, s", ours.keys()),
                    ours.restartSeconds(),
                    theirs.restartSeconds());
            operation.append("\nThe last two are medians of " + OperatingFigures.TIMES + ".\n");
        }
    }

    private void compare(String what, double ours, double theirs) {
        operation.append(line(what, figure(ours), figure(theirs)));
    }

    void write(Path file) throws IOException {
        String chart = String.valueOf(file.getFileName()).replaceFirst("\\.md$", "") + ".svg";
        var text = new StringBuilder(BEGINNING.formatted(
                command,
                chart,
                circumstances,
                plain(schedule.coldSeconds()),
                plain(schedule.warmSeconds()),
                plain(schedule.seconds())));
        if (!jvmOptions.isEmpty()) {
            text.append("- Althing's members had the options `" + String.join(" ", jvmOptions) + "`.\n");
        }
        text.append("\n## Figures\n\nTwo values in a cell are cold and warm.\n\n");
        text.append(line("load", "system", "requests per second", "p99, ms", "CPU of a request, µs", "memory, MiB"));
        text.append("|---|---|--:|--:|--:|--:|\n");
        for (OverviewRow row : rows) {
            text.append(figures(row.pair().title(), "Althing", row.ours()));
            text.append(figures("", row.version(), row.theirs()));
        }
        text.append(operation).append("\n## Loads and guarantees\n\n");
        text.append(line("load", "requests", "Althing's data is", "the other's data is") + "|---|---|---|---|\n");
        for (OverviewRow row : rows) {
            ComparedPair pair = row.pair();
            text.append(line(pair.title(), pair.load(), pair.ourGuarantee(), pair.guarantee()));
        }
        if (!missing.isEmpty()) {
            text.append("\n## Not measured\n\n").append(missing);
        }
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file.resolveSibling(chart), RatioChart.svg(rows));
        Files.writeString(file, text);
    }

    private static String figures(String load, String system, TurnFigures turn) {
        return line(
                load,
                turn.failures() == 0 ? system : system + " (" + turn.failures() + " requests failed)",
                figure(turn.cold().perSecond()) + " → " + figure(turn.warm().perSecond()),
                figure(turn.cold().p99Millis()) + " → " + figure(turn.warm().p99Millis()),
                figure(turn.cold().cpuMicros()) + " → " + figure(turn.warm().cpuMicros()),
                figure(turn.residentBytes() / MIB));
    }

    private static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String figure(double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, value < 10 ? "%.2f" : "%,.0f", value);
    }

    private static String plain(double seconds) {
        return String.format(Locale.ROOT, "%.1f", seconds).replace(".0", "");
    }
}
