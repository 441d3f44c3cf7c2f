package io.althing.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A plan that causes one failover after another, to measure how long clients are not served. It
/// first kills the leader repeatedly, then transfers leadership, and finally runs rolling restarts.
public final class FailoverPlan implements FaultPlan {
    private static final int RESTARTS_SHARE = 20;

    private final int count;
    private final Duration electionTimeout;
    private int done;

    /// Creates the plan.
    ///
    /// @param count the number of leader kills, and also the number of leadership transfers
    public FailoverPlan(int count, Duration electionTimeout) {
        this.count = count;
        this.electionTimeout = electionTimeout;
    }

    @Override
    public Optional<Step> next() {
        int number = done++;
        if (number < count) {
            return step(FaultKind.KILL_LEADER, number);
        }
        if (number < 2 * count) {
            return step(FaultKind.HANDOVER, number);
        }
        int restarts = Math.max(1, count / RESTARTS_SHARE);
        return number < 2 * count + restarts ? step(FaultKind.ROLLING_RESTART, number) : Optional.empty();
    }

    private Optional<Step> step(FaultKind kind, int number) {
        // A killed leader must stay down until another member has been elected.
        long lastsNanos = kind == FaultKind.KILL_LEADER ? 3 * electionTimeout.toNanos() : electionTimeout.toNanos() / 5;
        return Optional.of(
                new Step(List.of(new PlannedFault(kind, 0, lastsNanos, number)), electionTimeout.toNanos() / 2));
    }
}
