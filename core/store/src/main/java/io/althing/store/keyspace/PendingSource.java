package io.althing.store.keyspace;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.tree.Tree;
import io.althing.store.watch.KeyChange;
import io.althing.store.watch.RevisionChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The source for reads inside a transaction. It includes the transaction's own changes and those
/// of earlier commands, whether or not they are published.
///
/// @param present returns the revision that a read inside the current command reports
public record PendingSource(PendingKeyspace keyspace, PastVersionReader pastVersionReader, LongSupplier present)
        implements RangeReader.Source {
    @Override
    public long revision() {
        return present.getAsLong();
    }

    @Override
    public WorkBudget budget() {
        return keyspace.budget();
    }

    @Override
    public Tree<KeyEntry> keys() {
        return keyspace.keys();
    }

    @Override
    public @Nullable Tree<KeyEntry> keysAt(KeyRange range, long revision, MemoryBudget memoryBudget) {
        return null;
    }

    /// Published revisions are read from the engine; pending revisions up to the requested one are
    /// merged into them.
    @Override
    public void at(KeyRange range, long revision, RangeReader.Visitor visitor) {
        if (revision <= keyspace.publishedRevision()) {
            keyspace.publishedAt(range, revision, pastVersionReader, visitor);
            return;
        }
        // Only a few changes are pending: the last one of each key counts.
        var pending = new TreeMap<Bytes, KeyChange>();
        for (RevisionChanges each : keyspace.pending()) {
            if (each.revision() <= revision) {
                each.keyChanges().stream()
                        .filter(keyChange -> range.contains(keyChange.pair().key()))
                        .forEach(keyChange -> pending.put(keyChange.pair().key(), keyChange));
            }
        }
        var merge = new Overlay(pending, visitor);
        keyspace.publishedAt(range, keyspace.publishedRevision(), pastVersionReader, merge);
        merge.showBefore(null);
    }

    /// Merges pending changes into published pairs, both in key order.
    private static final class Overlay implements RangeReader.Visitor {
        private final TreeMap<Bytes, KeyChange> pending;
        private final RangeReader.Visitor visitor;
        private boolean goesOn = true;

        Overlay(TreeMap<Bytes, KeyChange> pending, RangeReader.Visitor visitor) {
            this.pending = pending;
            this.visitor = visitor;
        }

        @Override
        public boolean visit(KeyValue bare, int valueBytes) {
            showBefore(bare.key());
            var keyChange = pending.remove(bare.key());
            if (keyChange == null) {
                goesOn = goesOn && visitor.visit(bare, valueBytes);
            } else {
                show(keyChange);
            }
            return goesOn;
        }

        /// Visits the pending changes whose keys sort before `key`, or all remaining ones if `key`
        /// is null.
        void showBefore(@Nullable Bytes key) {
            while (goesOn
                    && !pending.isEmpty()
                    && (key == null || pending.firstKey().compareTo(key) < 0)) {
                show(pending.pollFirstEntry().getValue());
            }
        }

        private void show(KeyChange keyChange) {
            if (goesOn && !keyChange.isDelete()) {
                var pair = keyChange.pair();
                goesOn = visitor.visit(
                        RangeReader.withValue(pair, Bytes.EMPTY), pair.value().length());
            }
        }
    }

    @Override
    public List<KeyValue> withValues(List<KeyValue> bare, MemoryBudget memoryBudget) {
        var pairs = new ArrayList<KeyValue>(bare.size());
        for (KeyValue each : bare) {
            var pair = keyspace.pair(each.key(), each.modRevision());
            budget().load(pair.value().length(), true);
            memoryBudget.reserve(pair.value().length());
            pairs.add(pair);
        }
        return pairs;
    }
}
