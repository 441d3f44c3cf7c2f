package io.althing.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The queries that clients on this machine repeat.
final class QueryCache {
    /// More queries go to the members each time.
    private static final int QUERIES_MAX = 1_000;

    private final Servers servers;
    private final CacheFiles files;
    private final InstantSource clock;
    private final Map<Key, CachedQuery> queries = new ConcurrentHashMap<>();

    /// Clients with different tokens may read different things.
    private record Key(String uri, String token) {}

    QueryCache(Servers servers, CacheFiles files, InstantSource clock) {
        this.servers = servers;
        this.files = files;
        this.clock = clock;
    }

    int size() {
        return queries.size();
    }

    /// @param uri without parameters of blocking queries
    /// @param index as in [CachedQuery#await]
    /// @return null if no member responds, and there has never been a response
    @Nullable
    CachedResponse get(String uri, String token, long index, Duration time) throws InterruptedException {
        Key key = new Key(uri, token);
        CachedQuery query = queries.get(key);
        if (query == null && queries.size() >= QUERIES_MAX) {
            return null;
        }
        if (query == null) {
            query = queries.computeIfAbsent(key, this::start);
        }
        CachedResponse cached = query.await(index, time);
        // Frozen members neither respond nor refuse.
        return cached == null ? files.read(uri, token) : cached;
    }

    /// Asks a member, for what is never cached.
    ServerResponse ask(String uri, String token, Duration timeout) throws IOException {
        return servers.get(uri, token, timeout);
    }

    /// What is known without asking a member; null if no client has read it in the last days.
    @Nullable
    CachedResponse known(String uri, String token) throws InterruptedException {
        CachedQuery query = queries.get(new Key(uri, token));
        CachedResponse cached = query == null ? null : query.await(0, Duration.ZERO);
        return cached == null ? files.read(uri, token) : cached;
    }

    private CachedQuery start(Key key) {
        CachedQuery query = new CachedQuery(servers, files, clock, key.uri(), key.token());
        Thread.ofVirtual().name("refresh " + key.uri()).start(() -> {
            try {
                query.refresh();
            } finally {
                queries.remove(key, query);
            }
        });
        return query;
    }
}
