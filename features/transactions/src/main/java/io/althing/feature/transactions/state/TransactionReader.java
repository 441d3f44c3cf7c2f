package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.BY_STATE;
import static io.althing.feature.transactions.state.TransactionTables.CALLS;
import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.LOCKS;
import static io.althing.feature.transactions.state.TransactionTables.NUMBERS;
import static io.althing.feature.transactions.state.TransactionTables.RESULTS;
import static io.althing.feature.transactions.state.TransactionTables.SPECS;
import static io.althing.feature.transactions.state.TransactionTables.STUCK;
import static io.althing.feature.transactions.state.TransactionTables.STUCK_CALLS;
import static io.althing.feature.transactions.state.TransactionTables.TIMERS;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.TransactionTables.BranchId;
import io.althing.feature.transactions.state.TransactionTables.ByState;
import io.althing.feature.transactions.state.TransactionTables.Call;
import io.althing.feature.transactions.state.TransactionTables.Timed;
import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the transaction log at one state. Checks no permissions.
public final class TransactionReader {
    private final KeyspaceView keys;

    public TransactionReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Counts for metrics: by state, and branches that are stuck.
    public record Totals(int active, int committing, int rollingBack, int over, int stuckBranches) {}

    /// Returns the revision of the state that this reads.
    public long revision() {
        return keys.revision();
    }

    /// Returns the key that a caller must be allowed to read or write.
    public static Bytes permissionKey(String application, String transaction) {
        return Bytes.utf8("transaction/" + application + "/" + transaction);
    }

    /// Returns the key that a caller must be allowed to write to receive the calls for these connected
    /// programs, and to read to have them called.
    public static Bytes workerKey(String name) {
        return Bytes.utf8("transaction-worker/" + name);
    }

    /// Returns the keys whose permissions are needed to take row locks, or to ask for them: one for each
    /// resource.
    public List<Bytes> resourceKeys(List<String> locks) {
        return locks.stream()
                .map(BranchSpec::resourceOf)
                .distinct()
                .map(resource -> Bytes.utf8("transaction-resource/" + resource))
                .toList();
    }

    public @Nullable Transaction find(String transaction) {
        var row = TRANSACTIONS.get(keys, transaction);
        return row == null ? null : row.transaction();
    }

    @Nullable
    TransactionEntry entry(String transaction) {
        var row = TRANSACTIONS.get(keys, transaction);
        return row == null ? null : new TransactionEntry(row);
    }

    boolean hasBranch(TransactionEntry transaction, int number) {
        return BRANCHES.contains(keys, transaction.branchId(number));
    }

    BranchEntry branch(TransactionEntry transaction, int number) {
        return new BranchEntry(number, Objects.requireNonNull(BRANCHES.get(keys, transaction.branchId(number))));
    }

    @Nullable
    BranchEntry branch(TransactionEntry transaction, String name) {
        Integer number = NUMBERS.get(keys, new CallKey(transaction.id(), name));
        return number == null ? null : branch(transaction, number);
    }

    BranchSpec spec(TransactionEntry transaction, int number) {
        return Objects.requireNonNull(SPECS.get(keys, transaction.branchId(number)));
    }

    Bytes result(TransactionEntry transaction, int number) {
        return Objects.requireNonNullElse(RESULTS.get(keys, transaction.branchId(number)), Bytes.EMPTY);
    }

    /// Returns the branches in the order of registration.
    public List<Branch> branches(String transaction) {
        var branches = new ArrayList<Branch>();
        forEachBranch(transaction, branches::add);
        return branches;
    }

    /// Like [#branches], but reads one after the other: all inputs and results together can have 128 MiB.
    public void forEachBranch(String transaction, Consumer<Branch> each) {
        var entry = entry(transaction);
        if (entry != null) {
            for (BranchId id : SPECS.where(transaction).keys(keys, TransactionsModule.AT_BRANCHES_MAX)) {
                each.accept(branch(entry, spec(entry, id.number()), branch(entry, id.number())));
            }
        }
    }

    /// Returns one branch; null if there is none with this name.
    public @Nullable Branch branch(String transaction, String name) {
        var entry = entry(transaction);
        var branch = entry == null ? null : branch(entry, name);
        return entry == null || branch == null ? null : branch(entry, spec(entry, branch.number), branch);
    }

    private Branch branch(TransactionEntry transaction, BranchSpec spec, BranchEntry branch) {
        boolean isNeverCalled = transaction.isSaga()
                && branch.stage == BranchEntry.Stage.IDLE
                && (transaction.state == TransactionState.ROLLING_BACK
                        || transaction.state == TransactionState.ROLLED_BACK);
        return new Branch(
                transaction.id(),
                branch.number,
                spec,
                isNeverCalled ? BranchState.SKIPPED : branch.state,
                branch.tried,
                result(transaction, branch.number),
                branch.failures,
                branch.dueMillis,
                branch.answer,
                branch.times);
    }

    /// Returns the branches as they were added, and reads only as far as the stream is consumed.
    public Stream<BranchSpec> specs(String transaction) {
        return SPECS.where(transaction).scan(keys).map(Row::value);
    }

    /// Returns how often the call has failed that has failed most. Reads no inputs and row locks.
    public int mostFailures(String transaction) {
        return BRANCHES.where(transaction)
                .scan(keys)
                .mapToInt(row -> row.value().failures())
                .max()
                .orElse(0);
    }

    /// A part of a list.
    ///
    /// @param token continues the list; empty after the last part
    public record Listed(List<Transaction> transactions, String token) {}

    /// Returns the ids with a prefix, and reads only as far as the stream is consumed.
    public Stream<String> ids(String prefix) {
        return TRANSACTIONS.startingWith(prefix).scan(keys).map(Row::key);
    }

    /// Returns at most `limit` transactions that a caller may read, in the order of their ids.
    ///
    /// @param state null for all
    /// @param isStuck whether to return only those with branches that are stuck
    /// @param token of the part before; empty to begin
    public Listed list(
            @Nullable TransactionState state,
            boolean isStuck,
            String token,
            int limit,
            Predicate<Transaction> mayRead) {
        if (isStuck || state == null) {
            Slice<String, ?> ids = isStuck ? STUCK.all() : TRANSACTIONS.all();
            return list(ids.afterToken(keys, token), id -> id, state, limit, mayRead);
        }
        return list(BY_STATE.where(state).afterToken(keys, token), ByState::transaction, null, limit, mayRead);
    }

    /// Does the same for the transactions that have ended at this time or later, in the order of their ends.
    public Listed endedSince(long millis, String token, int limit, Predicate<Transaction> mayRead) {
        return list(ENDED.all().from(millis).afterToken(keys, token), Timed::transaction, null, limit, mayRead);
    }

    private <K, V> Listed list(
            Slice<K, V> rows,
            Function<K, String> idOf,
            @Nullable TransactionState state,
            int limit,
            Predicate<Transaction> mayRead) {
        Function<Row<K, V>, Transaction> read = row -> Objects.requireNonNull(find(idOf.apply(row.key())));
        var page = rows.page(
                keys,
                limit,
                row -> mayRead.test(read.apply(row)),
                row -> state == null || read.apply(row).state() == state);
        return new Listed(page.rows().stream().map(read).toList(), page.token());
    }

    /// Looks at the calls of each participant that are due longest, and returns those that are not under
    /// way. They stay due until their outcome is reported. A participant that does not respond thus never
    /// hides the calls of others, however many of its own are due: the keys of due calls begin with
    /// [BranchCall#participant].
    ///
    /// While a call of a branch is under way, do not make another one: after a rollback, the backward
    /// call must not overtake the forward call.
    ///
    /// @param limit how many of each participant, with those under way
    /// @param isLeftOut receives [BranchCall#participant] and the call. Only the others are read whole
    public List<DueCall> due(long nowMillis, int limit, BiPredicate<String, CallKey> isLeftOut) {
        var due = new ArrayList<DueCall>();
        for (String participant : participants()) {
            for (Call next :
                    CALLS.where(participant).through(participant, nowMillis).keys(keys, limit)) {
                var key = next.key();
                var call = isLeftOut.test(participant, key) ? null : new DueCallReader(this, key).read();
                if (call != null) {
                    due.add(call);
                }
            }
        }
        return due;
    }

    private List<String> participants() {
        var participants = new ArrayList<String>();
        var next = CALLS.all().first(keys);
        while (next != null) {
            participants.add(next.key().participant());
            next = CALLS.all().after(participants.getLast()).first(keys);
        }
        return participants;
    }

    /// Returns when a call is due that is not due at `afterMillis`, in milliseconds since 1970;
    /// `Long.MAX_VALUE` if there is none. Costs little.
    public long nextCallMillis(long afterMillis) {
        long next = Long.MAX_VALUE;
        for (String participant : participants()) {
            var call = CALLS.where(participant).after(participant, afterMillis).first(keys);
            if (call != null) {
                next = Math.min(next, call.key().dueMillis());
            }
        }
        return next;
    }

    /// Returns when [TransactionOperation.RunDue] has something to do, in milliseconds since 1970: a
    /// deadline passes, or a transaction is to be continued or deleted. `Long.MAX_VALUE` for never.
    public long runDueMillis(long keepMillis) {
        long timerMillis = Timer.nextMillis(TIMERS, keys);
        long endedMillis = Timer.nextMillis(ENDED, keys);
        if (endedMillis == Long.MAX_VALUE) {
            return timerMillis;
        }
        return surplus() > 0 ? 0 : Math.min(timerMillis, endedMillis + keepMillis);
    }

    /// Returns how many transactions that are over are deleted before their time: see
    /// [TransactionsModule#OVER_MAX] and [TransactionsModule#LOCKS_MAX].
    int surplus() {
        boolean hasTooManyLocks = LOCKS.all().count(keys) > TransactionsModule.LOCKS_MAX;
        return ENDED.all().count(keys) - (hasTooManyLocks ? 0 : TransactionsModule.OVER_MAX);
    }

    /// Costs little.
    public Totals totals() {
        return new Totals(
                BY_STATE.where(TransactionState.ACTIVE).count(keys),
                BY_STATE.where(TransactionState.COMMITTING).count(keys),
                BY_STATE.where(TransactionState.ROLLING_BACK).count(keys),
                ENDED.all().count(keys),
                STUCK_CALLS.all().count(keys));
    }

    /// Returns the transaction that has a row lock now; null if it is free.
    public @Nullable Transaction lockOwner(String lock) {
        String id = LOCKS.get(keys, lock);
        var owner = id == null ? null : find(id);
        // Locks are free from the decision to commit on, or when a rollback is complete. So a decision
        // costs the same, however many locks there are.
        return owner != null
                        && (owner.state() == TransactionState.ACTIVE || owner.state() == TransactionState.ROLLING_BACK)
                ? owner
                : null;
    }

    /// Returns the keys that [#due] and [#nextCallMillis] depend on.
    public static KeyRange changesOfCalls() {
        return CALLS.all().range();
    }

    /// Returns the keys that [#runDueMillis] depends on. Row locks are left out: the next transaction
    /// that ends is soon enough for them.
    public static List<KeyRange> changesOfRunDue() {
        return List.of(TIMERS.all().range(), ENDED.all().range());
    }

    /// Returns the key that changes with the state of a transaction, and with each outcome of a call.
    public static KeyRange changesOf(String transaction) {
        return TRANSACTIONS.where(transaction).range();
    }
}
