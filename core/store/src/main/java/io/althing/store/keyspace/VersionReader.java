package io.althing.store.keyspace;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads versions of the keys of one keyspace, with their values, through a cache. Thread-safe.
public final class VersionReader {
    /// A read of at least this many values is done as a batch and bypasses the cache, because large
    /// reads are rarely repeated.
    private static final int MANY = 32;

    /// A row that a module writes is cached only up to this size. Larger rows, such as most
    /// messages, would evict the small ones.
    private static final int WRITTEN_BYTES_MAX = 512;

    private final Engine engine;
    private final int keyspace;
    private final VersionCache recent;

    public VersionReader(Engine engine, int keyspace) {
        this.engine = engine;
        this.keyspace = keyspace;
        this.recent = keyspace == KeyspaceId.CLIENTS ? VersionCache.forClients() : VersionCache.forModule();
    }

    /// Loads the values of the pairs. Returns null if a compaction has deleted one of the versions.
    @Nullable
    public List<KeyValue> withValues(List<KeyValue> bare, MemoryBudget memoryBudget) {
        if (bare.size() >= MANY) {
            return ValueBatchReader.of(engine, keyspace, bare, memoryBudget);
        }
        var pairs = new ArrayList<KeyValue>(bare.size());
        for (KeyValue each : bare) {
            KeyValue version = recent.find(each.key(), each.modRevision());
            if (version == null) {
                version = ChangeRows.pair(engine, keyspace, each.key(), each.modRevision());
                if (version == null) {
                    return null;
                }
                recent.keep(version);
            }
            memoryBudget.reserve(version.value().length());
            pairs.add(version);
        }
        return pairs;
    }

    /// Caches a row that a module has written, if it is small: the next commands often read it.
    void written(KeyValue version) {
        if (!version.value().isEmpty() && version.value().length() <= WRITTEN_BYTES_MAX) {
            recent.keep(version);
        }
    }

    /// Reads one version of a key. Returns null if it does not exist or is a deletion.
    ///
    /// A client's key is not added to the cache, because the command that reads it usually
    /// overwrites it. A module's row is added, because many commands read the same rows, such as
    /// the settings of a topic.
    @Nullable
    public KeyValue pair(Bytes key, long modRevision) {
        KeyValue version = recent.find(key, modRevision);
        if (version == null) {
            version = ChangeRows.pair(engine, keyspace, key, modRevision);
            if (version != null && keyspace != KeyspaceId.CLIENTS) {
                recent.keep(version);
            }
        }
        return version;
    }
}
