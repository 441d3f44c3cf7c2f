package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Assembles a [DueCall] from the rows of its transaction and its branch.
record DueCallReader(TransactionReader reader, CallKey key) {
    /// The maximum number of earlier steps whose results a call receives. A limit is needed because
    /// a saga can have 1,000 steps.
    private static final int RESULTS_MAX = 100;

    private static final int RESULT_BYTES_MAX = 1 << 20;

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
