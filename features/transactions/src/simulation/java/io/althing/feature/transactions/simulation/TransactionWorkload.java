package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimScheduler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the transactions of several simulated applications, and the calls to their participants.
/// [SimParticipants] checks each call during a run, and [#check] checks the final state.
public final class TransactionWorkload {
    private static final int FIRST_CLIENT = 401;
    private static final double REFUSALS = 0.08;
    private static final double FAULTS = 0.06;

    final SimParticipants participants;
    private final Applications applications;
    private final SimulatedCalls calls;
    private final SimScheduler scheduler;
    private final TransactionMembers members;
    private @Nullable TransactionOperator operator;

    /// @param pauseNanosMax the longest pause between two transactions of one application
    public TransactionWorkload(SimScheduler simScheduler, TransactionMembers members, long pauseNanosMax) {
        this.scheduler = simScheduler;
        this.members = members;
        this.participants = new SimParticipants(simScheduler.randomness().of("participants", 0));
        this.applications = new Applications(simScheduler, members, participants, pauseNanosMax);
        this.calls = new SimulatedCalls(simScheduler, participants::execute);
    }

    /// Starts the given number of applications, and turns on refusals and faults.
    public void start(int clients) {
        participants.refusals = REFUSALS;
        calls.faults = FAULTS;
        for (int client = 0; client < clients; client++) {
            applications.start(FIRST_CLIENT + client);
        }
    }

    /// Makes most transactions like those of Seata's clients, which feature level 3 stores apart.
    public void issueIds() {
        applications.hasIssuedIds = true;
    }

    /// Starts an operator who ends transactions by hand. It needs feature level 3.
    ///
    /// @param log returns the transaction log as the operator sees it
    public void startOperator(Supplier<TransactionReader> log) {
        operator = new TransactionOperator(scheduler, members, participants, log);
        operator.start();
    }

    /// Carries a call of a member's coordinator to its participant.
    public CompletableFuture<CallOutcome> call(long member, DueCall call) {
        return calls.call(member, call);
    }

    /// Stops beginning transactions, and lets all calls succeed from now on.
    public void calm() {
        applications.isClosed = true;
        participants.refusals = 0;
        calls.faults = 0;
        if (operator != null) {
            operator.isClosed = true;
        }
    }

    public boolean isOver(TransactionReader reader) {
        var totals = reader.totals();
        return totals.active() + totals.committing() + totals.rollingBack() == 0;
    }

    public long checked() {
        return participants.executed();
    }

    /// Compares the log with what the participants have done, after all transactions are over.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(TransactionReader reader) {
        participants.transactions().values().forEach(each -> check(each, reader));
    }

    private static void check(SimulatedTransaction transaction, TransactionReader reader) {
        var logged = reader.find(transaction.id);
        var state = logged == null ? null : logged.state();
        boolean isCommitted = state == TransactionState.COMMITTED;
        Checks.require(
                (!transaction.isCommitConfirmed || isCommitted)
                        && (!transaction.isRollbackConfirmed || state == TransactionState.ROLLED_BACK),
                () -> "ends as " + state + " against its confirmed decision: " + transaction);
        Map<String, Branch> branches = reader.branches(transaction.id).stream()
                .collect(Collectors.toMap(branch -> branch.spec().name(), branch -> branch));
        for (BranchWork work : transaction.branches.values()) {
            var branch = branches.get(work.name);
            Checks.require(
                    branch != null || !work.isAdded && !work.hasEffect(),
                    () -> "the log has lost branch " + work + " of " + transaction);
            Checks.require(
                    branch != null && isCommitted ? isFinished(transaction, work, branch) : !work.hasEffect(),
                    () -> "is " + state + ", but not its branch " + work + " of " + transaction);
        }
    }

    private static boolean isFinished(SimulatedTransaction transaction, BranchWork work, Branch branch) {
        return switch (transaction.kind) {
            case SAGA, SEATA_SAGA, MESSAGE -> work.hasEffect();
            // An application may commit without a participant that has refused.
            case TCC, XA, AT -> work.hasEffect() ? work.isConfirmed : branch.state() == BranchState.SKIPPED;
        };
    }
}
