package io.althing.feature.keys.state;

import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.util.List;

/// An operation of the state machine for transactions over keys. The matching API methods in
/// keys.proto and shards.proto describe the operations.
///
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

    /// Checks and records the commit of a transaction over ordinary keys. It is the first command
    /// of a batch, whose other commands write the keys.
    ///
    /// @param digest a hash of the whole request, by which a repetition is recognised; 0 for none
    record CommitOrdinary(
            TxId transaction,
            String user,
            long snapshot,
            ReadSet reads,
            List<Bytes> puts,
            List<Bytes> deletes,
            @Since(2) long digest)
            implements KeysOperation {}

    record RollBack(TxId transaction, String user) implements KeysOperation {}

    record NextTimestamp() implements KeysOperation {}

    /// Raises this cluster's logical clock to the timestamp of a snapshot before that snapshot is
    /// read. Later commits within this cluster then get a greater timestamp, and so cannot change
    /// the snapshot.
    record Observe(long timestamp) implements KeysOperation {}

    record CommitInOneStep(TxId transaction, String user, long snapshot, ReadSet reads, List<ShardWrite> writes)
            implements KeysOperation {}

    record Prewrite(TxId transaction, long snapshot, String primaryCluster, List<ShardWrite> writes)
            implements KeysOperation {}

    record ValidateReads(TxId transaction, long snapshot, long timestamp, ReadSet reads) implements KeysOperation {}

    record CommitPrimary(TxId transaction, long timestamp) implements KeysOperation {}

    /// Commits or rolls back a transaction's prewrite locks in a cluster other than its primary
    /// cluster.
    ///
    /// @param timestamp the commit timestamp; 0 to roll back
    record FinishSecondaries(TxId transaction, long timestamp) implements KeysOperation {}

    record ForgetDecision(TxId transaction) implements KeysOperation {}

    /// Changes the map of sharded keys, or executes a step of moving a range. Only root may send
    /// this operation.
    record Administer(MapChange change) implements KeysOperation {}

    record CountConflicts(List<Conflicts> counts) implements KeysOperation {}

    record Conflicts(KeyName name, long count) {}

    /// Ends transactions after their deadline, and deletes old outcomes and versions.
    record CleanUp() implements KeysOperation {}
}
