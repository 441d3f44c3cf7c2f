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

/// Reads existing versions of the keys of one keyspace, with their values. Any thread.
public final class VersionReader {
    /// From so many on they are read together and not cached: large reads are seldom repeated.
    private static final int MANY = 32;

    /// Larger rows, such as most messages, would evict the small ones.
    private static final int WRITTEN_BYTES_MAX = 512;

    private final Engine engine;
    private final int keyspace;
    private final VersionCache recent;

    public VersionReader(Engine engine, int keyspace) {
        this.engine = engine;
        this.keyspace = keyspace;
        this.recent = keyspace == KeyspaceId.CLIENTS ? VersionCache.forClients() : VersionCache.forModule();
    }

    /// Adds the values to pairs; null if one of them was deleted by compaction.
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

    /// Reads one version for a command; null if it does not exist or is a deletion. A client's key is
    /// about to be overwritten, and is not cached. A module reads the same rows for many commands, such as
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
