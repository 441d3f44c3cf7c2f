package io.althing.protocol.consul.http;

import io.althing.store.auth.AuthState;
import io.althing.store.command.MemoryBudget;
import io.althing.store.module.KeyspaceView;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Results of queries for which several clients wait: the first one that a change wakes reads and
/// encodes it, the others send the same bytes. A result is kept only while clients wait for the next
/// one. Any thread.
final class SharedResponses {
    private static final int NOT_FOUND = 404;

    /// A larger result is not kept while its clients only wait: they may be many, with different
    /// queries.
    private static final int KEPT_BYTES_MAX = 16 << 10;

    /// @param authState of the permissions that the result was filtered by
    /// @param response as long as it is kept or being sent
    private record Result(long index, AuthState authState, Supplier<@Nullable ApiResponse> response) {
        static Result of(long index, AuthState authState, ApiResponse response) {
            return new Result(
                    index,
                    authState,
                    response.body().length() > KEPT_BYTES_MAX ? new WeakReference<>(response)::get : () -> response);
        }
    }

    /// The result of one query.
    static final class Shared {
        private int users;
        private long revision = -1;
        private long index;
        private @Nullable Result last;

        /// Clients that get 0 would ask again at once.
        synchronized long index(KeyspaceView keys, BlockingQuery query) {
            if (keys.revision() != revision) {
                index = Math.max(1, query.index().applyAsLong(keys));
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
                // A client can wait until there is something.
                return ApiResponse.text(e.status(), e.text());
            }
        }
    }

    /// Equal for clients that get the same result.
    ///
    /// @param user null for an anonymous client
    record Key(@Nullable String user, String path, SortedMap<String, List<String>> parameters) {}

    private final Map<Key, Shared> byQuery = new ConcurrentHashMap<>();

    Shared acquire(Key query) {
        return byQuery.compute(query, (_, known) -> {
            var shared = known == null ? new Shared() : known;
            shared.users++;
            return shared;
        });
    }

    /// To be called once for each [#acquire].
    void release(Key query) {
        byQuery.computeIfPresent(query, (_, shared) -> --shared.users == 0 ? null : shared);
    }
}
