package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.simulation.check.Checks;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Simulates participants that each have a database. Each executes a call in one local transaction
/// with a barrier, as real participants should. A call that must never arrive, or that arrives in a
/// wrong order, fails the simulation.
final class SimParticipants {
    private final SortedMap<String, SimulatedTransaction> transactions = new TreeMap<>();

    /// For each row, the branch that changed it last.
    private final SortedMap<String, String> rows = new TreeMap<>();

    private final RandomGenerator random;
    private long executed;

    /// The fraction of saga steps and tries that are refused.
    double refusals;

    SimParticipants(RandomGenerator random) {
        this.random = random;
    }

    void add(SimulatedTransaction transaction) {
        transactions.put(transaction.id, transaction);
    }

    SortedMap<String, SimulatedTransaction> transactions() {
        return transactions;
    }

    long executed() {
        return executed;
    }

    CallOutcome.Kind execute(DueCall call) {
        executed++;
        var transaction = Objects.requireNonNull(transactions.get(call.transaction()));
        if (call.direction() == DueCall.Direction.CHECK) {
            return answer(transaction);
        }
        var work = Objects.requireNonNull(transaction.branches.get(call.branch()), "an unknown branch is called");
        if (call.direction() == DueCall.Direction.BACKWARD) {
            Checks.require(
                    !work.isConfirmed,
                    () -> "a branch is cancelled that was confirmed: " + work + " of " + transaction);
            Checks.require(
                    call.tried() != TryState.DONE || work.isDone,
                    () -> "work counts as done that was never done: " + work + " of " + transaction);
            undo(transaction, work);
            return CallOutcome.Kind.SUCCEEDED;
        }
        return switch (call.kind()) {
            case SAGA, SEATA_SAGA -> step(transaction, work);
            case TCC, XA, AT -> {
                Checks.require(
                        work.hasEffect(),
                        () -> "a branch is confirmed without an effect: " + work + " of " + transaction);
                work.isConfirmed = true;
                yield CallOutcome.Kind.SUCCEEDED;
            }
            case MESSAGE -> {
                Checks.require(
                        transaction.sender == SimulatedTransaction.Sender.COMMITTED,
                        () -> "a message is delivered whose sender has not committed: " + transaction);
                work.isDone = true;
                yield CallOutcome.Kind.SUCCEEDED;
            }
        };
    }

    private CallOutcome.Kind step(SimulatedTransaction transaction, BranchWork work) {
        if (work.isUndone) {
            return CallOutcome.Kind.REFUSED;
        }
        if (!work.isDone) {
            if (random.nextDouble() < refusals) {
                return CallOutcome.Kind.REFUSED;
            }
            Checks.require(
                    work.before.stream().allMatch(BranchWork::hasEffect),
                    () -> "a step runs before those that it follows: " + work + " of " + transaction);
            work.isDone = true;
        }
        return CallOutcome.Kind.SUCCEEDED;
    }

    private void undo(SimulatedTransaction transaction, BranchWork work) {
        Checks.require(
                work.after.stream().noneMatch(BranchWork::hasEffect),
                () -> "a step is undone before those that follow it: " + work + " of " + transaction);
        if (work.hasEffect()) {
            work.rows.forEach((row, before) -> {
                Checks.require(
                        Objects.equals(rows.get(row), writer(transaction, work)),
                        () -> row + " is restored although " + rows.get(row) + " has changed it: " + transaction);
                rows.put(row, before);
            });
        }
        work.isUndone = true;
    }

    /// Does the first phase of a branch on behalf of the application: a `try`, or a change of rows.
    ///
    /// @return whether the work has taken effect
    boolean begin(SimulatedTransaction transaction, BranchWork work) {
        executed++;
        if (work.isUndone || random.nextDouble() < refusals) {
            return false;
        }
        if (!work.isDone) {
            work.isDone = true;
            work.rows.replaceAll((row, _) -> {
                String before = rows.getOrDefault(row, "");
                rows.put(row, writer(transaction, work));
                return before;
            });
        }
        return true;
    }

    private static String writer(SimulatedTransaction transaction, BranchWork work) {
        return transaction.id + "/" + work.name;
    }

    /// Answers a check call. A sender that has not committed yet either rolls back for good, or
    /// asks to be checked again later.
    private CallOutcome.Kind answer(SimulatedTransaction transaction) {
        if (transaction.sender == SimulatedTransaction.Sender.UNDECIDED && random.nextBoolean()) {
            return CallOutcome.Kind.FAILED;
        }
        if (transaction.sender == SimulatedTransaction.Sender.COMMITTED) {
            return CallOutcome.Kind.SUCCEEDED;
        }
        transaction.sender = SimulatedTransaction.Sender.ROLLED_BACK;
        return CallOutcome.Kind.REFUSED;
    }
}
