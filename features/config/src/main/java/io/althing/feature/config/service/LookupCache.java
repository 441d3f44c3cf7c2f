package io.althing.feature.config.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.config.state.ConfigLookup;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import java.util.HashMap;
import java.util.Map;

/// Caches the results of [ConfigReader#lookup] for the latest revision of the store, because after
/// a release all clients of a namespace need the same lookup. The cache contains no files, and
/// nothing that depends on permissions or canaries.
///
/// Thread-safe: this object's lock guards the fields, and is not held while the store is read.
final class LookupCache {
    /// The maximum number of cached lookups. Further lookups at the same revision are not cached.
    static final int LOOKUPS_MAX = 256;

    private record Key(NamespaceId namespace, String zone) {}

    @GuardedBy("this")
    private final Map<Key, ConfigLookup> lookups = new HashMap<>();

    @GuardedBy("this")
    private long storeRevision;

    /// Returns the result of [ConfigReader#lookup] for the client's zone, from the cache if
    /// possible.
    ConfigLookup get(ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        // A zone that is not a valid name has no effect, and could be of any length.
        var key = new Key(namespace, NamespaceId.isName(client.zone()) ? client.zone() : "");
        synchronized (this) {
            var kept = reader.storeRevision() == storeRevision ? lookups.get(key) : null;
            if (kept != null) {
                return kept;
            }
        }
        var lookup = reader.lookup(namespace, key.zone);
        keep(reader.storeRevision(), key, lookup);
        return lookup;
    }

    private synchronized void keep(long revision, Key key, ConfigLookup lookup) {
        if (revision > storeRevision) {
            lookups.clear();
            storeRevision = revision;
        }
        if (revision == storeRevision && lookups.size() < LOOKUPS_MAX) {
            lookups.put(key, lookup);
        }
    }
}
