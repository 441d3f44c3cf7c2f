package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.read.CacheFirstReads;
import io.althing.protocol.zookeeper.connection.ClientSession.Standing;
import io.althing.store.auth.Caller;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tracks the connections that have a session, by session id. It periodically renews the sessions
/// of active clients. Use it only on the event loop of the connections.
public final class ConnectionRegistry implements AutoCloseable {
    /// The minimum number of checks within the shortest session timeout.
    private static final int CHECKS = 10;

    /// The longest interval between checks. Long sessions need frequent checks too, because a
    /// session's lease lasts only two seconds longer than its timeout.
    private static final long CHECK_NANOS_MAX = 400_000_000L;

    private static final int RENEWED_TOGETHER_MAX = 1_000;

    /// Keeps the reports from filling the queue of reads when many sessions move to this member.
    private static final int REPORTS_AT_ONCE = 16;

    private final Member member;
    private final CacheFirstReads reads;
    private final ClientEventLoop eventLoop;
    private final Map<Long, SessionConnection> bySession = new HashMap<>();

    /// The sessions whose connections have just closed, and that wait for their last renewal.
    private final List<LastRenewal> lastRenewals = new ArrayList<>();

    private int runningReports;

    private volatile @Nullable ScheduledFuture<?> checks;

    private record LastRenewal(long session, Function<ZnodeTree, Standing> check) {}

    ConnectionRegistry(Member member, CacheFirstReads reads, ClientEventLoop eventLoop) {
        this.reads = reads;
        this.member = member;
        this.eventLoop = eventLoop;
    }

    /// Starts the periodic checks.
    ///
    /// @param afterCheck runs after each check
    void start(EventExecutor timers, Duration sessionTimeoutMin, Runnable afterCheck) {
        long periodNanos = Math.min(sessionTimeoutMin.toNanos() / CHECKS, CHECK_NANOS_MAX);
        checks = Background.scheduleAtFixedRate(
                timers,
                () -> {
                    check();
                    afterCheck.run();
                },
                periodNanos,
                periodNanos,
                TimeUnit.NANOSECONDS);
    }

    private void check() {
        long now = System.nanoTime();
        var due = new ArrayList<SessionConnection>();
        for (SessionConnection connection : all()) {
            if (connection.session().isRenewalDue(now)) {
                due.add(connection);
            }
        }
        for (int from = 0; from < due.size(); from += RENEWED_TOGETHER_MAX) {
            review(due.subList(from, Math.min(due.size(), from + RENEWED_TOGETHER_MAX)), now);
        }
    }

    /// Looks up the sessions that are due, and renews those that may be renewed.
    private void review(List<SessionConnection> due, long now) {
        var checks = due.stream().map(each -> each.session().standingCheck()).toList();
        var standings = reads.read(ClientSession.MEMBER, () -> {
            var tree = new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER));
            return checks.stream().map(check -> check.apply(tree)).toList();
        });
        Background.logFailure(standings.whenCompleteAsync(
                (found, failure) -> {
                    var renewable = new ArrayList<SessionConnection>();
                    for (int i = 0; i < due.size(); i++) {
                        if (failure != null) {
                            due.get(i).session().renewalEnded(now, false);
                        } else if (due.get(i).session().beginRenewal(found.get(i), now)) {
                            renewable.add(due.get(i));
                        }
                    }
                    if (!renewable.isEmpty()) {
                        renew(renewable, now);
                    }
                },
                eventLoop));
    }

    private void renew(List<SessionConnection> due, long now) {
        List<Long> sessions = due.stream()
                .map(connection -> connection.session().attachment().session())
                .toList();
        member.keepAlive(sessions, outcome -> eventLoop.execute(() -> renewed(due, now, outcome)));
    }

    private void renewed(List<SessionConnection> due, long sentNanos, Outcome<List<Long>> outcome) {
        for (int i = 0; i < due.size(); i++) {
            var connection = due.get(i);
            if (outcome instanceof Outcome.Answered<List<Long>>(var ttlSeconds)) {
                connection.session().renewalEnded(sentNanos, true);
                if (ttlSeconds.get(i) == 0) {
                    connection.close();
                } else if (runningReports < REPORTS_AT_ONCE
                        && connection.session().takeReport(sentNanos)) {
                    reportEphemerals(connection);
                }
            } else {
                connection.session().renewalEnded(sentNanos, false);
            }
        }
    }

    /// Tells the views of who uses what about a session's ephemeral nodes. They can be many, so the
    /// read runs apart from the renewals, in the turn of the session's user. If it fails, the next
    /// report follows an hour later.
    private void reportEphemerals(SessionConnection connection) {
        long session = connection.session().id();
        try {
            var paths = reads.readOnReader(
                    connection.credentials().chargedCaller(),
                    () -> new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER)).ephemerals(session));
            runningReports++;
            var reported = paths.thenAccept(connection.session().activity()::stillOwns);
            // This fails only if the event loop has stopped.
            var _ = reported.handleAsync((_, _) -> runningReports--, eventLoop);
        } catch (RejectedExecutionException _) {
            // The member is stopping.
        }
    }

    /// Renews a session whose connection has closed, unless the check forbids that. Sessions whose
    /// connections close together, as when a switch fails, share one request to the leader.
    void renewOnceMore(long session, Function<ZnodeTree, Standing> check) {
        lastRenewals.add(new LastRenewal(session, check));
        if (lastRenewals.size() == 1) {
            eventLoop.execute(this::sendLastRenewals);
        } else if (lastRenewals.size() == RENEWED_TOGETHER_MAX) {
            sendLastRenewals();
        }
    }

    private void sendLastRenewals() {
        List<LastRenewal> due = List.copyOf(lastRenewals);
        lastRenewals.clear();
        var renewable = reads.read(Caller.ANONYMOUS, () -> {
            var tree = new ZnodeTree(member.store().keys(ZooKeeperModule.NUMBER));
            return due.stream()
                    .filter(each -> each.check.apply(tree) != Standing.NOT_RENEWABLE)
                    .map(LastRenewal::session)
                    .toList();
        });
        Background.logFailure(renewable.thenAccept(sessions -> {
            if (!sessions.isEmpty()) {
                member.keepAlive(sessions, _ -> {});
            }
        }));
    }

    /// Registers the connection of a session, and closes the session's previous connection to this
    /// member.
    void add(long session, SessionConnection connection) {
        var before = bySession.put(session, connection);
        if (before != null) {
            before.close();
        }
    }

    void remove(long session, SessionConnection connection) {
        bySession.remove(session, connection);
    }

    private List<SessionConnection> all() {
        return List.copyOf(bySession.values());
    }

    public List<ConnectionState> states() {
        eventLoop.requireCurrent();
        return bySession.values().stream().map(SessionConnection::state).toList();
    }

    /// Returns the number of sessions that were created in read-only mode. No other member knows
    /// these sessions.
    public long localSessions() {
        return bySession.values().stream()
                .filter(each -> each.session().isLocal())
                .count();
    }

    void closeAll() {
        all().forEach(SessionConnection::close);
    }

    @Override
    public void close() {
        var running = checks;
        if (running != null) {
            running.cancel(false);
        }
    }
}
