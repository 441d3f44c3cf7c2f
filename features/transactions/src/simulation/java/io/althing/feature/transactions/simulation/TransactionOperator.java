package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionOperation.Resolve;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.simulation.cluster.SimScheduler;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// An operator who retries, resolves, commits and rolls back transactions at random moments, and
/// repeats each command. The operator acts on what the log showed a moment earlier.
final class TransactionOperator {
    private static final long SECOND = 1_000_000_000L;
    private static final int CLIENT = 400;

    private final SimScheduler scheduler;
    private final TransactionMembers members;
    private final SimParticipants participants;
    private final Supplier<TransactionReader> log;
    private final RandomGenerator random;

    /// If true, the operator begins no more commands.
    boolean isClosed;

    TransactionOperator(
            SimScheduler scheduler,
            TransactionMembers members,
            SimParticipants participants,
            Supplier<TransactionReader> log) {
        this.scheduler = scheduler;
        this.members = members;
        this.participants = participants;
        this.log = log;
        this.random = scheduler.randomness().of("operator of transactions", 0);
    }

    void start() {
        scheduler.after(random.nextLong(SECOND / 5), () -> {
            if (!isClosed) {
                act();
                start();
            }
        });
    }

    private void act() {
        List<DueCall> pending =
                log.get().due(Long.MAX_VALUE / 2, 100, (_, _) -> false).calls();
        if (pending.isEmpty() || random.nextInt(4) == 0) {
            decide();
            return;
        }
        DueCall call = pending.get(random.nextInt(pending.size()));
        if (call.direction() == DueCall.Direction.CHECK || random.nextInt(3) == 0) {
            repeat(new TransactionOperation.RetryNow(call.transaction(), random.nextBoolean() ? call.branch() : ""));
        } else if (participants.execute(call) == CallOutcome.Kind.SUCCEEDED) {
            resolve(call);
        }
    }

    /// Reports work that the operator has done by hand. The transaction may have changed its
    /// direction meanwhile.
    private void resolve(DueCall call) {
        boolean isUndo = call.direction() == DueCall.Direction.BACKWARD;
        var resolve = new Resolve(call.transaction(), call.branch(), "by hand", isUndo);
        repeat(resolve);
        members.write(CLIENT, resolve, response -> {
            if (response instanceof TransactionRequest.Done) {
                // The clients of earlier versions do not say which work was done.
                repeat(new Resolve(call.transaction(), call.branch(), "by hand"));
            }
        });
        if (!isUndo && call.kind() == TransactionKind.SAGA && random.nextBoolean()) {
            repeat(new TransactionOperation.Decide(call.transaction(), false, "by hand"));
        }
    }

    /// Decides one of the latest transactions. The operator first asks the sender of a message, and
    /// commits no transaction whose application may still be adding branches.
    private void decide() {
        int count = participants.transactions().size();
        if (count == 0) {
            return;
        }
        var transaction = Objects.requireNonNull(
                participants.transactions().get("t" + (count - random.nextInt(Math.min(count, 10)))));
        boolean isMessage = transaction.kind == TransactionKind.MESSAGE;
        if (isMessage && transaction.sender == SimulatedTransaction.Sender.UNDECIDED) {
            return;
        }
        boolean mayCommit = transaction.kind == TransactionKind.SAGA
                || transaction.isCommitConfirmed
                || transaction.isRollbackConfirmed;
        boolean isCommit = isMessage
                ? transaction.sender == SimulatedTransaction.Sender.COMMITTED
                : mayCommit && random.nextBoolean();
        repeat(new TransactionOperation.Decide(transaction.id, isCommit, "by hand"));
    }

    private void repeat(TransactionOperation command) {
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            scheduler.after(random.nextLong(SECOND / 2), () -> members.write(CLIENT, command, _ -> {}));
        }
    }
}
