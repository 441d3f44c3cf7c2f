package io.althing.agent;

/// A cached response, with the time at which a member last confirmed that it is current.
record CachedResponse(ServerResponse response, long confirmedMillis) {
    /// Returns a copy whose age is always 0. It is used while a member keeps confirming the
    /// response.
    CachedResponse current() {
        return new CachedResponse(response, Long.MAX_VALUE);
    }

    long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - confirmedMillis);
    }
}
