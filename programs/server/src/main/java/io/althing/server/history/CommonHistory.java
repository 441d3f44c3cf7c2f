package io.althing.server.history;

import io.althing.store.StoreView;
import io.althing.store.data.KeyValue;
import io.althing.store.query.ChangeScan;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

/// Finds the revision after which two stores have different histories. It reads their stored
/// versions and not their logs, so it also works for snapshots and for restored clusters.
///
/// Compactions hide a part of each history, so the result is a range.
///
/// @param lastCommon the last revision that both stores provably share; 0 if there is none
/// @param firstDifferent the first revision at which they provably differ, or [Long#MAX_VALUE]
record CommonHistory(long lastCommon, long firstDifferent) {
    private static final Comparator<ChangeScan.Change> STORED_ORDER =
            Comparator.comparingLong(ChangeScan.Change::revision).thenComparing(ChangeScan.Change::key);

    static CommonHistory of(StoreView one, StoreView other, List<Integer> keyspaces) {
        long[] different = {Long.MAX_VALUE};
        for (int keyspace : keyspaces) {
            merge(one, other, keyspace, _ -> {}, revision -> different[0] = Math.min(different[0], revision));
        }
        // An equal version after a difference is a coincidence, as when a client repeats its write at the other side.
        long[] common = {0};
        LongConsumer noteCommon = revision -> common[0] = Math.max(common[0], revision < different[0] ? revision : 0);
        for (int keyspace : keyspaces) {
            merge(one, other, keyspace, noteCommon, _ -> {});
        }
        return new CommonHistory(common[0], different[0]);
    }

    /// Returns the revision after which a store has all changes of a keyspace.
    static long completeAfter(StoreView store, int keyspace) {
        try (ChangeScan scan = store.scanChanges(keyspace)) {
            // A snapshot omits a feature without rows, and with it the note that its history is gone.
            return scan.next() == null ? store.revision() : store.compactedRevision(keyspace);
        }
    }

    /// Reports the revision of each version that both stores have, and of each version that one of
    /// them provably has never had.
    private static void merge(StoreView one, StoreView other, int keyspace, LongConsumer equal, LongConsumer differs) {
        long oneCompleteAfter = completeAfter(one, keyspace);
        long otherCompleteAfter = completeAfter(other, keyspace);
        try (ChangeScan left = one.scanChanges(keyspace);
                ChangeScan right = other.scanChanges(keyspace)) {
            ChangeScan.Change ofOne = left.next();
            ChangeScan.Change ofOther = right.next();
            while (ofOne != null || ofOther != null) {
                if (ofOne != null && ofOther != null && STORED_ORDER.compare(ofOne, ofOther) == 0) {
                    boolean isEqual = ofOne.isDelete() == ofOther.isDelete()
                            && (ofOne.isDelete() || Objects.equals(version(left, ofOne), version(right, ofOther)));
                    (isEqual ? equal : differs).accept(ofOne.revision());
                    ofOne = left.next();
                    ofOther = right.next();
                } else if (ofOne != null && (ofOther == null || STORED_ORDER.compare(ofOne, ofOther) > 0)) {
                    if (ofOne.revision() > otherCompleteAfter) {
                        differs.accept(ofOne.revision());
                    }
                    ofOne = left.next();
                } else if (ofOther != null) {
                    if (ofOther.revision() > oneCompleteAfter) {
                        differs.accept(ofOther.revision());
                    }
                    ofOther = right.next();
                }
            }
        }
    }

    private static KeyValue version(ChangeScan scan, ChangeScan.Change change) {
        return Objects.requireNonNull(scan.version(change.key(), change.revision()));
    }
}
