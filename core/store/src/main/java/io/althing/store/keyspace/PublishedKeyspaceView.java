package io.althing.store.keyspace;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A read-only view of a module's keyspace in one published state.
///
/// @param onMissingPage is called if a page of the index is missing, before the exception is thrown
public record PublishedKeyspaceView(
        KeyspaceState state,
        VersionReader versionReader,
        Tree<LeaseEntry> leases,
        Tree<LeaseAttachment> attachments,
        long revision,
        int featureLevel,
        ClusterTime time,
        Bytes secret,
        WorkBudget budget,
        Consumer<VersionCompactedException> onMissingPage)
        implements KeyspaceView {
    /// The longest list for a reader without a budget, such as a controller: about 130,000 rows
    /// with a heap of 512 MiB. A table can be far larger than the heap, and a read that fails is
    /// better than a member that runs out of memory at each start.
    private static final long UNBUDGETED_ROWS_MAX = Math.max(100_000, HeapShare.WORK.bytes() / 700);

    @Override
    public KeyspaceView charging(WorkBudget other) {
        return new PublishedKeyspaceView(
                state, versionReader, leases, attachments, revision, featureLevel, time, secret, other, onMissingPage);
    }

    @Override
    public KeyspaceView at(ClusterTime now) {
        return new PublishedKeyspaceView(
                state, versionReader, leases, attachments, revision, featureLevel, now, secret, budget, onMissingPage);
    }

    private <T extends @Nullable Object> T readIndex(Supplier<T> read) {
        try {
            return read.get();
        } catch (VersionCompactedException e) {
            onMissingPage.accept(e);
            throw e;
        }
    }

    @Override
    public int valueBytes(Bytes key) {
        budget.lookUp(key.length());
        KeyEntry entry = this.<@Nullable KeyEntry>readIndex(() -> state.keys().get(key.array()));
        return entry == null ? -1 : entry.valueBytes;
    }

    @Override
    public @Nullable KeyValue get(Bytes key) {
        budget.lookUp(key.length());
        KeyEntry entry = this.<@Nullable KeyEntry>readIndex(() -> state.keys().get(key.array()));
        if (entry == null) {
            return null;
        }
        budget.load(entry.valueBytes, true);
        KeyValue pair = entry.valueBytes == 0 ? entry.withoutValue() : versionReader.pair(key, entry.modRevision);
        if (pair == null) {
            throw new VersionCompactedException();
        }
        return pair;
    }

    @Override
    public long accountOf(Bytes key) {
        budget.lookUp(key.length());
        return readIndex(() -> state.keys().get(key.array()) instanceof KeyEntry entry ? entry.account : 0L);
    }

    @Override
    public @Nullable KeyValue version(Bytes key, long modRevision) {
        KeyValue pair = versionReader.pair(key, modRevision);
        budget.load(pair == null ? 0 : pair.value().length(), true);
        return pair;
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        checkLength(range, limit);
        var stored = new ArrayList<KeyValue>();
        var pairs = readIndex(() -> IndexRanges.pairs(state.keys(), range, limit, budget, entry -> {
            budget.load(entry.valueBytes, true);
            KeyValue bare = entry.withoutValue();
            if (entry.valueBytes > 0) {
                stored.add(bare);
            }
            return bare;
        }));
        // Many rows, such as those of indexes, have empty values, which need not be read.
        List<KeyValue> loaded = withValues(stored);
        for (int i = 0, next = 0; next < loaded.size(); i++) {
            if (pairs.get(i).key().equals(stored.get(next).key())) {
                pairs.set(i, loaded.get(next++));
            }
        }
        return pairs;
    }

    @Override
    public List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        checkLength(range, limit);
        return readIndex(() -> IndexRanges.pairs(state.keys(), range, limit, budget, KeyEntry::withoutValue));
    }

    private void checkLength(KeyRange range, int limit) {
        if (budget == WorkBudget.UNLIMITED_READ && limit > UNBUDGETED_ROWS_MAX && count(range) > UNBUDGETED_ROWS_MAX) {
            throw WorkBudget.forRead().exceeded(WorkBudget.Excess.READ_BYTES);
        }
    }

    private List<KeyValue> withValues(List<KeyValue> bare) {
        @Nullable List<KeyValue> pairs = versionReader.withValues(bare, MemoryBudget.UNBOUNDED);
        if (pairs == null) {
            throw new VersionCompactedException();
        }
        return pairs;
    }

    @Override
    public Bytes keyAt(KeyRange range, int position) {
        return readIndex(() -> Bytes.wrap(
                IndexRanges.entryAt(state.keys(), range, position, budget).key()));
    }

    @Override
    public int count(KeyRange range) {
        budget.lookUp(range.from().length());
        return readIndex(() -> IndexRanges.count(state.keys(), range));
    }

    @Override
    public boolean hasLease(long id) {
        return leases.get(LeaseEntry.keyOf(id)) != null;
    }

    @Override
    public boolean hasClientLease(long id) {
        var lease = leases.get(LeaseEntry.keyOf(id));
        return lease != null && !lease.isOfModule;
    }

    @Override
    public List<Bytes> leaseKeys(long id) {
        return readIndex(() -> LeaseAttachment.keysOf(attachments, id, state.number()));
    }

    @Override
    public long liveBytes() {
        return state.liveBytes();
    }
}
