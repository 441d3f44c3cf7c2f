package io.althing.protocol.seata.connection;

import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionReader.CallKey;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.protocol.seata.transaction.BranchTarget;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;

/// Makes the calls that the leader has tried in vain because the application is connected to this
/// member only: the clients do not list all members, or not all serve Seata's protocol. Runs from
/// time to time. Members do not agree on which of them calls, so several can do so at once.
public final class CallsForLeader implements Runnable {
    private static final int CALLS_MAX = 64;

    /// Calls wait at most so long for their next attempt.
    private static final long AHEAD_MILLIS = 60_000;

    private final Member member;
    private final Participants participants;
    private final TransactionAccess access;
    private final InstantSource clock;
    private final Set<CallKey> underWay = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isReading = new AtomicBoolean();

    public CallsForLeader(ProtocolContext context, Participants participants) {
        this.member = context.member();
        this.clock = member.clusterClock();
        this.participants = participants;
        this.access = new TransactionAccess(context, clock);
    }

    @Override
    public void run() {
        var status = member.status();
        if (status.leaderId() == status.memberId() || !isReading.compareAndSet(false, true)) {
            return;
        }
        access.readOwnState(this::calls)
                .thenCompose(this::confirmed)
                .thenAccept(calls -> calls.forEach(this::call))
                .whenComplete((_, _) -> isReading.set(false));
    }

    /// Reads the newest state before a call: in that of this member, a transaction that is over can
    /// still be under way.
    private CompletableFuture<List<DueCall>> confirmed(List<DueCall> calls) {
        return calls.isEmpty()
                ? CompletableFuture.completedFuture(calls)
                : access.read(Caller.of(User.ROOT), this::calls);
    }

    private List<DueCall> calls(TransactionReader reader) {
        BiPredicate<String, CallKey> isLeftOut =
                (participant, call) -> !participant.startsWith(BranchTarget.SCHEME) || underWay.contains(call);
        return reader.due(clock.millis() + AHEAD_MILLIS, CALLS_MAX, isLeftOut).stream()
                .filter(due -> due.attempt() > 1 && participants.canFinish(due) && isUnreachable(reader, due))
                .toList();
    }

    private static boolean isUnreachable(TransactionReader reader, DueCall due) {
        return reader.branches(due.transaction()).stream()
                .anyMatch(branch ->
                        branch.spec().name().equals(due.branch()) && CallOutcomes.isUnreachable(branch.answer()));
    }

    private void call(DueCall due) {
        var key = new CallKey(due.transaction(), due.branch());
        underWay.add(key);
        participants
                .call(due)
                .completeOnTimeout(
                        CallOutcomes.failed("no response"), due.call().timeoutMillis(), TimeUnit.MILLISECONDS)
                // Failures too: operators need the reason, and the next attempt has to wait for its delay.
                .thenCompose(outcome -> report(due, outcome))
                .whenComplete((_, _) -> underWay.remove(key));
    }

    /// The log ignores the report of an earlier attempt, and the leader goes on counting its own while the
    /// application works. If it counts one between this read and the write, the call is made again.
    CompletableFuture<Long> report(DueCall due, CallOutcome outcome) {
        var root = Caller.of(User.ROOT);
        return access.read(root, reader -> currentAttempt(reader, due))
                .thenCompose(attempt -> access.write(
                        root,
                        new TransactionOperation.ReportCall(
                                due.transaction(), due.branch(), due.direction(), attempt, outcome)));
    }

    private static int currentAttempt(TransactionReader reader, DueCall due) {
        return reader.branches(due.transaction()).stream()
                .filter(branch -> branch.spec().name().equals(due.branch()))
                .map(branch -> branch.failures() + 1)
                .findAny()
                .orElse(due.attempt());
    }
}
