package io.althing.node.lease;

import io.althing.node.LeaderInfo;
import io.althing.node.Member.LeaseLife;
import io.althing.node.MemberOptions;
import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.GrantedLease;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Renews and expires leases. Any member accepts renewals and queries, and forwards them to the
/// leader. The leader answers them, and proposes the expiry of leases whose time is up. The state
/// of this class is changed on the lease executor.
///
/// Before it renews a lease, the leader confirms its leadership as for a linearizable read. So a
/// leader that was replaced while its process was paused renews nothing.
public final class LeaseManager {
    private static final long TIMEOUT_TICK_NANOS = 200_000_000L;
    private static final long RETRY_NANOS = 50_000_000L;
    private static final int WAITING_MAX = 100_000;

    /// The minimum time between two runs of the expiry, so that leases that end close together
    /// share a log entry.
    private static final long EXPIRY_PAUSE_NANOS = 20_000_000L;

    /// The maximum number of expiry commands in progress. With two, one can be applied while the
    /// next is replicated.
    private static final int EXPIRIES_UNDER_WAY_MAX = 2;

    /// What the lease manager needs from its member.
    public interface Dependencies {
        LeaderInfo leadership();

        void awaitLinearizable(Consumer<Outcome<StoreView>> reply);

        /// Writes a command to the log.
        ///
        /// @param ended called when the command has been applied or has failed
        void propose(Command command, Runnable ended);

        void send(MemberId to, PeerMessage message);
    }

    private record Waiting(long deadlineNanos, long leaderTerm, Consumer<Outcome<PeerMessage>> reply) {}

    private final Environment environment;
    private final Dependencies dependencies;
    private final Supplier<StoreView> store;
    private final long timeoutNanos;
    private final LeaseTimers timers;
    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
    private long lastRequestId;

    /// The term that this member leads; 0 if it does not lead.
    private long ledTerm;

    /// The log index up to which [#timers] knows all granted leases. The store may already contain
    /// later ones.
    private long knownIndex;

    /// The number of expiry commands of this term that are proposed but not yet applied.
    private int expiriesUnderWay;

    /// The timer that runs [#expire] when the next lease can end; null if no timer is set.
    private @Nullable Cancellable expiry;

    private long expiryNanos;
    private long lastExpiryNanos;

    /// @param incarnation a random number at which the ids of requests begin, because the reply to a
    ///     request from before a restart can still arrive
    public LeaseManager(
            Environment environment,
            Dependencies dependencies,
            Supplier<StoreView> store,
            MemberOptions options,
            long incarnation) {
        this.lastRequestId = incarnation;
        this.environment = environment;
        this.dependencies = dependencies;
        this.store = store;
        this.timeoutNanos = options.requestTimeoutNanos();
        this.timers = new LeaseTimers(options.consensus().electionTimeout().toNanos());
        this.lastExpiryNanos = now() - EXPIRY_PAUSE_NANOS;
    }

    public void start() {
        storeReplaced();
        scheduleTimeouts();
    }

    private void scheduleTimeouts() {
        environment.leases().schedule(TIMEOUT_TICK_NANOS, () -> {
            expireWaiting(now());
            scheduleTimeouts();
        });
    }

    /// Reloads all leases from the store, after a snapshot has replaced it.
    public void storeReplaced() {
        environment.leases().execute(() -> {
            // Read the index before the leases. A lease that is granted in between is still announced by a later
            // notification.
            knownIndex = store.get().applied().index();
            timers.reset(store.get().leases(), now());
            scheduleExpiry();
        });
    }

    private void scheduleExpiry() {
        long nowNanos = now();
        long idleNanos = timers.idleNanos(nowNanos);
        if (idleNanos == Long.MAX_VALUE) {
            return;
        }
        long delayNanos = Math.max(idleNanos, lastExpiryNanos + EXPIRY_PAUSE_NANOS - nowNanos);
        if (expiry != null) {
            if (expiryNanos - nowNanos <= delayNanos) {
                return;
            }
            expiry.cancel();
        }
        expiryNanos = nowNanos + delayNanos;
        expiry = environment.leases().schedule(delayNanos, () -> {
            expiry = null;
            expire();
        });
    }

    /// Proposes a few leases at a time, so that other writes do not wait when many leases expire at
    /// once.
    private void expire() {
        lastExpiryNanos = now();
        long term = timers.term();
        // The expiry command carries this log index, so that it does not end a new lease that is granted later with
        // the same id.
        long asOfIndex = knownIndex;
        while (expiriesUnderWay < EXPIRIES_UNDER_WAY_MAX) {
            List<Long> expired = timers.takeExpired(now());
            if (expired == null) {
                scheduleExpiry();
                return;
            }
            environment.metrics().leasesExpired.add(expired.size());
            expiriesUnderWay++;
            Runnable ended = () -> environment.leases().execute(() -> expiryEnded(term));
            dependencies.propose(new Command.ExpireLeases(term, asOfIndex, expired), ended);
        }
    }

    private void expiryEnded(long term) {
        if (term != timers.term()) {
            return;
        }
        boolean isDelayed = expiriesUnderWay == EXPIRIES_UNDER_WAY_MAX;
        expiriesUnderWay--;
        if (isDelayed) {
            expire();
        }
    }

    private void expireWaiting(long nowNanos) {
        long term = dependencies.leadership().term();
        for (var it = waiting.entrySet().iterator(); it.hasNext(); ) {
            Waiting request = it.next().getValue();
            boolean isVoid = request.leaderTerm != term;
            if (isVoid || request.deadlineNanos - nowNanos <= 0) {
                it.remove();
                request.reply.accept(
                        new Outcome.Unavailable<>(isVoid ? Reason.LEADER_CHANGED : Reason.TIMED_OUT, false));
            }
        }
    }

    /// Starts to measure the time of leases, because this member now leads `term` and has applied
    /// all entries of earlier terms.
    public void promoted(long term) {
        environment.leases().execute(() -> {
            ledTerm = term;
            startTimers();
        });
    }

    /// Only a primary measures the time of leases. A standby learns of their end from its log.
    private void startTimers() {
        if (ledTerm != 0 && store.get().sites().isPrimary()) {
            timers.promote(ledTerm, now());
            expiriesUnderWay = 0;
            scheduleExpiry();
        }
    }

    /// Stops all timers, and starts them with their full time if the cluster is now the primary.
    public void siteRoleChanged() {
        environment.leases().execute(timers::demote);
        storeReplaced();
        environment.leases().execute(this::startTimers);
    }

    public void demoted() {
        environment.leases().execute(() -> {
            ledTerm = 0;
            timers.demote();
        });
    }

    /// Starts the timer of a newly granted lease.
    ///
    /// @param index the index of the log entry that granted the lease, or of a later entry
    public void granted(GrantedLease lease, long index) {
        environment.leases().execute(() -> {
            timers.granted(lease, now());
            knownIndex = Math.max(knownIndex, index);
            scheduleExpiry();
        });
    }

    public void revoked(long id) {
        environment.leases().execute(() -> timers.revoked(id));
    }

    /// Handles a lease that still exists after an expiry command was applied. If this member had
    /// proposed its expiry, it proposes the expiry again soon.
    public void expiryPostponed(long id) {
        environment.leases().execute(() -> {
            timers.postponed(id, now());
            scheduleExpiry();
        });
    }

    public void keepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply) {
        retrying(now() + timeoutNanos, attempt -> tryKeepAlive(leaseIds, attempt), reply);
    }

    public void timeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply) {
        retrying(now() + timeoutNanos, attempt -> tryTimeToLive(leaseId, attempt), reply);
    }

    /// Runs an attempt, and repeats it until the deadline while there is no leader or the leader
    /// changes. Renewals and queries are safe to repeat.
    private <T> void retrying(long deadlineNanos, Consumer<Consumer<Outcome<T>>> attempt, Consumer<Outcome<T>> reply) {
        attempt.accept(outcome -> {
            boolean isLeaderMissing = outcome instanceof Outcome.Unavailable<T>(var reason, var _, var _)
                    && (reason == Reason.NO_LEADER || reason == Reason.LEADER_CHANGED);
            if (isLeaderMissing && deadlineNanos - now() > 0) {
                environment.leases().schedule(RETRY_NANOS, () -> retrying(deadlineNanos, attempt, reply));
            } else {
                reply.accept(outcome);
            }
        });
    }

    private void tryKeepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply) {
        LeaderInfo leaderInfo = dependencies.leadership();
        if (leaderInfo.isSelf()) {
            confirmed(leaderInfo.term(), reply, () -> renew(leaseIds));
        } else {
            askLeader(
                    leaderInfo,
                    requestId -> new PeerMessage.KeepAlive(requestId, leaseIds),
                    PeerMessage.KeepAliveReply.class,
                    answer -> answer.isLeader() ? Optional.of(answer.ttlSeconds()) : Optional.empty(),
                    reply);
        }
    }

    private void tryTimeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply) {
        LeaderInfo leaderInfo = dependencies.leadership();
        if (leaderInfo.isSelf()) {
            confirmed(leaderInfo.term(), reply, () -> life(leaseId));
        } else {
            askLeader(
                    leaderInfo,
                    requestId -> new PeerMessage.LeaseQuery(requestId, leaseId),
                    PeerMessage.LeaseQueryReply.class,
                    answer -> answer.isLeader() ? Optional.of(life(leaseId, answer)) : Optional.empty(),
                    reply);
        }
    }

    private Optional<LeaseLife> life(long leaseId) {
        GrantedLease lease = store.get().lease(leaseId);
        long remainingMillis = timers.remainingMillis(leaseId, now());
        return lease == null || remainingMillis < 0
                ? Optional.empty()
                : Optional.of(new LeaseLife(leaseId, lease.ttlSeconds(), remainingMillis / 1000));
    }

    private static Optional<LeaseLife> life(long leaseId, PeerMessage.LeaseQueryReply answer) {
        return answer.remainingMillis() < 0
                ? Optional.empty()
                : Optional.of(new LeaseLife(leaseId, answer.grantedSeconds(), answer.remainingMillis() / 1000));
    }

    /// Confirms that this member still leads `term`, then runs `action` on the lease executor and
    /// replies with its result.
    private <T> void confirmed(long term, Consumer<Outcome<T>> reply, Supplier<T> action) {
        dependencies.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<StoreView> failure -> reply.accept(failure.retyped());
                case Outcome.Answered<StoreView> ignored ->
                    environment.leases().execute(() -> {
                        if (timers.term() == term) {
                            reply.accept(new Outcome.Answered<>(action.get()));
                        } else {
                            reply.accept(new Outcome.Unavailable<>(Reason.LEADER_CHANGED, true));
                        }
                    });
            }
        });
    }

    /// Sends a request to the leader, and passes the response to `reply`.
    ///
    /// @param replyReader extracts the result from the response; returns empty if the other member
    ///     is not the leader
    private <A extends PeerMessage, T> void askLeader(
            LeaderInfo leaderInfo,
            LongFunction<PeerMessage> queryFactory,
            Class<A> type,
            Function<A, Optional<T>> replyReader,
            Consumer<Outcome<T>> reply) {
        MemberId leader = leaderInfo.leader();
        if (leader == null) {
            reply.accept(new Outcome.Unavailable<>(Reason.NO_LEADER, true));
            return;
        }
        Consumer<Outcome<PeerMessage>> receive = outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<PeerMessage> failure -> reply.accept(failure.retyped());
                case Outcome.Answered<PeerMessage>(var answer) -> {
                    Optional<T> value =
                            type.isInstance(answer) ? replyReader.apply(type.cast(answer)) : Optional.empty();
                    reply.accept(value.<Outcome<T>>map(Outcome.Answered::new)
                            .orElseGet(() -> new Outcome.Unavailable<>(Reason.LEADER_CHANGED, true)));
                }
            }
        };
        environment.leases().execute(() -> {
            if (waiting.size() >= WAITING_MAX) {
                reply.accept(new Outcome.Unavailable<>(Reason.OVERLOADED, true));
                return;
            }
            long requestId = ++lastRequestId;
            waiting.put(requestId, new Waiting(now() + timeoutNanos, leaderInfo.term(), receive));
            dependencies.send(leader, queryFactory.apply(requestId));
        });
    }

    /// A peer responded to a request of this member.
    public void answered(long requestId, PeerMessage answer) {
        environment.leases().execute(() -> {
            Waiting request = waiting.remove(requestId);
            if (request != null) {
                request.reply.accept(new Outcome.Answered<>(answer));
            }
        });
    }

    /// A peer considers this member the leader and requests a renewal.
    public void onKeepAlive(MemberId from, PeerMessage.KeepAlive request) {
        confirmedForPeer(
                from,
                () -> new PeerMessage.KeepAliveReply(request.requestId(), true, renew(request.leaseIds())),
                new PeerMessage.KeepAliveReply(request.requestId(), false, List.of()));
    }

    /// A peer considers this member the leader and requests the remaining time of a lease.
    public void onLeaseQuery(MemberId from, PeerMessage.LeaseQuery query) {
        confirmedForPeer(
                from,
                () -> life(query.leaseId())
                        .map(life -> new PeerMessage.LeaseQueryReply(
                                query.requestId(),
                                true,
                                life.grantedSeconds(),
                                timers.remainingMillis(query.leaseId(), now())))
                        .orElseGet(() -> new PeerMessage.LeaseQueryReply(query.requestId(), true, 0, -1)),
                new PeerMessage.LeaseQueryReply(query.requestId(), false, 0, -1));
    }

    private void confirmedForPeer(MemberId from, Supplier<PeerMessage> answer, PeerMessage ifNotLeader) {
        LeaderInfo leaderInfo = dependencies.leadership();
        if (!leaderInfo.isSelf()) {
            dependencies.send(from, ifNotLeader);
            return;
        }
        Consumer<Outcome<PeerMessage>> reply = outcome -> dependencies.send(
                from,
                switch (outcome) {
                    case Outcome.Answered<PeerMessage>(var message) -> message;
                    case Outcome.Unavailable<PeerMessage> ignored -> ifNotLeader;
                });
        confirmed(leaderInfo.term(), reply, answer);
    }

    /// Fails all waiting requests, because the member is stopping.
    public void stop() {
        waiting.values().forEach(request -> request.reply.accept(new Outcome.Unavailable<>(Reason.STOPPED, false)));
        waiting.clear();
    }

    private List<Long> renew(List<Long> leaseIds) {
        return leaseIds.stream().map(this::renew).toList();
    }

    private long renew(long leaseId) {
        long ttlSeconds = store.get().isRenewable(leaseId) ? timers.renew(leaseId, now()) : 0;
        if (ttlSeconds > 0) {
            environment.metrics().leasesRenewed.increment();
        }
        return ttlSeconds;
    }

    private long now() {
        return environment.monotonicClock().nanoTime();
    }
}
