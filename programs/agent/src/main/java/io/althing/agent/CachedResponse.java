package io.althing.agent;

/// A response with the time when a member last confirmed it.
record CachedResponse(ServerResponse response, long confirmedMillis) {
    /// The same while a member confirms it: it does not age.
    CachedResponse current() {
        return new CachedResponse(response, Long.MAX_VALUE);
    }

    long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - confirmedMillis);
    }
}
