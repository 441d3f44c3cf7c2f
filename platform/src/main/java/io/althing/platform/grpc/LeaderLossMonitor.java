package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Checks once per election timeout whether this member has had no leader for three of them, and
/// then notifies its listeners. A member that is cut off from the others receives nothing through
/// the log, but clients may still reach it. Any thread.
public final class LeaderLossMonitor {
    private static final int MISSED_MAX = 3;

    private final Member member;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private volatile int missed;

    private LeaderLossMonitor(Member member) {
        this.member = member;
    }

    public static LeaderLossMonitor start(Member member, ScheduledExecutorService timers) {
        LeaderLossMonitor leaderLossMonitor = new LeaderLossMonitor(member);
        long periodMillis = member.status().electionTimeoutMillis();
        // At a fixed rate, the checks that a pause has delayed would all run at once.
        Background.scheduleWithFixedDelay(
                timers, leaderLossMonitor::check, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
        return leaderLossMonitor;
    }

    /// Whether the leader has been missing for longer than an election takes.
    boolean isLeaderLost() {
        return missed >= MISSED_MAX && member.status().leaderId() == 0;
    }

    /// @param end runs on the timer thread, once per check while the leader is missing
    public void addListener(Runnable end) {
        listeners.add(end);
    }

    void removeListener(Runnable end) {
        listeners.remove(end);
    }

    private void check() {
        missed = member.status().leaderId() == 0 ? missed + 1 : 0;
        if (missed >= MISSED_MAX) {
            listeners.forEach(Runnable::run);
        }
    }
}
