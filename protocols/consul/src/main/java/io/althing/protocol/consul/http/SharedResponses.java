package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.ClientRoute;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.LostWrites;
import io.althing.store.command.MemoryBudget;
import io.althing.store.module.KeyspaceView;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shares the response of a query among the clients that wait for it. After a change, the first
/// client to wake up reads and encodes the result, and the others send the same bytes. A result is
/// kept only while clients use the query. Thread-safe.
final class SharedResponses {
    private static final int NOT_FOUND = 404;

    /// A larger response is only weakly referenced, because many clients may be waiting with
    /// different queries.
    private static final int KEPT_BYTES_MAX = 16 << 10;

    /// A cached response.
    ///
    /// @param authState the users and roles by whose permissions the response was filtered
    /// @param response supplies the response, or null once a large response was garbage-collected
    private record Result(long index, AuthState authState, Supplier<@Nullable ApiResponse> response) {
        static Result of(long index, AuthState authState, ApiResponse response) {
            return new Result(
                    index,
                    authState,
                    response.body().length() > KEPT_BYTES_MAX ? new WeakReference<>(response)::get : () -> response);
        }
    }

    /// The cached index and response of one query.
    static final class Shared {
        private final Supplier<LostWrites> lostWrites;
        private int users;
        private long revision = -1;
        private long index;
        private @Nullable Result last;

        private Shared(Supplier<LostWrites> lostWrites) {
            this.lostWrites = lostWrites;
        }

        /// Returns the index of the query's result. It is at least 1, because a client that gets 0
        /// would ask again at once. A promotion with loss counts as a change of every result,
        /// because a client would otherwise keep a lost value until its wait is over.
        synchronized long index(KeyspaceView keys, BlockingQuery query) {
            if (keys.revision() != revision) {
                long indexMin = Math.max(1, Math.min(lostWrites.get().revision(), keys.revision()));
                index = Math.max(indexMin, query.index().applyAsLong(keys));
                revision = keys.revision();
            }
            return index;
        }

        synchronized ApiResponse response(KeyspaceView keys, AuthState authState, BlockingQuery query) {
            long current = index(keys, query);
            Result known = last;
            if (known != null && known.index() == current && known.authState().equals(authState)) {
                ApiResponse response = known.response().get();
                if (response != null) {
                    return response;
                }
            }
            ApiResponse response = read(keys, query).with(ApiResponse.INDEX, Long.toString(current));
            last = Result.of(current, authState, response);
            return response;
        }

        private static ApiResponse read(KeyspaceView keys, BlockingQuery query) {
            try {
                return query.read().apply(keys);
            } catch (MemoryBudget.Refused e) {
                throw ResponseMemory.error(e);
            } catch (ApiException e) {
                if (e.status() != NOT_FOUND) {
                    throw e;
                }
                // Treat "not found" as a normal result with an index, so that a client can wait until the object
                // exists.
                return ApiResponse.text(e.status(), e.text());
            }
        }
    }

    /// Identifies a query. Clients with equal keys get the same result.
    ///
    /// @param caller includes its login, because a client whose login has ended may read nothing
    record Key(Caller caller, String path, SortedMap<String, List<String>> parameters, Optional<ClientRoute> route) {}

    private final Map<Key, Shared> byQuery = new ConcurrentHashMap<>();
    private final Supplier<LostWrites> lostWrites;

    SharedResponses(Supplier<LostWrites> lostWrites) {
        this.lostWrites = lostWrites;
    }

    Shared acquire(Key query) {
        return byQuery.compute(query, (_, known) -> {
            var shared = known == null ? new Shared(lostWrites) : known;
            shared.users++;
            return shared;
        });
    }

    /// Releases a query. Call this exactly once for each call of [#acquire].
    void release(Key query) {
        byQuery.computeIfPresent(query, (_, shared) -> --shared.users == 0 ? null : shared);
    }
}
