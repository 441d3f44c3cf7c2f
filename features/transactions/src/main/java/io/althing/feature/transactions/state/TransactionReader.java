package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BRANCHES;
import static io.althing.feature.transactions.state.TransactionTables.BY_STATE;
import static io.althing.feature.transactions.state.TransactionTables.CALLS;
import static io.althing.feature.transactions.state.TransactionTables.DEADLINES;
import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.LOCKS;
import static io.althing.feature.transactions.state.TransactionTables.NUMBERS;
import static io.althing.feature.transactions.state.TransactionTables.OUTCOMES;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_ENDED;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_OPEN;
import static io.althing.feature.transactions.state.TransactionTables.RESULTS;
import static io.althing.feature.transactions.state.TransactionTables.SPECS;
import static io.althing.feature.transactions.state.TransactionTables.STUCK_CALLS;
import static io.althing.feature.transactions.state.TransactionTables.TIMERS;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Row;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the transaction log from one view of the state. It checks no permissions. Not
/// thread-safe.
public final class TransactionReader {
    /// How many finished transactions too many there must be before they are deleted. Deleting each
    /// one at once would take a request of its own.
    static final int SURPLUS_MIN = 64;

    /// How long expired outcomes may stay, so that one request deletes many of them.
    static final long OUTCOMES_DELAY_MILLIS = 1_000;

    /// How many unfinished quick transactions [#totals] reads. Any further ones count as active.
    private static final int QUICK_EXAMINED_MAX = 1_000;

    private final KeyspaceView keys;

    /// The transaction that was read last. Most callers need the same one several times.
    private @Nullable Row<String, StoredTransaction> last;

    /// The same for [QuickTransactions]. A caller that changes it must call [#forget] afterwards.
    private @Nullable TransactionEntry lastQuick;

    public TransactionReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The numbers of transactions in each state, and of stuck branches, for metrics.
    public record Totals(int active, int committing, int rollingBack, int over, int stuckBranches) {}

    /// Returns the revision of the state that this reads.
    public long revision() {
        return keys.revision();
    }

    /// Returns the permission key of a transaction. Reading or changing the transaction requires
    /// read or write permission for this key.
    public static Bytes permissionKey(String application, String transaction) {
        return Bytes.utf8("transaction/" + application + "/" + transaction);
    }

    /// Returns the permission key of a worker name. Receiving calls as that worker requires write
    /// permission, and using the worker as the target of a call requires read permission.
    public static Bytes workerKey(String name) {
        return Bytes.utf8("transaction-worker/" + name);
    }

    /// Returns the permission keys that are needed to take or query row locks, one key for each
    /// resource.
    public List<Bytes> resourceKeys(List<String> locks) {
        return locks.stream()
                .map(BranchSpec::resourceOf)
                .distinct()
                .map(TransactionReader::permissionOfResource)
                .toList();
    }

    /// Returns the permission key of a resource, such as a database.
    public static Bytes permissionOfResource(String resource) {
        return Bytes.utf8("transaction-resource/" + resource);
    }

    private @Nullable Row<String, StoredTransaction> row(String transaction) {
        if (last == null || !last.value().transaction().id().equals(transaction)) {
            last = TRANSACTIONS.row(keys, transaction);
        }
        return last;
    }

    /// Must be called after the row of a transaction has changed in the view that this reads.
    void forget() {
        last = null;
        lastQuick = null;
    }

    /// Returns a quick transaction, or null if there is none.
    private @Nullable TransactionEntry quick(String transaction) {
        if (lastQuick == null || !lastQuick.id().equals(transaction)) {
            lastQuick = QuickTransactions.find(keys, transaction);
        }
        return lastQuick;
    }

    /// Returns the key of the row that now holds a transaction, or of the ordinary row if it has none.
    private Bytes keyOfRow(String transaction) {
        if (QuickTransactions.keyOf(keys, transaction) instanceof TransactionTables.ByAge key) {
            if (QUICK_OPEN.contains(keys, key)) {
                return QUICK_OPEN.bytesOf(key);
            }
            if (QUICK_ENDED.contains(keys, key)) {
                return QUICK_ENDED.bytesOf(key);
            }
        }
        return TRANSACTIONS.bytesOf(transaction);
    }

    /// Returns whether the row of a transaction was created at a revision.
    boolean isCreatedAt(String transaction, long revision) {
        Row<?, ?> row = TRANSACTIONS.row(keys, transaction);
        if (row == null && QuickTransactions.keyOf(keys, transaction) instanceof TransactionTables.ByAge key) {
            row = QUICK_OPEN.contains(keys, key) ? QUICK_OPEN.row(keys, key) : QUICK_ENDED.row(keys, key);
        }
        return row != null && row.createRevision() == revision;
    }

    /// Returns a transaction, or null if it was not begun or its retention has ended. If its details
    /// are deleted, it has no branches.
    public @Nullable Transaction find(String transaction) {
        if (quick(transaction) instanceof TransactionEntry quick) {
            return quick.stored();
        }
        var row = row(transaction);
        if (row != null) {
            return row.value().transaction();
        }
        return storedOutcome(transaction) instanceof StoredOutcome outcome ? outcome.toTransaction(transaction) : null;
    }

    @Nullable
    TransactionEntry entry(String transaction) {
        if (quick(transaction) instanceof TransactionEntry quick) {
            return quick;
        }
        var row = row(transaction);
        if (row != null) {
            return new TransactionEntry(row);
        }
        return storedOutcome(transaction) instanceof StoredOutcome outcome
                ? new TransactionEntry(transaction, outcome)
                : null;
    }

    @Nullable
    StoredOutcome storedOutcome(String transaction) {
        return keepsOutcomes() ? OUTCOMES.table().get(keys, transaction) : null;
    }

    /// Returns whether the feature level allows [TransactionTables#OUTCOMES].
    boolean keepsOutcomes() {
        return keys.featureLevel() >= FeatureLevel.SECOND;
    }

    boolean hasBranch(TransactionEntry transaction, int number) {
        return number <= StoredTransaction.BRANCHES_MAX
                ? number <= transaction.firstBranches.size()
                : BRANCHES.contains(keys, transaction.branchId(number));
    }

    BranchEntry branch(TransactionEntry transaction, int number) {
        return new BranchEntry(
                number,
                number <= StoredTransaction.BRANCHES_MAX
                        ? transaction.firstBranches.get(number - 1)
                        : Objects.requireNonNull(BRANCHES.get(keys, transaction.branchId(number))));
    }

    @Nullable
    BranchEntry branch(TransactionEntry transaction, String name) {
        for (int i = 0; i < transaction.firstBranches.size(); i++) {
            if (transaction.firstBranches.get(i).name().equals(name)) {
                return branch(transaction, i + 1);
            }
        }
        Integer number = transaction.branches > StoredTransaction.BRANCHES_MAX
                ? NUMBERS.get(keys, new CallKey(transaction.id(), name))
                : null;
        return number == null ? null : branch(transaction, number);
    }

    /// Returns the branches that are not deleted yet, as a lazy stream.
    Stream<BranchEntry> branches(TransactionEntry transaction) {
        var first = IntStream.rangeClosed(1, transaction.firstBranches.size())
                .mapToObj(number -> branch(transaction, number));
        return transaction.branches <= StoredTransaction.BRANCHES_MAX
                ? first
                : Stream.concat(
                        first,
                        BRANCHES.where(transaction.id())
                                .scan(keys)
                                .map(row -> new BranchEntry(row.key().number(), row.value())));
    }

    BranchSpec spec(TransactionEntry transaction, BranchEntry branch) {
        return Objects.requireNonNull(specUnlessDeleted(transaction, branch));
    }

    private @Nullable BranchSpec specUnlessDeleted(TransactionEntry transaction, BranchEntry branch) {
        return branch.spec != null ? branch.spec : SPECS.get(keys, transaction.branchId(branch.number));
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

    /// Passes the branches to a callback one at a time. Unlike [#branches], this does not hold all
    /// inputs and results in memory, which together can have 128 MiB.
    public void forEachBranch(String transaction, Consumer<Branch> each) {
        var entry = entry(transaction);
        if (entry != null) {
            branches(entry).forEach(branch -> {
                if (specUnlessDeleted(entry, branch) instanceof BranchSpec spec) {
                    each.accept(branch(entry, spec, branch));
                }
            });
        }
    }

    /// Returns one branch; null if there is none with this name.
    public @Nullable Branch branch(String transaction, String name) {
        return entry(transaction) instanceof TransactionEntry entry
                        && branch(entry, name) instanceof BranchEntry branch
                        && specUnlessDeleted(entry, branch) instanceof BranchSpec spec
                ? branch(entry, spec, branch)
                : null;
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
                transaction.isSaga() ? result(transaction, branch.number) : Bytes.EMPTY,
                branch.failures,
                keys.time().dateOf(branch.dueMillis),
                branch.answer,
                branch.times);
    }

    /// Returns the definitions of the branches, in the order of registration. The stream is lazy,
    /// and reads only the rows that are consumed.
    public Stream<BranchSpec> specs(String transaction) {
        return entry(transaction) instanceof TransactionEntry entry ? specs(entry) : Stream.empty();
    }

    /// Works like [#specs], but returns only the branches whose forward call has not succeeded yet.
    public Stream<BranchSpec> pendingSpecs(String transaction) {
        return entry(transaction) instanceof TransactionEntry entry
                ? branches(entry)
                        .filter(branch -> branch.state == BranchState.PENDING)
                        .map(branch -> specUnlessDeleted(entry, branch))
                        .filter(Objects::nonNull)
                : Stream.empty();
    }

    Stream<BranchSpec> specs(TransactionEntry transaction) {
        return branches(transaction)
                .map(branch -> specUnlessDeleted(transaction, branch))
                .filter(Objects::nonNull);
    }

    /// Returns the highest count of consecutive failed calls among the branches of a transaction.
    /// This is cheap, because it reads no large inputs and no row locks.
    public int mostFailures(String transaction) {
        return entry(transaction) instanceof TransactionEntry entry
                ? branches(entry).mapToInt(branch -> branch.failures).max().orElse(0)
                : 0;
    }

    /// One page of a list of transactions.
    ///
    /// @param token the token for the next page; empty after the last page
    public record Listed(List<Transaction> transactions, String token) {}

    /// Returns the transaction ids that start with a prefix, in order.
    public Stream<String> ids(String prefix) {
        return new TransactionLists(keys, this).ids(prefix);
    }

    /// Returns the account to which a transaction is charged.
    public long accountOf(String id) {
        return keys.accountOf(keyOfRow(id));
    }

    /// Returns a page of at most `limit` transactions that the caller may read, sorted by id.
    ///
    /// @param state the state to select; null for all states
    /// @param isStuck whether to return only transactions with stuck branches
    /// @param token the token of the previous page; empty for the first page
    public Listed list(
            @Nullable TransactionState state,
            boolean isStuck,
            String token,
            int limit,
            Predicate<Transaction> mayRead) {
        return new TransactionLists(keys, this).byId(state, isStuck, token, limit, mayRead);
    }

    /// Returns a page of the transactions that the caller may read, with the one that began last
    /// first.
    ///
    /// @param state the state of the transactions; null for all states
    public Listed newestFirst(
            @Nullable TransactionState state, String token, int limit, Predicate<Transaction> mayRead) {
        return new TransactionLists(keys, this).newestFirst(state, token, limit, mayRead);
    }

    /// Returns a page of the transactions that ended at or after the given time and that the caller
    /// may read, sorted by their end time. [QuickTransactions] are sorted by their beginning instead.
    public Listed endedSince(long millis, String token, int limit, Predicate<Transaction> mayRead) {
        return new TransactionLists(keys, this).endedSince(millis, token, limit, mayRead);
    }

    /// The result of [#due].
    ///
    /// @param nextMillis when a further call becomes due; `Long.MAX_VALUE` for never
    public record Due(List<DueCall> calls, long nextMillis) {}

    /// Returns the calls that are due and not skipped, oldest first for each participant. A call
    /// stays due until its outcome is reported. Each [BranchCall#queue] is scanned
    /// separately, so a participant that does not respond never hides the calls of others, however
    /// many of its own calls are due.
    ///
    /// The caller must not make a call for a branch while another call for that branch is in
    /// flight. After a rollback, the backward call must not overtake the forward call.
    ///
    /// @param limit the maximum number of calls to examine for each participant, including skipped
    ///     calls
    /// @param isLeftOut receives the participant and the key of a call, and returns true to skip
    ///     the call. Skipped calls are not read in full
    public Due due(long nowMillis, int limit, BiPredicate<String, CallKey> isLeftOut) {
        var chosen = new ArrayList<CallKey>();
        long nextMillis = DueCallReader.scanCalls(keys, nowMillis, limit, call -> {
            if (!isLeftOut.test(call.participant(), call.key())) {
                chosen.add(call.key());
            }
            return true;
        });
        var transactions = new TreeMap<String, TransactionEntry>();
        var due = new ArrayList<DueCall>();
        for (CallKey key : chosen) {
            var transaction = transactions.computeIfAbsent(key.transaction(), id -> Objects.requireNonNull(entry(id)));
            if (new DueCallReader(this, key).read(transaction) instanceof DueCall call) {
                due.add(call);
                if (transaction.quick != null) {
                    new DueCallReader(this, key).addOtherCalls(transaction, isLeftOut, due);
                }
            }
        }
        return new Due(due, nextMillis);
    }

    /// Returns when [#due] next has a call with these arguments, in milliseconds since 1970, or
    /// `Long.MAX_VALUE` if it has none. This is cheap, because it reads only an index.
    public long nextCallMillis(long nowMillis, int limit, BiPredicate<String, CallKey> isLeftOut) {
        return DueCallReader.scanCalls(keys, nowMillis, limit, call -> isLeftOut.test(call.participant(), call.key()));
    }

    /// Returns the next time at which [TransactionOperation.RunDue] has work, in milliseconds since
    /// 1970, or `Long.MAX_VALUE` if there is none. The work is a deadline that passes, or a
    /// transaction to continue or to delete.
    public long runDueMillis(long keepMillis) {
        long timerMillis = Math.min(Timer.nextMillis(DEADLINES, keys), Timer.nextMillis(TIMERS, keys));
        long dueMillis = Math.min(timerMillis, OUTCOMES.expiryMillis(keys, keepMillis + OUTCOMES_DELAY_MILLIS));
        long workKeptMillis = keepMillis + TransactionsModule.WORK_KEPT_MILLIS + OUTCOMES_DELAY_MILLIS;
        dueMillis = Math.min(dueMillis, TransactionTables.WORK.expiryMillis(keys, workKeptMillis));
        dueMillis = Math.min(dueMillis, QuickTransactions.dueMillis(keys, keepMillis));
        long endedMillis = Timer.nextMillis(ENDED, keys);
        if (endedMillis == Long.MAX_VALUE) {
            return dueMillis;
        }
        var locks = SurplusLocks.of(keys);
        return surplus(TransactionsModule.OVER_MAX, locks) > 0
                        || !locks.ofLargeTeams().isEmpty()
                ? 0
                : Math.min(dueMillis, keys.time().endOf(endedMillis, keepMillis));
    }

    /// Returns how many finished transactions must lose their details before their retention ends.
    /// See [TransactionsModule#OVER_MAX] and [TransactionsModule#LOCKS_MAX].
    int surplus(int overMax, SurplusLocks locks) {
        int ended = ENDED.all().count(keys);
        int surplus = ended - overMax;
        return locks.dropsOldest() ? ended : surplus < Math.min(SURPLUS_MIN, overMax) ? 0 : surplus;
    }

    /// Returns the counts for metrics. This is cheap.
    public Totals totals() {
        int active = DEADLINES.all().count(keys);
        int quickCommitting = (int) QUICK_OPEN.all().values(keys, QUICK_EXAMINED_MAX).stream()
                .filter(row -> row.transaction().state() == TransactionState.COMMITTING)
                .count();
        return new Totals(
                active + QUICK_OPEN.all().count(keys) - quickCommitting,
                BY_STATE.where(TransactionState.ACTIVE).count(keys) - active + quickCommitting,
                BY_STATE.where(TransactionState.ROLLING_BACK).count(keys),
                ENDED.all().count(keys)
                        + OUTCOMES.table().all().count(keys)
                        + QUICK_ENDED.all().count(keys),
                STUCK_CALLS.all().count(keys));
    }

    /// Returns the transaction that holds a row lock now, or null if the lock is free.
    public @Nullable Transaction lockOwner(String lock) {
        String id = LOCKS.get(keys, lock);
        var owner = id == null ? null : find(id);
        // A lock is free as soon as its transaction decides to commit or completes its rollback. No lock row has to
        // be deleted for that, so a decision costs the same however many locks there are.
        return owner != null
                        && (owner.state() == TransactionState.ACTIVE || owner.state() == TransactionState.ROLLING_BACK)
                ? owner
                : null;
    }

    /// Returns the keys that [#due] and [#nextCallMillis] depend on.
    public static KeyRange changesOfCalls() {
        return CALLS.all().range();
    }

    /// Returns the keys to watch for changes of [#runDueMillis].
    public static KeyRange changesOfRunDue() {
        return new KeyRange(
                DEADLINES.all().range().from(), QUICK_ENDED.all().range().to());
    }

    /// Returns the key that changes with the state of a transaction, and with each outcome of a
    /// call. A change can move the transaction to another key, so call this again after each change.
    public KeyRange changesOf(String transaction) {
        return KeyRange.single(keyOfRow(transaction));
    }
}
