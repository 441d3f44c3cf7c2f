package io.althing.chaos;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.fault.Fault;
import io.althing.chaos.fault.FaultFactory;
import io.althing.chaos.fault.FaultPlan;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.report.RunTimeline;
import io.althing.chaos.report.TimeLabels;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/// Starts and ends faults at their planned times, and records them. It checks that clients are
/// served while a majority is healthy, and that all members serve soon after the last fault has
/// ended.
final class FaultRunner {
    private static final Duration BACK_LIMIT = Duration.ofSeconds(60);

    /// The longest permitted outage while a majority is healthy, in election timeouts. This allows
    /// for a few failed elections on a busy machine.
    private static final int GAP_TIMEOUTS_MAX = 10;

    private final ChaosCluster chaosCluster;
    private final AvailabilityProbe availabilityProbe;
    private final RunTimeline runTimeline;
    private final Duration electionTimeout;
    private final Consumer<String> out;
    private final FaultFactory faultFactory;

    /// A fault in progress.
    private static final class Running {
        final FaultPlan.PlannedFault plannedFault;
        final Fault fault;
        final long beganNanos;
        long endedNanos;
        String outcome = "";

        Running(FaultPlan.PlannedFault plannedFault, Fault fault, long beganNanos) {
            this.plannedFault = plannedFault;
            this.fault = fault;
            this.beganNanos = beganNanos;
        }
    }

    FaultRunner(
            ChaosCluster chaosCluster,
            AvailabilityProbe availabilityProbe,
            RunTimeline runTimeline,
            Duration electionTimeout,
            Consumer<String> out) {
        this.chaosCluster = chaosCluster;
        this.availabilityProbe = availabilityProbe;
        this.runTimeline = runTimeline;
        this.electionTimeout = electionTimeout;
        this.out = out;
        this.faultFactory = new FaultFactory(chaosCluster);
    }

    /// Runs the faults of one step, and waits until all members serve again. An outage that is too
    /// long is added to the timeline as a finding.
    ///
    /// @throws AssertionError if the cluster does not recover in time
    void run(FaultPlan.Step step) throws IOException {
        MemberProcess leader = chaosCluster.awaitLeader();
        long term = term();
        long failed = availabilityProbe.failedWrites();
        long beganNanos = System.nanoTime();
        List<Running> running = new ArrayList<>();
        Set<Integer> harmed = new HashSet<>();
        for (FaultPlan.PlannedFault plannedFault : step.faults()) {
            Polling.pauseUntil(beganNanos + plannedFault.afterNanos());
            faultFactory.make(plannedFault, leaderNow(leader), harmed).ifPresent(fault -> {
                fault.harmed().forEach(member -> harmed.add(member.number));
                running.add(new Running(plannedFault, fault, System.nanoTime()));
                begin(fault);
            });
        }
        for (Running each : running) {
            Polling.pauseUntil(each.beganNanos + each.plannedFault.lastsNanos());
            each.outcome = each.fault.outcome().get();
            each.fault.end().run();
            each.endedNanos = System.nanoTime();
        }
        long healedNanos = System.nanoTime();
        awaitBack();
        long backNanos = System.nanoTime();
        record(running, harmed, healedNanos, backNanos, term() - term);
        boolean isPlanned = step.faults().stream().allMatch(each -> each.kind().isPlanned());
        if (isPlanned && availabilityProbe.failedWrites() > failed) {
            runTimeline.addFinding(backNanos, "a write of the client that retries failed without a fault");
        }
        Polling.pauseUntil(backNanos + step.quietNanos());
    }

    /// Returns the current leader, or `before` if there is none. An earlier fault of this step may
    /// have caused an election.
    private MemberProcess leaderNow(MemberProcess before) {
        return chaosCluster
                .leader()
                .map(currentLeader -> chaosCluster.member(currentLeader.member()))
                .orElse(before);
    }

    private static void begin(Fault fault) {
        try {
            fault.begin().run();
        } catch (IOException e) {
            throw new AssertionError("cannot " + fault.words() + ": " + e.getMessage(), e);
        }
    }

    private long term() {
        return chaosCluster.raftViews().values().stream()
                .mapToLong(MemberClient.RaftView::term)
                .max()
                .orElse(0);
    }

    private void awaitBack() {
        for (MemberProcess memberProcess : chaosCluster.members()) {
            if (!availabilityProbe.writesThrough(memberProcess.number, BACK_LIMIT)) {
                String state = memberProcess.isAlive() ? "runs" : "has ended";
                throw new AssertionError("no write succeeds through " + memberProcess.name() + " within "
                        + BACK_LIMIT.toSeconds() + " s after the end of all faults; the process " + state + ": "
                        + memberProcess.logTail(5));
            }
        }
    }

    private void record(List<Running> running, Set<Integer> harmed, long healedNanos, long backNanos, long terms) {
        boolean mustBeServed = harmed.size() <= chaosCluster.minority()
                && running.stream().allMatch(each -> each.plannedFault.kind().mustKeepService());
        for (Running each : running) {
            long gapNanos = availabilityProbe.pace().longestGapNanos(each.beganNanos, backNanos);
            RunTimeline.FaultRecord faultRecord = new RunTimeline.FaultRecord(
                    each.plannedFault.kind(),
                    each.fault.words() + (each.outcome.isEmpty() ? "" : ": " + each.outcome),
                    runTimeline.seconds(each.beganNanos),
                    runTimeline.seconds(each.endedNanos),
                    gapNanos / 1_000_000,
                    terms,
                    (backNanos - healedNanos) / 1e9,
                    running.size() > 1);
            runTimeline.addFault(faultRecord);
            out.accept(String.format(
                    Locale.ROOT,
                    "%s  %-52s gap %8s   elections %d   all serve after %s",
                    TimeLabels.clock(faultRecord.beganSeconds()),
                    faultRecord.words() + (faultRecord.isOverlapped() ? " (overlapped)" : ""),
                    TimeLabels.millis(faultRecord.gapMillis()),
                    terms,
                    TimeLabels.seconds(faultRecord.backSeconds())));
            if (mustBeServed && gapNanos > GAP_TIMEOUTS_MAX * electionTimeout.toNanos()) {
                runTimeline.addFinding(
                        backNanos,
                        "no write succeeded for " + TimeLabels.millis(faultRecord.gapMillis())
                                + " although a majority was healthy: " + faultRecord.words());
            }
        }
    }
}
