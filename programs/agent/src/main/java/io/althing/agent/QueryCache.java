package io.althing.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Caches the responses to the queries of local clients, and keeps them current in the background.
/// Thread-safe.
final class QueryCache {
    /// The maximum number of cached queries. Further queries are not cached.
    private static final int QUERIES_MAX = 1_000;

    private final Servers servers;
    private final CacheFiles files;
    private final InstantSource clock;
    private final Map<Key, CachedQuery> queries = new ConcurrentHashMap<>();

    /// Identifies a cached query. The token is part of the key, because clients with different
    /// tokens may be allowed to read different data.
    private record Key(String uri, String token) {}

    QueryCache(Servers servers, CacheFiles files, InstantSource clock) {
        this.servers = servers;
        this.files = files;
        this.clock = clock;
    }

    int size() {
        return queries.size();
    }

    /// Returns the cached response to a query, and starts caching the query if it is new. Waits as
    /// [CachedQuery#await] does.
    ///
    /// @param uri the path and query, without the parameters of blocking queries
    /// @param index the last index that the client has seen; 0 to accept any response
    /// @return null if the query is new and the cache is full, or if no member has ever responded
    ///     to it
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
        // Fall back to the response on disk. The query loads it only after a failure, and a frozen member neither
        // responds nor fails.
        return cached == null ? files.read(uri, token) : cached;
    }

    /// Sends a GET request straight to a member, bypassing the cache.
    ServerResponse getUncached(String uri, String token, Duration timeout) throws IOException {
        return servers.get(uri, token, timeout);
    }

    /// Returns the response from memory or disk, without calling a member. Returns null if the
    /// query has not been cached in the last days.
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
