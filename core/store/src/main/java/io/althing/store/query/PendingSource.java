package io.althing.store.query;

import io.althing.store.command.Command;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.engine.Engine;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Supplies the keys and values for the range reads inside a transaction. They include the
/// transaction's own changes and those of earlier commands, even if other readers cannot see these
/// yet.
public final class PendingSource implements RangeReader.Source {
    private final PendingKeyspace keyspace;
    private final Engine engine;
    private final DeferredRows deferredRows;
    private final LongSupplier present;
    private final LongSupplier compacted;

    /// The keys before the current command, if it reads at a revision; otherwise null.
    private @Nullable Tree<KeyEntry> keysBefore;

    private @Nullable HistoryRows history;

    /// Creates the source for the keyspace of clients.
    ///
    /// @param present returns the revision that a read inside the current command reports
    /// @param compacted returns the compacted revision, including unpublished compactions
    public PendingSource(
            PendingKeyspace keyspace,
            Engine engine,
            DeferredRows deferredRows,
            LongSupplier present,
            LongSupplier compacted) {
        this.keyspace = keyspace;
        this.engine = engine;
        this.deferredRows = deferredRows;
        this.present = present;
        this.compacted = compacted;
    }

    /// Must be called before a command changes anything.
    public void beginCommand(Command command) {
        // Keeping a version of the index makes the next changes copy their pages, so only few commands do it.
        keysBefore = readsAtRevision(command) ? keyspace.frozenKeys() : null;
    }

    private static boolean readsAtRevision(Object request) {
        return switch (request) {
            case RangeQuery query -> query.revision() > 0;
            case Command.Transaction(var _, var success, var failure) ->
                anyReadsAtRevision(success) || anyReadsAtRevision(failure);
            case Command.Batch(var commands) -> anyReadsAtRevision(commands);
            default -> false;
        };
    }

    private static boolean anyReadsAtRevision(List<?> requests) {
        for (Object each : requests) {
            if (readsAtRevision(each)) {
                return true;
            }
        }
        return false;
    }

    /// Must be called at each publication and each compaction.
    public void forgetHistory() {
        history = null;
    }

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

    @Override
    public void at(KeyRange range, long revision, RangeReader.Visitor visitor) {
        if (history == null) {
            history = new HistoryRows(engine, deferredRows, budget(), keyspace, compacted.getAsLong());
        }
        new PastVersionReader(history, budget()).at(Objects.requireNonNull(keysBefore), range, revision, visitor);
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
