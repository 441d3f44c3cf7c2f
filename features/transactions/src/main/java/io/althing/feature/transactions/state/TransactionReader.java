package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the transaction log at one state: `store().keys(TransactionsModule.NUMBER)`. Checks no
/// permissions.
///
/// Throws [io.althing.store.module.VersionCompactedException] if the state is outdated: read a
/// later one.
public final class TransactionReader {
    private static final int ALL = Integer.MAX_VALUE;

    private final KeyspaceView keys;

    public TransactionReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Counts for metrics: by state, and branches that are stuck.
    public record Totals(int active, int committing, int rollingBack, int over, int stuckBranches) {}

    /// The revision of the state that this reads.
    public long revision() {
        return keys.revision();
    }

    /// The key that a caller must be allowed to read or write.
    public static Bytes permissionKey(String application, String transaction) {
        return Bytes.utf8("transaction/" + application + "/" + transaction);
    }

    /// The key that a caller must be allowed to write to receive the calls for these connected programs,
    /// and to read to have them called.
    public static Bytes workerKey(String name) {
        return Bytes.utf8("transaction-worker/" + name);
    }

    public @Nullable Transaction find(String transaction) {
        var entry = entry(transaction);
        return entry == null ? null : entry.transaction();
    }

    @Nullable
    TransactionEntry entry(String transaction) {
        // Other texts could be the beginning of another kind of key.
        var pair = Names.isName(transaction) ? keys.get(TransactionKeys.transaction(transaction)) : null;
        return pair == null ? null : RecordCodec.transaction(transaction, pair);
    }

    boolean hasBranch(TransactionEntry transaction, int number) {
        return keys.get(TransactionKeys.part(transaction.id(), TransactionKeys.BRANCH, number)) != null;
    }

    BranchEntry branch(TransactionEntry transaction, int number) {
        return RecordCodec.branch(transaction, part(transaction.id(), TransactionKeys.BRANCH, number));
    }

    @Nullable
    BranchEntry branch(TransactionEntry transaction, String name) {
        var pair = keys.get(TransactionKeys.branchName(transaction.id(), name));
        return pair == null ? null : branch(transaction, TransactionKeys.number(pair.value()));
    }

    BranchSpec spec(TransactionEntry transaction, int number) {
        return RecordCodec.spec(part(transaction.id(), TransactionKeys.SPEC, number));
    }

    private KeyValue part(String id, char part, int number) {
        return Objects.requireNonNull(keys.get(TransactionKeys.part(id, part, number)), "a branch has all its parts");
    }

    private Bytes result(String id, int number) {
        var pair = keys.get(TransactionKeys.part(id, TransactionKeys.RESULT, number));
        return pair == null ? Bytes.EMPTY : pair.value();
    }

    /// In the order of registration.
    public List<Branch> branches(String transaction) {
        var branches = new ArrayList<Branch>();
        forEachBranch(transaction, branches::add);
        return branches;
    }

    /// Like [#branches], but reads one after the other: all inputs and results together can have 128 MiB.
    public void forEachBranch(String transaction, Consumer<Branch> each) {
        var entry = entry(transaction);
        if (entry == null) {
            return;
        }
        for (KeyValue pair : keys.rangeWithoutValues(TransactionKeys.parts(transaction, TransactionKeys.SPEC), ALL)) {
            int number = TransactionKeys.number(pair.key());
            each.accept(branch(entry, spec(entry, number), branch(entry, number)));
        }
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
                result(transaction.id(), branch.number),
                branch.failures,
                branch.dueMillis,
                branch.answer);
    }

    /// Returns at most `limit` transactions, in the order of their ids.
    ///
    /// @param state null for all
    /// @param isStuck whether to return only those with branches that are stuck
    /// @param after the id of the last one of the page before; empty to begin
    public List<Transaction> list(@Nullable TransactionState state, boolean isStuck, String after, int limit) {
        var found = new ArrayList<Transaction>();
        String id = after;
        while (found.size() < limit) {
            id = isStuck || state == null
                    ? nextId(isStuck ? TransactionKeys.STUCK : TransactionKeys.TRANSACTION, id)
                    : nextId(state, id);
            var entry = entry(id);
            if (entry == null) {
                break;
            }
            if (state == null || entry.state == state) {
                found.add(entry.transaction());
            }
        }
        return found;
    }

    /// Returns the next id in keys of a kind; empty if there is none.
    private String nextId(char kind, String after) {
        var all = TransactionKeys.all(kind);
        var from = after.isEmpty()
                ? all.from()
                : TransactionKeys.allOf(kind, after).to();
        var next = first(new KeyRange(Objects.requireNonNull(from), all.to()));
        return next == null ? "" : TransactionKeys.text(next, 1);
    }

    private String nextId(TransactionState state, String after) {
        var all = TransactionKeys.allOf(state);
        var from = after.isEmpty()
                ? all.from()
                : KeyRange.single(TransactionKeys.state(state, after)).to();
        var next = first(new KeyRange(Objects.requireNonNull(from), all.to()));
        return next == null ? "" : TransactionKeys.text(next, 2);
    }

    private @Nullable Bytes first(KeyRange range) {
        var pairs = keys.rangeWithoutValues(range, 1);
        return pairs.isEmpty() ? null : pairs.getFirst().key();
    }

    /// A call that the coordinator makes now.
    ///
    /// @param branch empty for the question to the sender of a message
    public record CallKey(String transaction, String branch) {}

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
            var range = TransactionKeys.callsUntil(participant, nowMillis);
            for (KeyValue pair : keys.rangeWithoutValues(range, limit)) {
                var key = new CallKey(TransactionKeys.idOfCall(pair.key()), TransactionKeys.branchOfCall(pair.key()));
                var call = isLeftOut.test(participant, key) ? null : new DueCallReader(this, key).read();
                if (call != null) {
                    due.add(call);
                }
            }
        }
        return due;
    }

    /// The result of the forward call of a branch, for [DueCallReader].
    Bytes result(TransactionEntry transaction, BranchEntry branch) {
        return result(transaction.id(), branch.number);
    }

    private List<String> participants() {
        var participants = new ArrayList<String>();
        var all = TransactionKeys.all(TransactionKeys.CALL);
        var next = first(all);
        while (next != null) {
            String participant = TransactionKeys.participant(next);
            participants.add(participant);
            next = first(new KeyRange(
                    Objects.requireNonNull(TransactionKeys.allOf(TransactionKeys.CALL, participant)
                            .to()),
                    all.to()));
        }
        return participants;
    }

    /// Returns when a call or deadline is due that is not due at `afterMillis`, in milliseconds since
    /// 1970; `Long.MAX_VALUE` if there is none. Costs little.
    public long nextDueMillis(long afterMillis) {
        var timer = first(TransactionKeys.timedAfter(TransactionKeys.TIMER, afterMillis));
        long next = timer == null ? Long.MAX_VALUE : TransactionKeys.timedMillis(timer);
        for (String participant : participants()) {
            var call = first(TransactionKeys.callsAfter(participant, afterMillis));
            if (call != null) {
                next = Math.min(next, TransactionKeys.callMillis(call));
            }
        }
        return next;
    }

    /// Whether [TransactionOperation.RunDue] has something to do: a deadline has passed, a transaction
    /// is to be continued, or some ended before `deleteBeforeMillis`, or there are more than
    /// [TransactionsModule#OVER_MAX] that are over, or some that are over while there are more than
    /// [TransactionsModule#LOCKS_MAX] row locks.
    public boolean isRunDue(long nowMillis, long deleteBeforeMillis) {
        return first(TransactionKeys.timedUntil(TransactionKeys.TIMER, nowMillis)) != null
                || first(TransactionKeys.timedUntil(TransactionKeys.ENDED, deleteBeforeMillis - 1)) != null
                || keys.count(TransactionKeys.all(TransactionKeys.ENDED)) > TransactionsModule.OVER_MAX
                || hasTooManyLocks() && first(TransactionKeys.all(TransactionKeys.ENDED)) != null;
    }

    boolean hasTooManyLocks() {
        return keys.count(TransactionKeys.all(TransactionKeys.LOCK)) > TransactionsModule.LOCKS_MAX;
    }

    /// Costs little.
    public Totals totals() {
        return new Totals(
                count(TransactionState.ACTIVE),
                count(TransactionState.COMMITTING),
                count(TransactionState.ROLLING_BACK),
                keys.count(TransactionKeys.all(TransactionKeys.ENDED)),
                keys.count(TransactionKeys.all(TransactionKeys.STUCK)));
    }

    private int count(TransactionState state) {
        return keys.count(TransactionKeys.allOf(state));
    }

    /// Returns the transaction that has a row lock now; null if it is free.
    public @Nullable Transaction lockOwner(String lock) {
        var pair = keys.get(TransactionKeys.lock(lock));
        var owner = pair == null ? null : entry(pair.value().toString());
        // Locks are free from the decision to commit on, or when a rollback is complete. So a decision
        // costs the same, however many locks there are.
        return owner != null && (owner.state == TransactionState.ACTIVE || owner.state == TransactionState.ROLLING_BACK)
                ? owner.transaction()
                : null;
    }

    /// The keys that change when something becomes due.
    public static KeyRange changesOfDue() {
        return new KeyRange(
                TransactionKeys.all(TransactionKeys.CALL).from(),
                TransactionKeys.all(TransactionKeys.TIMER).to());
    }

    /// The keys that change with a transaction or one of its branches.
    public static KeyRange changesOf(String transaction) {
        return TransactionKeys.allOf(TransactionKeys.TRANSACTION, transaction);
    }
}
