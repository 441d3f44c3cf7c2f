package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.CALLS;

import io.althing.feature.transactions.state.TransactionTables.Call;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds pending calls, and assembles a [DueCall] from the rows of its transaction and its branch.
record DueCallReader(TransactionReader reader, CallKey key) {
    /// The maximum number of earlier steps whose results a call receives. A limit is needed because
    /// a saga can have 1,000 steps.
    private static final int RESULTS_MAX = 100;

    private static final int RESULT_BYTES_MAX = 1 << 20;

    /// How many pending calls one read of their index returns.
    private static final int CALLS_PER_READ = 128;

    /// Passes up to `limit` due calls of each participant to a visitor, as long as it returns true.
    ///
    /// @return `nowMillis` if the visitor has stopped the scan. Otherwise the earliest time at
    ///     which a further call becomes due, or `Long.MAX_VALUE`
    static long scanCalls(KeyspaceView keys, long nowMillis, int limit, Predicate<Call> visitor) {
        long nextMillis = Long.MAX_VALUE;
        String participant = "";
        int left = 0;
        for (Slice<Call, ?> rest = CALLS.all(); ; ) {
            List<Call> calls = rest.keys(keys, CALLS_PER_READ);
            for (Call call : calls) {
                if (!call.participant().equals(participant)) {
                    participant = call.participant();
                    left = limit;
                }
                if (call.dueMillis() > nowMillis) {
                    nextMillis = Math.min(nextMillis, call.dueMillis());
                    left = 0;
                } else if (left > 0) {
                    left--;
                    if (!visitor.test(call)) {
                        return nowMillis;
                    }
                }
            }
            if (calls.size() < CALLS_PER_READ) {
                return nextMillis;
            }
            rest = left == 0 ? CALLS.all().after(participant) : CALLS.all().after(calls.getLast());
        }
    }

    /// Returns the call, or null if it must not be made. An example is the forward call of a saga
    /// that is being rolled back, whose branch has not been updated yet.
    @Nullable
    DueCall read(TransactionEntry transaction) {
        if (key.branch().isEmpty()) {
            return check(transaction);
        }
        var branch = reader.branch(transaction, key.branch());
        if (branch == null || branch.isBackward() != (transaction.state == TransactionState.ROLLING_BACK)) {
            return null;
        }
        var spec = reader.spec(transaction, branch);
        var call = branch.isBackward() ? spec.backward() : spec.forward();
        return call == null
                ? null
                : new DueCall(
                        transaction.id(),
                        transaction.stored().kind(),
                        transaction.stored().application(),
                        transaction.team,
                        transaction.stored().beganMillis(),
                        branch.name,
                        branch.isBackward() ? DueCall.Direction.BACKWARD : DueCall.Direction.FORWARD,
                        branch.failures + 1,
                        call,
                        branch.tried,
                        spec.input(),
                        results(transaction, branch));
    }

    /// Adds the other calls of a quick transaction, which have no entry in the index of calls. A
    /// call that is left out gets its entry when the calls before it are reported, or a second later.
    void addOtherCalls(TransactionEntry transaction, BiPredicate<String, CallKey> isLeftOut, List<DueCall> due) {
        for (StoredBranch branch : transaction.firstBranches) {
            var other = new CallKey(transaction.id(), branch.name());
            if (branch.dueMillis() != 0
                    && !branch.name().equals(key.branch())
                    && !isLeftOut.test(branch.forwardTo(), other)
                    && new DueCallReader(reader, other).read(transaction) instanceof DueCall call) {
                due.add(call);
            }
        }
    }

    private static @Nullable DueCall check(TransactionEntry transaction) {
        var stored = transaction.stored();
        var call = stored.check();
        return call == null
                ? null
                : new DueCall(
                        stored.id(),
                        stored.kind(),
                        stored.application(),
                        transaction.team,
                        stored.beganMillis(),
                        "",
                        DueCall.Direction.CHECK,
                        transaction.checks + 1,
                        call,
                        TryState.UNKNOWN,
                        Bytes.EMPTY,
                        Collections.emptySortedMap());
    }

    private SortedMap<String, Bytes> results(TransactionEntry transaction, BranchEntry branch) {
        if (!transaction.isSaga()) {
            return Collections.emptySortedMap();
        }
        var results = new TreeMap<String, Bytes>();
        var seen = new TreeSet<>(branch.before);
        var next = new ArrayDeque<>(branch.before);
        int bytesLeft = RESULT_BYTES_MAX;
        if (branch.isBackward()) {
            bytesLeft -= add(results, transaction, branch, bytesLeft);
        }
        for (int i = 0; i < RESULTS_MAX && !next.isEmpty(); i++) {
            var earlier = reader.branch(transaction, next.removeFirst());
            bytesLeft -= add(results, transaction, earlier, bytesLeft);
            earlier.before.stream().filter(seen::add).forEach(next::addLast);
        }
        return results;
    }

    private int add(SortedMap<String, Bytes> results, TransactionEntry transaction, BranchEntry branch, int bytesLeft) {
        var result = reader.result(transaction, branch.number);
        if (result.isEmpty() || result.length() > bytesLeft) {
            return 0;
        }
        results.put(branch.name, result);
        return result.length();
    }
}
