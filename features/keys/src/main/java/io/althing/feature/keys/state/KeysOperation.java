package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.util.List;

/// The operations of transactions over keys. keys.proto and shards.proto describe them.
/// A `user` is the caller, or [KeyOutcomes#ANYONE] if there is none.

public sealed interface KeysOperation {
    record TakeLock(TxId transaction, KeyName name, String user, String label) implements KeysOperation, Validated {
        private static final int LABEL_MAX = 100;

        @Override
        public void validate() {
            KeysLimits.checkKey(name.key());
            if (label.length() > LABEL_MAX) {
                throw new IllegalArgumentException(
                        "the label of a transaction has at most " + LABEL_MAX + " characters");
            }
        }
    }

    /// The first command of a batch whose other commands write the ordinary keys.
    record CommitOrdinary(
            TxId transaction, String user, long snapshot, ReadSet reads, List<Bytes> puts, List<Bytes> deletes)
            implements KeysOperation {}

    record RollBack(TxId transaction, String user) implements KeysOperation {}

    record NextTimestamp() implements KeysOperation {}

    /// Precedes a read, so that later commits in one step get a greater timestamp.
    record Observe(long timestamp) implements KeysOperation {}

    record CommitInOneStep(TxId transaction, String user, long snapshot, ReadSet reads, List<ShardWrite> writes)
            implements KeysOperation {}

    record Prewrite(TxId transaction, long snapshot, String primaryCluster, List<ShardWrite> writes)
            implements KeysOperation {}

    record ValidateReads(TxId transaction, long snapshot, long timestamp, ReadSet reads) implements KeysOperation {}

    record CommitPrimary(TxId transaction, long timestamp) implements KeysOperation {}

    /// @param timestamp 0 rolls back
    record FinishSecondaries(TxId transaction, long timestamp) implements KeysOperation {}

    record ForgetDecision(TxId transaction) implements KeysOperation {}

    /// Changes the map or moves a range. Only root may send these.
    record Administer(MapChange change) implements KeysOperation {}

    record CountConflicts(List<Conflicts> counts) implements KeysOperation {}

    record Conflicts(KeyName name, long count) {}

    /// Ends transactions after their deadline, and deletes old outcomes and versions.
    record CleanUp() implements KeysOperation {}
}
