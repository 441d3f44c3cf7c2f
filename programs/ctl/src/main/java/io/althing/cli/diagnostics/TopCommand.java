package io.althing.cli.diagnostics;

import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.NameLoad;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ShutdownHooks;
import io.althing.cli.terminal.TextTable;
import io.althing.cli.usage.ViewText;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.MemberStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The command `top`. It shows the current state of the cluster, and refreshes the screen
/// periodically.
public final class TopCommand extends CtlCommand {
    private static final int HOT_SHOWN = 10;
    private static final String FROM_THE_TOP = "\u001b[H\u001b[J";
    private static final String OTHER_SCREEN = "\u001b[?1049h";
    private static final String THIS_SCREEN = "\u001b[?1049l";

    private final Argument<Boolean> isOnce = flag("--once", "measure once and exit, for scripts");
    private final Argument<Integer> intervalSeconds =
            option("--interval", "SECONDS", "time between two updates; 1 by default", 1);
    private final Argument<Boolean> isHotShown =
            flag("--hot", "also show the names with the most requests, of all protocols");
    private final Argument<Boolean> isPrefixShown = flag(
            "--hot-prefixes", "also count writes by the first part of their keys; as expensive as a watch of all keys");
    private final Map<String, MetricsSample> before = new HashMap<>();
    private long beforeNanos;

    /// One member's report, with the growth of its metrics (`since`) during the `seconds` since the
    /// previous update.
    private record Row(MemberReport memberReport, MetricsSample since, double seconds) {
        double perSecond(String counter) {
            return since.sum(counter) / seconds;
        }

        String latency(String histogram, String label) {
            var slow = since.quantile(histogram, label, 0.99);
            return slow.isPresent() ? MetricsSample.time(slow.getAsDouble()) : "-";
        }

        long queue(String name) {
            return (long)
                    memberReport.metrics().with("althing_queue_length", "queue=\"" + name + "\"").values().stream()
                            .mapToDouble(Double::doubleValue)
                            .sum();
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        if (intervalSeconds.get() < 1) {
            throw CommandFailure.misused("--interval must be at least 1 second, not " + intervalSeconds);
        }
        boolean isScreen = !isOnce.get() && !commonOptions.isStructured();
        try (MemberHttpClient memberHttpClient = new MemberHttpClient(commonOptions);
                HotPrefixes prefixes = isPrefixShown.get() ? HotPrefixes.watch(commonOptions) : HotPrefixes.NONE;
                Screen _ = new Screen(isScreen)) {
            sample(memberHttpClient);
            CountDownLatch never = new CountDownLatch(1);
            while (!never.await(intervalSeconds.get(), TimeUnit.SECONDS)) {
                ActivityLoadResponse hot = isHotShown.get() ? load() : ActivityLoadResponse.getDefaultInstance();
                show(sample(memberHttpClient), hot, prefixes.take(HOT_SHOWN), isScreen);
                if (isOnce.get() || commonOptions.terminal().out().checkError()) {
                    return ViewText.gaps(hot.getCoverage()).isEmpty() ? 0 : CommandFailure.INCOMPLETE;
                }
            }
        }
        return 0;
    }

    private ActivityLoadResponse load() {
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            var request = ActivityLoadRequest.newBuilder().setLimit(HOT_SHOWN).build();
            return althing.call(ActivityGrpc.getLoadMethod(), request).await();
        }
    }

    private static long writesPercent(NameLoad name) {
        return Math.round(100.0 * name.getWrites() / Math.max(name.getReads() + name.getWrites(), 1));
    }

    /// Reads the state of all members, and returns the changes since the last time.
    private List<Row> sample(MemberHttpClient memberHttpClient) {
        long now = System.nanoTime();
        double seconds = Math.max((now - beforeNanos) / 1e9, 1e-3);
        beforeNanos = now;
        List<ClusterMember> members = MemberReport.members(commonOptions);
        return MemberReport.fetchAll(commonOptions, memberHttpClient, members).stream()
                .map(memberReport -> {
                    MetricsSample last = before.put(memberReport.endpoint(), memberReport.metrics());
                    MetricsSample since = last == null
                            ? MetricsSample.NONE
                            : memberReport.metrics().since(last);
                    return new Row(memberReport, since, seconds);
                })
                .toList();
    }

    private void show(List<Row> rows, ActivityLoadResponse hot, Map<String, Long> prefixes, boolean isScreen) {
        if (commonOptions.isStructured()) {
            commonOptions.print(json(rows, hot, prefixes));
            ViewText.gaps(hot.getCoverage()).forEach(commonOptions::printNote);
            return;
        }
        // Build the page in memory and print it at once, so that no partial update is visible.
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(page, false, StandardCharsets.UTF_8);
        out.println(head(rows));
        out.println();
        table(out, rows);
        if (isHotShown.get()) {
            out.println();
            out.println(
                    hot.getNamesCount() == 0
                            ? "no name has requests"
                            : "requests per second, by name, of the last minute:");
            hot.getNamesList()
                    .forEach(each -> out.printf(
                            Locale.ROOT,
                            "%10.1f  %3d %% writes  %s %s, most by %s%n",
                            each.getPerSecond(),
                            writesPercent(each),
                            each.getName().getKind(),
                            ViewText.masked(each.getName()),
                            ViewText.client(each.getBusiest())));
            ViewText.gaps(hot.getCoverage()).forEach(out::println);
        }
        if (isPrefixShown.get()) {
            out.println();
            out.println(prefixes.isEmpty() ? "no writes" : "writes per second, by the first part of keys:");
            prefixes.forEach((prefix, count) ->
                    out.printf(Locale.ROOT, "%10.1f  %s%n", (double) count / intervalSeconds.get(), prefix));
        }
        out.flush();
        commonOptions.terminal().out().print((isScreen ? FROM_THE_TOP : "") + page.toString(StandardCharsets.UTF_8));
        commonOptions.terminal().out().flush();
    }

    private static String head(List<Row> rows) {
        String leader = rows.stream()
                .filter(row -> row.memberReport()
                        .status()
                        .filter(MemberStatus::isLeader)
                        .isPresent())
                .map(row -> row.memberReport().name())
                .findFirst()
                .orElse("none");
        long revision = rows.stream()
                .flatMap(row -> row.memberReport().status().stream())
                .mapToLong(MemberStatus::revision)
                .max()
                .orElse(0);
        double writes = rows.stream().mapToDouble(TopCommand::writes).sum();
        double reads = rows.stream().mapToDouble(TopCommand::reads).sum();
        return String.format(
                Locale.ROOT,
                "%s  leader %s  revision %d  %.0f writes/s  %.0f reads/s",
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS),
                leader,
                revision,
                writes,
                reads);
    }

    /// Returns the writes per second that a member receives from the clients of all protocols.
    private static double writes(Row row) {
        if (countsAllProtocols(row)) {
            return row.perSecond("althing_protocol_writes_total");
        }
        // Every member of an older version counts all writes that it applies, so only one may be added.
        boolean isLeader =
                row.memberReport().status().filter(MemberStatus::isLeader).isPresent();
        return isLeader
                ? row.perSecond("etcd_mvcc_put_total")
                        + row.perSecond("etcd_mvcc_delete_total")
                        + row.perSecond("etcd_mvcc_txn_total")
                : 0;
    }

    private static double reads(Row row) {
        return row.perSecond(countsAllProtocols(row) ? "althing_protocol_reads_total" : "etcd_mvcc_range_total");
    }

    private static boolean countsAllProtocols(Row row) {
        return !row.memberReport()
                .metrics()
                .with("althing_protocol_reads_total", "")
                .isEmpty();
    }

    private static void table(PrintStream out, List<Row> rows) {
        try (TextTable textTable = new TextTable(
                out,
                "MEMBER",
                "ROLE",
                "TERM",
                "APPLIED",
                "LAG",
                "WRITES/S",
                "READS/S",
                "COMMIT P99",
                "SYNC P99",
                "QUEUED",
                "CLIENTS",
                "DB",
                "NOTE")) {
            rows.forEach(row -> textTable.row(cells(row)));
        }
    }

    private static String[] cells(Row row) {
        MemberReport memberReport = row.memberReport();
        return memberReport
                .status()
                .map(status -> new String[] {
                    memberReport.name(),
                    role(status),
                    String.valueOf(status.raftTerm()),
                    String.valueOf(status.raftAppliedIndex()),
                    String.valueOf((long) memberReport.metrics().sum("althing_apply_lag_entries")),
                    String.format(Locale.ROOT, "%.0f", writes(row)),
                    String.format(Locale.ROOT, "%.0f", reads(row)),
                    row.latency("althing_write_stage_seconds", "stage=\"commit\""),
                    row.latency("etcd_disk_wal_fsync_duration_seconds", ""),
                    String.valueOf((long) memberReport.metrics().sum("althing_queue_length")),
                    String.valueOf((long) memberReport.metrics().sum("althing_client_connections")),
                    ByteSize.of((long) memberReport.metrics().sum("althing_feature_stored_bytes")),
                    String.join("; ", status.errors())
                })
                .orElseGet(() -> new String[] {
                    memberReport.name(), "-", "-", "-", "-", "-", "-", "-", "-", "-", "-", "-", memberReport.failure()
                });
    }

    private static String role(MemberStatus status) {
        return status.isLeader() ? "leader" : status.isLearner() ? "learner" : "follower";
    }

    private static Json json(List<Row> rows, ActivityLoadResponse hot, Map<String, Long> prefixes) {
        List<Json> members = new ArrayList<>();
        for (Row row : rows) {
            MemberReport memberReport = row.memberReport();
            Json out = Json.of("name", memberReport.name()).with("endpoint", memberReport.endpoint());
            memberReport
                    .status()
                    .ifPresentOrElse(
                            status -> {
                                out.with("role", role(status));
                                out.with("term", status.raftTerm());
                                out.with("revision", status.revision());
                                out.with("appliedIndex", status.raftAppliedIndex());
                                out.with("dbSizeInUse", status.dbBytesInUse());
                                out.with("writesPerSecond", writes(row));
                                out.with("readsPerSecond", reads(row));
                                out.with("queues", queues(row));
                            },
                            () -> out.with("error", memberReport.failure()));
            members.add(out);
        }
        var keys = hot.getNamesList().stream()
                .map(each -> Json.of("key", ViewText.bytes(each.getName()))
                        .with("perSecond", each.getPerSecond())
                        .with("writesPercent", writesPercent(each))
                        .with("kind", each.getName().getKind())
                        .with("prefix", each.getName().getIsPrefix())
                        .with("protocol", each.getProtocol()))
                .toList();
        Json hotPrefixes = new Json();
        prefixes.forEach(hotPrefixes::with);
        return Json.of("members", members).with("hotKeys", keys).with("hotPrefixes", hotPrefixes);
    }

    private static Json queues(Row row) {
        Json out = new Json();
        for (String name : List.of("writes", "batches", "reads", "core", "journal", "apply")) {
            out.with(name, row.queue(name));
        }
        return out;
    }

    /// Switches the terminal to its alternate screen. The previous content reappears when the
    /// command ends, even after Ctrl-C.
    private final class Screen implements AutoCloseable {
        private final boolean isUsed;
        private final Thread hook = Thread.ofPlatform().name("screen").unstarted(this::leave);

        Screen(boolean isUsed) {
            this.isUsed = isUsed && commonOptions.terminal().input().isInteractive();
            if (this.isUsed) {
                commonOptions.terminal().out().print(OTHER_SCREEN);
                Runtime.getRuntime().addShutdownHook(hook);
            }
        }

        private void leave() {
            commonOptions.terminal().out().print(THIS_SCREEN);
            commonOptions.terminal().out().flush();
        }

        @Override
        public void close() {
            if (isUsed) {
                leave();
                ShutdownHooks.cancel(hook);
            }
        }
    }
}
