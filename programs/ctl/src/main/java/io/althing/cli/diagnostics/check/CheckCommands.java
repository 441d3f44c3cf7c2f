package io.althing.cli.diagnostics.check;

import com.google.errorprone.annotations.FormatMethod;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.diagnostics.MemberReport;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ProgressLine;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/// The command `check perf`, a load test with the same loads and pass criteria as etcdctl's.
public final class CheckCommands {
    private CheckCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(Subcommand.of(
                "perf",
                Perf::new,
                "Write at the rate of a load for a minute, and check whether the cluster keeps up.",
                "It needs at least 9 of 10 writes, none slower than 500 ms,",
                "and a standard deviation of at most 100 ms.",
                "Exit code: 0 if it passes, 1 if not."));
    }

    /// The predefined loads, each with its writes per second and its number of concurrent clients.
    enum Load {
        S(150, 50),
        M(1_000, 200),
        L(8_000, 500),
        XL(15_000, 1_000);

        final int perSecond;
        final int clients;

        Load(int perSecond, int clients) {
            this.perSecond = perSecond;
            this.clients = clients;
        }
    }

    private static final class Perf extends ClusterCommand {
        private static final int SECONDS_MAX = 600;
        private static final double SHARE_MIN = 0.9;
        private static final double SLOWEST_MAX_SECONDS = 0.5;
        private static final double DEVIATION_MAX_SECONDS = 0.1;
        private static final Duration DEFRAGMENT_AT_MOST = Duration.ofMinutes(10);

        private final Argument<Load> load = option(
                "--load",
                "s|m|l|xl",
                "150, 1000, 8000 or 15000 writes a second by 50, 200, 500 or 1000 clients; s by default",
                Load.S);
        private final Argument<String> prefix = option(
                "--prefix",
                "KEY",
                "prefix of the written keys; /etcdctl-check-perf/ by default. They are deleted afterwards",
                "/etcdctl-check-perf/");
        private final Argument<Integer> seconds = option("--seconds", "N", "duration; 60 by default", 60);
        private final Argument<Boolean> isCompacted = flagWithValue(
                "--auto-compact", "compact afterwards; this also deletes the history of other keys", false);
        private final Argument<Boolean> isDefragmented =
                flagWithValue("--auto-defrag", "defragment all members afterwards", false);
        private boolean isPassed;

        @Override
        public Integer call() throws Exception {
            super.call();
            return isPassed ? 0 : 1;
        }

        @Override
        protected void execute(Althing althing) throws InterruptedException {
            if (seconds.get() < 1 || seconds.get() > SECONDS_MAX || prefix.get().isEmpty()) {
                throw CommandFailure.misused(
                        "--seconds must be 1 to " + SECONDS_MAX + ", and --prefix must not be empty");
            }
            Keys keys = Keys.prefix(commonOptions.bytes(prefix.get()));
            if (althing.kv().count(keys).await() > 0) {
                throw CommandFailure.failed("there are keys with the prefix " + prefix
                        + ", which would be deleted: use another --prefix, or `althing ctl del --prefix " + prefix
                        + "` first");
            }
            PerfRun.Outcome outcome;
            try (ProgressLine progressLine = new ProgressLine(commonOptions.terminal(), "writing")) {
                outcome = new PerfRun(
                                althing, commonOptions.bytes(prefix.get()), load.get().perSecond, load.get().clients)
                        .run(seconds.get(), progressLine);
            } finally {
                long revision = althing.kv().delete(Delete.of(keys)).await().revision();
                if (isCompacted.get()) {
                    althing.kv().compact(revision).await();
                }
                if (isDefragmented.get()) {
                    defragment(althing);
                }
            }
            judge(outcome);
        }

        private void defragment(Althing althing) {
            for (ClusterMember each : althing.membership().list().await()) {
                try (Althing one = commonOptions.connectTo(MemberReport.endpoint(commonOptions, each))) {
                    one.maintenance().defragment(DEFRAGMENT_AT_MOST).await();
                }
            }
        }

        private void judge(PerfRun.Outcome outcome) {
            boolean isEnough = outcome.perSecond() >= SHARE_MIN * load.get().perSecond;
            boolean isQuick = outcome.slowestSeconds() <= SLOWEST_MAX_SECONDS;
            boolean isEven = outcome.deviationSeconds() <= DEVIATION_MAX_SECONDS;
            boolean isWhole = outcome.failures().isEmpty();
            isPassed = isEnough && isQuick && isEven && isWhole;
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.of("passed", isPassed)
                        .with("writesPerSecond", outcome.perSecond())
                        .with("wantedPerSecond", load.get().perSecond)
                        .with("slowestSeconds", outcome.slowestSeconds())
                        .with("deviationSeconds", outcome.deviationSeconds())
                        .with("p50Seconds", outcome.percentileSeconds(0.5))
                        .with("p99Seconds", outcome.percentileSeconds(0.99))
                        .with("failures", outcome.failures()));
                return;
            }
            line(isEnough, "Throughput is %.0f writes/s, the target is %d", outcome.perSecond(), load.get().perSecond);
            line(isQuick, "Slowest request took %.6fs", outcome.slowestSeconds());
            line(isEven, "Stddev is %.6fs", outcome.deviationSeconds());
            for (String each : List.copyOf(outcome.failures())) {
                line(false, "%s", each);
            }
            commonOptions.print(String.format(
                    Locale.ROOT,
                    "half of them took at most %.6fs, 99 %% at most %.6fs",
                    outcome.percentileSeconds(0.5),
                    outcome.percentileSeconds(0.99)));
            commonOptions.print(isPassed ? "PASS" : "FAIL: `althing ctl doctor` finds slow parts");
        }

        @FormatMethod
        private void line(boolean isGood, String format, Object... values) {
            commonOptions.print((isGood ? "PASS: " : "FAIL: ") + String.format(Locale.ROOT, format, values));
        }
    }
}
