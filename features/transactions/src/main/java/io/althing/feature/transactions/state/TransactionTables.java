package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Receipts;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of [TransactionsModule].
final class TransactionTables {
    /// The key of a branch.
    ///
    /// @param number the branch's place in the order of registration, starting at 1
    record BranchId(String transaction, int number) {}

    record ByState(TransactionState state, String transaction) {}

    record Timed(long dueMillis, String transaction) implements Timer {}

    /// The key of a pending call. Calls are sorted by participant, and then by due time.
    ///
    /// @param participant the result of [BranchCall#queue]
    record Call(String participant, long dueMillis, CallKey key) {}

    record BarrierEntry(BranchId branch, String action) {}

    /// Identifies a branch in all runs of a transaction's id.
    record WorkKey(String application, String transaction, String branch) {}

    record Work(long enteredMillis, boolean isUndone) {}

    private static final Retention DETAILS = Retention.automatic(
                    "The transaction ended 24 hours ago (`--transaction-retention`), or 20,000 others have"
                            + " ended after it. An unfinished transaction stays.")
            .harmlessBecause("The id and the outcome stay in the table `outcomes`.");

    /// The transactions that are not committed, each under the state that [#listedUnder] returns.
    static final Table<ByState, Empty> BY_STATE = Table.ofKeys(15, "by state", ByState.class);

    /// The active transactions, by the time at which they are rolled back; [Long#MAX_VALUE] for
    /// never.
    static final Table<Timed, Empty> DEADLINES = Table.ofKeys(1, "deadlines", Timed.class);

    /// The finished transactions, sorted by their end time.
    static final Table<Timed, Empty> ENDED = Table.ofKeys(2, "ended", Timed.class);

    /// The times at which decided transactions time out or must be continued.
    static final Table<Timed, Empty> TIMERS = Table.ofKeys(3, "timers", Timed.class);

    /// The key of a transaction in the order of its beginning.
    ///
    /// @param age [Long#MAX_VALUE] minus the time at which it began, so that the newest comes first
    record ByAge(long age, String transaction) {}

    static final Table<ByAge, Empty> BY_AGE = Table.ofKeys(14, "by age", ByAge.class);

    /// The pending calls: the next call of each branch, and the check calls to the senders of
    /// transactional messages.
    static final Table<Call, Empty> CALLS = Table.ofKeys(4, "calls", Call.class);

    /// The entries of [#CALLS] that keep failing.
    static final Table<CallKey, Empty> STUCK_CALLS = Table.ofKeys(5, "stuck calls", CallKey.class);

    /// The ids of the transactions that have entries in [#STUCK_CALLS].
    static final Table<String, Empty> STUCK = Table.ofKeys(6, "stuck", String.class);

    static final Table<String, StoredTransaction> TRANSACTIONS = Table.of(
                    7, "transactions", String.class, StoredTransaction.class)
            .indexedBy(BY_STATE, TransactionTables::byState)
            .indexedBy(
                    BY_AGE,
                    (id, row) ->
                            List.of(new ByAge(Long.MAX_VALUE - row.transaction().beganMillis(), id)))
            .indexedBy(ENDED, (id, row) -> timed(row.transaction().endedMillis(), id))
            .indexedBy(DEADLINES, TransactionTables::deadline)
            .indexedBy(TIMERS, (id, row) -> isActive(row) ? List.of() : timed(row.timerMillis(), id))
            .indexedBy(CALLS, TransactionTables::calls)
            .indexedBy(STUCK_CALLS, TransactionTables::stuckCalls)
            .indexedBy(STUCK, (id, row) -> row.transaction().stuck() > 0 ? List.of(id) : List.of())
            .retention(DETAILS);

    /// The numbers of the branches in [#BRANCHES], by name.
    static final Table<CallKey, Integer> NUMBERS =
            Table.of(8, "branch numbers", CallKey.class, Integer.class).retention(DETAILS);

    /// The definitions of branches that are large or have row locks. They are stored apart from the
    /// rows that each call rewrites.
    static final Table<BranchId, BranchSpec> SPECS =
            Table.of(9, "branch specs", BranchId.class, BranchSpec.class).retention(DETAILS);

    /// The branches for which the row of their transaction has no space.
    static final Table<BranchId, StoredBranch> BRANCHES = Table.of(10, "branches", BranchId.class, StoredBranch.class)
            .indexedBy(CALLS, (id, row) -> row.dueMillis() == 0 ? List.of() : List.of(call(id.transaction(), row)))
            .indexedBy(
                    STUCK_CALLS,
                    (id, row) -> row.isStuck() ? List.of(new CallKey(id.transaction(), row.name())) : List.of())
            .retention(DETAILS);

    /// The results of the steps of sagas, unless they are empty.
    static final Table<BranchId, Bytes> RESULTS =
            Table.of(11, "results", BranchId.class, Bytes.class).retention(DETAILS);

    /// The actions for which participants have entered the barrier.
    static final Table<BarrierEntry, Empty> BARRIER =
            Table.ofKeys(12, "barrier", BarrierEntry.class).retention(DETAILS);

    /// For each row lock, the id of the transaction that holds it or held it last.
    static final Table<String, String> LOCKS =
            Table.of(13, "row locks", String.class, String.class).retention(DETAILS);

    /// The finished transactions whose rows in the other tables are deleted, or being deleted.
    static final Receipts<String, StoredOutcome> OUTCOMES = new Receipts<>(
            Table.of(16, "outcomes", String.class, StoredOutcome.class)
                    .retention(Retention.automatic("The transaction ended 24 hours ago (`--transaction-retention`).")),
            17,
            FeatureLevel.SECOND,
            StoredOutcome::endedMillis);

    /// The branches for which a participant has entered the barrier. The rows outlast the id of
    /// their transaction, so that a second run with this id cannot undo the work of the first.
    static final Receipts<WorkKey, Work> WORK = new Receipts<>(
            Table.of(20, "barrier work", WorkKey.class, Work.class)
                    .retention(Retention.automatic(
                            "The participant entered the barrier 7 days plus `--transaction-retention` ago.")),
            21,
            FeatureLevel.SECOND,
            Work::enteredMillis);

    /// The unfinished [QuickTransactions]. Only the first pending call of each has an entry in
    /// [#CALLS], and [TransactionReader#due] finds the other calls through that entry.
    static final Table<ByAge, StoredTransaction> QUICK_OPEN = Table.of(
                    22, "quick transactions", ByAge.class, StoredTransaction.class)
            .since(FeatureLevel.THIRD)
            .indexedBy(CALLS, TransactionTables::firstCall)
            .retention(Retention.automatic("The transaction ends, or moves to the table `transactions` after 1 s."));

    /// A committed quick transaction. Exactly one of the fields is set.
    record QuickEnd(
            @Nullable StoredTransaction details, @Nullable StoredOutcome outcome) {}

    static final Table<ByAge, QuickEnd> QUICK_ENDED = Table.of(23, "quick commits", ByAge.class, QuickEnd.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.automatic("The transaction ended 24 hours ago (`--transaction-retention`)."));

    /// The key of the newest row of [#QUICK_ENDED] that was reduced to its outcome.
    static final Table<Integer, ByAge> QUICK_REDUCED = Table.of(24, "quick commits reduced", Integer.class, ByAge.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.fixedRows(1));

    static final List<Table<?, ?>> ALL = List.of(
            TRANSACTIONS,
            NUMBERS,
            SPECS,
            BRANCHES,
            RESULTS,
            BARRIER,
            LOCKS,
            OUTCOMES.table(),
            WORK.table(),
            QUICK_OPEN,
            QUICK_ENDED,
            QUICK_REDUCED);

    private TransactionTables() {}

    private static List<Timed> timed(long millis, String id) {
        return millis == 0 ? List.of() : List.of(new Timed(millis, id));
    }

    /// Returns the state under which [#BY_STATE] has the transactions of a state, or null if it
    /// does not have them. Each change of an index costs as much as a write of the row. So the way
    /// of most transactions, from active to committed, only adds one entry and removes it.
    static @Nullable TransactionState listedUnder(TransactionState state) {
        return switch (state) {
            case ACTIVE, COMMITTING -> TransactionState.ACTIVE;
            case ROLLING_BACK, ROLLED_BACK -> state;
            case COMMITTED -> null;
        };
    }

    private static List<ByState> byState(String id, StoredTransaction row) {
        var state = listedUnder(row.transaction().state());
        return state == null ? List.of() : List.of(new ByState(state, id));
    }

    private static boolean isActive(StoredTransaction row) {
        return row.transaction().state() == TransactionState.ACTIVE;
    }

    private static List<Timed> deadline(String id, StoredTransaction row) {
        return isActive(row) ? timed(row.timerMillis() == 0 ? Long.MAX_VALUE : row.timerMillis(), id) : List.of();
    }

    private static List<Call> calls(String id, StoredTransaction row) {
        var calls = new ArrayList<Call>();
        var check = row.transaction().check();
        if (row.checkMillis() != 0 && check != null) {
            calls.add(new Call(check.queue(row.team()), row.checkMillis(), new CallKey(id, "")));
        }
        for (StoredBranch branch : row.firstBranches()) {
            if (branch.dueMillis() != 0) {
                calls.add(call(id, branch));
            }
        }
        return calls;
    }

    private static List<Call> firstCall(ByAge key, StoredTransaction row) {
        for (StoredBranch branch : row.firstBranches()) {
            if (branch.dueMillis() != 0) {
                return List.of(call(key.transaction(), branch));
            }
        }
        return List.of();
    }

    private static Call call(String id, StoredBranch branch) {
        String participant = branch.stage() == BranchEntry.Stage.BACKWARD ? branch.backwardTo() : branch.forwardTo();
        return new Call(participant, branch.dueMillis(), new CallKey(id, branch.name()));
    }

    private static List<CallKey> stuckCalls(String id, StoredTransaction row) {
        var stuck = new ArrayList<CallKey>();
        if (row.isCheckStuck()) {
            stuck.add(new CallKey(id, ""));
        }
        for (StoredBranch branch : row.firstBranches()) {
            if (branch.isStuck()) {
                stuck.add(new CallKey(id, branch.name()));
            }
        }
        return stuck;
    }
}
