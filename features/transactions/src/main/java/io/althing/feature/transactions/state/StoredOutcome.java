package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Digests;
import java.nio.ByteBuffer;

/// What stays of a finished transaction from the deletion of its details until its retention ends.
///
/// @param revision the revision at which the transaction began
/// @param fingerprint the result of [#fingerprintOf] for the request that began it
record StoredOutcome(
        TransactionKind kind,
        TransactionState state,
        String application,
        String user,
        long beganMillis,
        long endedMillis,
        long revision,
        long fingerprint) {
    private static final String REASON = "only the outcome is still stored, and no branches";
    private static final RetryPolicy NO_CALLS = new RetryPolicy(1, 1, 1, 0);

    private static final ValueCodec<TransactionOperation.Begin> BEGIN =
            new ValueCodec<>(TransactionOperation.Begin.class);

    static StoredOutcome of(TransactionEntry finished, long revision, long fingerprint) {
        var begun = finished.stored();
        return new StoredOutcome(
                begun.kind(),
                finished.state,
                begun.application(),
                begun.user(),
                begun.beganMillis(),
                finished.endedMillis,
                revision,
                fingerprint);
    }

    /// Returns a hash of all fields of a request. It is stored, so unlike `Fingerprints.of` it must
    /// leave the lowest bit unchanged.
    static long fingerprintOf(TransactionOperation.Begin begin) {
        byte[] hash = Digests.sha256().digest(BEGIN.encode(begin).bytes().array());
        return ByteBuffer.wrap(hash).getLong();
    }

    /// Returns this as a finished transaction without branches.
    Transaction toTransaction(String id) {
        return new Transaction(
                id, kind, state, application, user, beganMillis, 0, NO_CALLS, null, 0, 0, 0, endedMillis, REASON);
    }
}
