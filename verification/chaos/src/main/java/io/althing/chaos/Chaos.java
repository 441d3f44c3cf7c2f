package io.althing.chaos;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.HostTools;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.fault.FailoverPlan;
import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.fault.FaultPlan;
import io.althing.chaos.fault.RandomFaultPlan;
import io.althing.chaos.judge.JudgeLoad;
import io.althing.chaos.keys.KeyTransactionLoad;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.load.CallTimeline;
import io.althing.chaos.load.ClientHistory;
import io.althing.chaos.load.ClientLoad;
import io.althing.chaos.load.KeyValueLoad;
import io.althing.chaos.load.LoadKind;
import io.althing.chaos.load.ProbeWrites;
import io.althing.chaos.lock.LockLoad;
import io.althing.chaos.message.TopicLoad;
import io.althing.chaos.report.AvailabilityGaps;
import io.althing.chaos.report.ChaosReport;
import io.althing.chaos.report.ChaosResult;
import io.althing.chaos.report.RunTimeline;
import io.althing.chaos.report.TimeLabels;
import io.althing.platform.concurrent.Background;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Drives one chaos run on a new, empty cluster. It injects faults while clients work, and pauses
/// the clients from time to time to check all their responses.
public final class Chaos implements AutoCloseable {
    private static final int STEPS_PER_PROGRESS_LINE = 5;
    private static final Duration EQUAL_LIMIT = Duration.ofSeconds(60);
    private static final long OBSERVE_MILLIS = 200;
    private static final double MINUTE_NANOS = 60e9;
    private static final ChaosCluster.CurrentLeader NO_LEADER = new ChaosCluster.CurrentLeader(-1, 0);
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration CONTINUE_STEP = Duration.ofSeconds(10);
    private static final Duration CONTINUE_LIMIT = Duration.ofMinutes(3);

    private final ChaosOptions chaosOptions;
    private final Path root;
    private final Consumer<String> out;
    private final HostCapabilities hostCapabilities;
    private final ChaosCluster chaosCluster;
    private final RunTimeline runTimeline;
    private final AvailabilityProbe availabilityProbe;
    private final ClientLoad clientLoad;
    private final FaultRunner faultRunner;
    private final long beganNanos;
    private final ScheduledExecutorService leaderObserver = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("leaderObserver").factory());
    private long epochBeganNanos;
    private long checks;
    private long undecided;
    private int epochs;
    private boolean isBroken;
    private boolean isClosed;

    /// Prepares a run, without starting the members.
    ///
    /// @param root a folder for the data and logs of this run; it is deleted if the run passes
    /// @param out receives the progress, line by line
    public Chaos(ChaosOptions chaosOptions, Path root, ServerProgram serverProgram, Consumer<String> out)
            throws IOException {
        this.chaosOptions = chaosOptions;
        this.root = root;
        this.out = out;
        // Leave out clock jumps for the load with sharded keys, because clusters that share such keys reject
        // requests while their times differ by more than a minute.
        List<FaultKind> kinds = chaosOptions.kinds().stream()
                .filter(kind -> kind != FaultKind.CLOCK || chaosOptions.load() != LoadKind.TRANSACT)
                .toList();
        this.hostCapabilities = new HostCapabilities(root, chaosOptions.failovers() > 0 ? List.of() : kinds);
        hostCapabilities.missing.forEach(out);
        this.chaosCluster = new ChaosCluster(
                root,
                chaosOptions.members(),
                chaosOptions.upgradeFrom().map(ServerProgram::in).orElse(serverProgram),
                hostCapabilities.hasDisks,
                hostCapabilities.clocks,
                chaosOptions.electionMillis(),
                List.of());
        chaosCluster.upgradeProgram(serverProgram);
        this.beganNanos = System.nanoTime();
        this.runTimeline = new RunTimeline(beganNanos);
        hostCapabilities.missing.forEach(runTimeline::skipped);
        this.availabilityProbe =
                new AvailabilityProbe(chaosCluster, new CallTimeline(beganNanos), probeWrites(chaosOptions));
        long seed = chaosOptions.seed();
        this.clientLoad = switch (chaosOptions.load()) {
            case KEYS -> new KeyValueLoad(availabilityProbe, seed);
            case LOCKS -> new LockLoad(chaosCluster, availabilityProbe, root, seed, true);
            case UNFENCED_LOCKS -> new LockLoad(chaosCluster, availabilityProbe, root, seed, false);
            case TRANSACT -> new KeyTransactionLoad(chaosCluster, availabilityProbe, root, serverProgram, seed);
            case MESSAGES -> new TopicLoad(chaosCluster, availabilityProbe, seed);
            case ETCD, ZOOKEEPER, CONSUL, REDIS ->
                new JudgeLoad(chaosOptions.load(), chaosCluster, availabilityProbe, root, out);
        };
        this.faultRunner = new FaultRunner(
                chaosCluster, availabilityProbe, runTimeline, Duration.ofMillis(chaosOptions.electionMillis()), out);
    }

    /// A judge's clients need the CPU time, so the probe writes less often beside them.
    private static ProbeWrites probeWrites(ChaosOptions chaosOptions) {
        return chaosOptions.load().isJudged()
                ? new ProbeWrites(Duration.ofMillis(100), true)
                : new ProbeWrites(Duration.ofMillis(chaosOptions.failovers() > 0 ? 5 : 20), false);
    }

    /// Runs the plan that the options describe, writes the report and returns the result.
    public ChaosResult run() throws IOException {
        return run(plan(), _ -> true);
    }

    /// Runs the given plan instead of the one that the options describe.
    ///
    /// @param isEnough decides whether the clients have done enough work. On a busy machine they do
    ///     little during a short plan, so they continue after the plan until this holds, for at
    ///     most three minutes.
    public ChaosResult run(FaultPlan faultPlan, Predicate<ChaosResult> isEnough) throws IOException {
        out.accept(String.format(
                Locale.ROOT,
                "%d members, seed %d, %s; logs in %s",
                chaosOptions.members(),
                chaosOptions.seed(),
                chaosOptions.failovers() > 0
                        ? chaosOptions.failovers() + " failovers"
                        : length() + ", "
                                + hostCapabilities.kinds.stream().distinct().count() + " kinds of faults",
                root));
        try {
            chaosCluster.start();
            Background.scheduleWithFixedDelay(
                    leaderObserver, this::observeLeader, 0, OBSERVE_MILLIS, TimeUnit.MILLISECONDS);
            clientLoad.start();
            epochBeganNanos = System.nanoTime();
            LockSupport.parkNanos(WARM_UP.toNanos());
            inject(faultPlan);
            endEpoch();
            continueUntil(isEnough);
        } catch (AssertionError wrong) {
            found(String.valueOf(wrong.getMessage()));
        } catch (IOException | RuntimeException wrong) {
            // The test driver or the machine has failed, so the run can no longer judge the cluster.
            found("the run cannot continue: " + wrong);
        }
        ChaosResult chaosResult = verdict();
        tell(chaosResult);
        Files.writeString(chaosOptions.report(), ChaosReport.of(chaosResult));
        out.accept("report: " + chaosOptions.report());
        return chaosResult;
    }

    private String length() {
        return chaosOptions.operations() > 0
                ? String.format(Locale.ROOT, "%,d operations", chaosOptions.operations())
                : chaosOptions.minutes() + " minutes";
    }

    private FaultPlan plan() {
        if (chaosOptions.failovers() > 0) {
            return new FailoverPlan(chaosOptions.failovers(), Duration.ofMillis(chaosOptions.electionMillis()));
        }
        RandomFaultPlan randomFaultPlan = new RandomFaultPlan(hostCapabilities.kinds, chaosOptions.seed());
        if (chaosOptions.operations() > 0) {
            return () -> checks < chaosOptions.operations() ? randomFaultPlan.next() : Optional.empty();
        }
        long endNanos = System.nanoTime() + (long) (chaosOptions.minutes() * MINUTE_NANOS);
        return () -> System.nanoTime() - endNanos < 0 ? randomFaultPlan.next() : Optional.empty();
    }

    private void inject(FaultPlan faultPlan) throws IOException {
        long startNanos = System.nanoTime();
        for (int steps = 1; runTimeline.findings().isEmpty(); steps++) {
            Optional<FaultPlan.Step> step = faultPlan.next();
            if (step.isEmpty()) {
                return;
            }
            faultRunner.run(step.get());
            if (steps % STEPS_PER_PROGRESS_LINE == 0) {
                out.accept(progress(steps, (System.nanoTime() - startNanos) / MINUTE_NANOS));
            }
            Throwable trouble = clientLoad.failure() instanceof Throwable own ? own : availabilityProbe.failure();
            if (trouble != null) {
                throw new AssertionError(trouble.getMessage(), trouble);
            }
            if (clientLoad.isPauseDue(System.nanoTime() - epochBeganNanos)) {
                endEpoch();
                clientLoad.resume();
                epochBeganNanos = System.nanoTime();
            }
        }
    }

    private String progress(int steps, double minutes) {
        return chaosOptions.failovers() > 0
                ? "==> " + steps + " of " + chaosOptions.failovers() + " failovers done"
                : String.format(Locale.ROOT, "==> %.1f minutes done, of %s", minutes, length());
    }

    private void continueUntil(Predicate<ChaosResult> isEnough) throws IOException {
        long endNanos = System.nanoTime() + CONTINUE_LIMIT.toNanos();
        while (runTimeline.findings().isEmpty() && !isEnough.test(verdict()) && System.nanoTime() - endNanos < 0) {
            clientLoad.resume();
            LockSupport.parkNanos(CONTINUE_STEP.toNanos());
            endEpoch();
        }
    }

    private void observeLeader() {
        ChaosCluster.CurrentLeader currentLeader = chaosCluster.leader().orElse(NO_LEADER);
        runTimeline.leaderObserved(System.nanoTime(), currentLeader.member(), currentLeader.term());
    }

    /// Pauses all clients and checks all responses so far.
    private void endEpoch() throws IOException {
        long fromNanos = System.nanoTime();
        chaosCluster.members().forEach(chaosCluster::awaitServing);
        ClientHistory clientHistory = clientLoad.quiesce();
        chaosCluster.awaitEqualStates(EQUAL_LIMIT);
        try {
            ClientHistory.CheckCounts checkCounts = clientHistory.check();
            checks += checkCounts.checks();
            undecided += checkCounts.undecided();
            epochs++;
        } catch (AssertionError wrong) {
            Path file = root.resolve("history.txt");
            Files.write(file, clientHistory.lines().toList());
            throw new AssertionError(wrong.getMessage() + "; see all calls in " + file, wrong);
        } finally {
            runTimeline.addPause(fromNanos, System.nanoTime());
        }
    }

    private void found(String what) {
        isBroken = true;
        runTimeline.addFinding(System.nanoTime(), what);
    }

    private ChaosResult verdict() {
        long nowNanos = System.nanoTime();
        return new ChaosResult(
                chaosOptions.command(),
                chaosOptions.seed(),
                chaosOptions.members(),
                chaosOptions.electionMillis(),
                runTimeline.seconds(nowNanos),
                availabilityProbe.pace().calls(),
                availabilityProbe.retriedWrites(),
                availabilityProbe.failedWrites(),
                checks + clientLoad.checkedEvents(),
                undecided,
                clientLoad.figures(),
                epochs,
                runTimeline,
                availabilityProbe.pace().seconds(nowNanos));
    }

    private void tell(ChaosResult chaosResult) {
        isBroken |= !chaosResult.isGood();
        out.accept("");
        AvailabilityGaps.byKind(runTimeline.faults())
                .forEach((kind, availabilityGaps) -> out.accept(line(kind, availabilityGaps)));
        out.accept(String.format(
                Locale.ROOT,
                "%,d calls, %,d checks in %d histories; %,d writes of a client that retries, %d failed",
                chaosResult.calls(),
                chaosResult.checks(),
                chaosResult.histories(),
                chaosResult.retried(),
                chaosResult.failed()));
        chaosResult.statistics().forEach(each -> out.accept(each.what() + ": " + each.number()));
        runTimeline.findings().forEach(finding -> out.accept("FOUND " + finding));
        out.accept(chaosResult.isGood() ? "passed" : "failed; logs, data and history are kept in " + root);
    }

    private String line(FaultKind kind, AvailabilityGaps availabilityGaps) {
        double timeouts = chaosOptions.electionMillis();
        return String.format(
                Locale.ROOT,
                "%-16s %4d times   gap p50 %8s (%.2f T)  p99 %8s (%.2f T)  longest %8s   most elections %d",
                kind.label(),
                availabilityGaps.count(),
                TimeLabels.millis(availabilityGaps.medianMillis()),
                availabilityGaps.medianMillis() / timeouts,
                TimeLabels.millis(availabilityGaps.slowMillis()),
                availabilityGaps.slowMillis() / timeouts,
                TimeLabels.millis(availabilityGaps.longestMillis()),
                availabilityGaps.termsMax());
    }

    private void keepData(MemberProcess memberProcess) throws IOException {
        Path directory = memberProcess.directory();
        if (Files.exists(directory)) {
            HostTools.run(
                    "cp",
                    "-a",
                    directory.toString(),
                    root.resolve(memberProcess.name() + ".data").toString());
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        leaderObserver.shutdownNow();
        clientLoad.close();
        availabilityProbe.close();
        chaosCluster.members().forEach(MemberProcess::killForGood);
        try {
            // The disks must be unmounted even if their data cannot be read.
            try (chaosCluster) {
                if (isBroken) {
                    for (MemberProcess memberProcess : chaosCluster.members()) {
                        keepData(memberProcess);
                    }
                }
            }
            if (!isBroken) {
                FileTrees.delete(root);
            }
        } catch (IOException e) {
            out.accept("cannot delete " + root + ": " + e.getMessage());
        }
    }
}
