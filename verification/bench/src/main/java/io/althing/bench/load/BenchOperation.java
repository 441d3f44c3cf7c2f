package io.althing.bench.load;

/// The kinds of requests that a load can send.
public enum BenchOperation {
    PUT,
    /// Writes a key that does not exist yet.
    CREATE,
    /// A linearizable read.
    GET,
    /// A read of the member's local state, which may be stale.
    STALE_GET,
    /// Reads a key, and writes it if it has not changed.
    GUARDED_PUT,
    /// Counts all keys.
    COUNT,
    /// Reads the first 500 keys with their values.
    PAGE
}
