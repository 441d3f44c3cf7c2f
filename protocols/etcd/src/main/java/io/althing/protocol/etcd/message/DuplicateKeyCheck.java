package io.althing.protocol.etcd.message;

import io.althing.store.command.Command;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Rejects a transaction if one of its branches would change a key twice: by two puts, or by a put
/// and a delete in either order.
///
/// Both branches of a nested transaction count as changes of the enclosing branch. These two
/// branches may change the same key, because only one of them runs.
///
/// etcd misses one case: a put in a nested transaction, followed by a delete in a later sibling
/// transaction. Althing rejects that case too.
public final class DuplicateKeyCheck {
    private DuplicateKeyCheck() {}

    public static void check(Command.Transaction transaction) {
        changes(transaction.success());
        changes(transaction.failure());
    }

    private static Changes changes(List<KeyOperation> operations) {
        Changes all = new Changes();
        for (KeyOperation operation : operations) {
            switch (operation) {
                case Command.Put put -> all.add(Changes.put(put.key()));
                case Command.DeleteRange delete -> all.add(Changes.delete(delete.range()));
                case Command.Transaction nested -> {
                    Changes either = changes(nested.success());
                    either.addUnchecked(changes(nested.failure()));
                    all.add(either);
                }
                case RangeQuery query -> {}
            }
        }
        return all;
    }

    /// The keys that a branch puts, and the key ranges that it deletes. Overlapping and adjacent
    /// ranges are merged.
    private static final class Changes {
        private final TreeSet<Bytes> puts = new TreeSet<>();
        private final TreeMap<Bytes, KeyRange> deletes = new TreeMap<>();

        static Changes put(Bytes key) {
            Changes one = new Changes();
            one.puts.add(key);
            return one;
        }

        static Changes delete(KeyRange range) {
            Changes one = new Changes();
            one.addDelete(range);
            return one;
        }

        /// Adds the changes of another operation, and throws if they conflict with the earlier
        /// changes.
        void add(Changes other) {
            for (Bytes key : other.puts) {
                if (puts.contains(key) || deletes(key)) {
                    throw EtcdErrors.duplicateKey();
                }
            }
            for (KeyRange range : other.deletes.values()) {
                Bytes first = puts.ceiling(range.from());
                if (first != null && range.contains(first)) {
                    throw EtcdErrors.duplicateKey();
                }
            }
            addUnchecked(other);
        }

        void addUnchecked(Changes other) {
            puts.addAll(other.puts);
            for (KeyRange range : other.deletes.values()) {
                addDelete(range);
            }
        }

        private boolean deletes(Bytes key) {
            Map.Entry<Bytes, KeyRange> before = deletes.floorEntry(key);
            return before != null && before.getValue().contains(key);
        }

        private void addDelete(KeyRange range) {
            if (range.isEmpty()) {
                return;
            }
            KeyRange merged = range;
            Map.Entry<Bytes, KeyRange> before = deletes.floorEntry(range.from());
            if (before != null && reaches(before.getValue(), range.from())) {
                merged = union(before.getValue(), range);
            }
            Map.Entry<Bytes, KeyRange> after = deletes.ceilingEntry(merged.from());
            while (after != null && reaches(merged, after.getKey())) {
                merged = union(merged, after.getValue());
                deletes.remove(after.getKey());
                after = deletes.ceilingEntry(merged.from());
            }
            deletes.put(merged.from(), merged);
        }

        private static boolean reaches(KeyRange range, Bytes key) {
            return range.to() == null || range.to().compareTo(key) >= 0;
        }

        /// Merges two ranges that overlap or are adjacent.
        ///
        /// @param first a range that does not start after `other`
        private static KeyRange union(KeyRange first, KeyRange other) {
            Bytes to = first.to();
            return to == null || reaches(other, to)
                    ? new KeyRange(first.from(), to == null ? null : other.to())
                    : first;
        }
    }
}
