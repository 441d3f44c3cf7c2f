package io.althing.protocol.consul.http;

import io.althing.platform.settings.GoDuration;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// The query parameters that control the consistency of a read, and whether it blocks.
///
/// @param index the index of the result that the client has, so that it waits for a later result; 0
///     if it does not wait
/// @param hash the hash of the result that the client has, for reads that wait by hash; empty if
///     there is none
/// @param timeout how long the client waits for a change
/// @param isStale whether the member may answer from its own state, without asking the leader
/// @param isCached whether the client accepts a cached result. A member returns a current result
///     anyway
public record ReadOptions(long index, String hash, Duration timeout, boolean isStale, boolean isCached) {
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);

    @Limit(of = "wait of a blocking query", per = Limit.Per.REQUEST, beyond = "the query returns earlier")
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /// A random jitter of up to 1/16 is added to each wait, so that waits that began together do
    /// not end together.
    private static final int JITTER_PART = 16;

    /// Parses the options of a request.
    ///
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

    /// Returns whether the read may use this member's own state. With `max_stale` it may not: a
    /// member cannot tell how old its state is, so only a current result is sure to meet that
    /// limit.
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

    /// Parses the parameter `wait`. The default is 5 minutes, and longer waits are cut to 10
    /// minutes.
    ///
    /// @param text the parameter's value, or an empty string for the default
    /// @throws ApiException if the text is not a duration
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
