package io.althing.protocol.consul.http;

import io.althing.platform.settings.GoDuration;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// How a client wants a read.
///
/// @param index the client has the result of this index and waits for a later one; 0 for none
/// @param hash the same, for results that are compared by a hash; empty for none
/// @param timeout how long it waits
/// @param isStale whether the member's own state is enough, without the leader
/// @param isCached whether a result of an agent's cache is enough; it gets a current one
public record ReadOptions(long index, String hash, Duration timeout, boolean isStale, boolean isCached) {
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);

    @Limit(of = "wait of a blocking query", beyond = "the query returns earlier")
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /// A part of the time is added to the waits of each client, so that those that began together do
    /// not end together.
    private static final int JITTER_PART = 16;

    /// @throws ApiException if a parameter is not valid
    static ReadOptions of(ApiCall call) {
        if (call.has("stale") && call.has("consistent")) {
            throw ApiException.badRequest("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        try {
            if (!call.parameter("max_stale").isEmpty()) {
                GoDuration.parse(call.parameter("max_stale"));
            }
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("Invalid max_stale value: write a duration such as 5s");
        }
        return new ReadOptions(
                index(call.parameter("index")),
                call.parameter("hash"),
                timeout(call.parameter("wait")),
                isStale(call),
                call.has("cached"));
    }

    /// A member does not know how old its state is, so it keeps a limit on the age with a current result.
    static boolean isStale(ApiCall call) {
        return call.has("stale") && call.parameter("max_stale").isEmpty();
    }

    private static long index(String text) {
        try {
            return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException _) {
            throw ApiException.badRequest("Invalid index");
        }
    }

    /// How long a query with this parameter `wait` waits.
    ///
    /// @param text empty for the default
    /// @throws ApiException if it is no duration
    public static Duration timeout(String text) {
        Duration timeout = WAIT_DEFAULT;
        if (!text.isEmpty()) {
            try {
                timeout = GoDuration.parse(text);
            } catch (NumberFormatException _) {
                throw ApiException.badRequest("Invalid wait time");
            }
        }
        return timeout.isZero() ? WAIT_DEFAULT : timeout.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : timeout;
    }

    long timeoutMillis() {
        long millis = Math.max(1, timeout.toMillis());
        return millis + ThreadLocalRandom.current().nextLong(millis / JITTER_PART + 1);
    }
}
