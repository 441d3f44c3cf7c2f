package io.althing.bench.trial;

import io.althing.bench.load.LoadProfile;

/// The size of a trial. Each trial uses only the parameters that it needs.
///
/// @param loadProfile the keys, value sizes, connections and duration
/// @param watchers the number of concurrent watchers
/// @param leases the number of concurrent leases
/// @param sessions the number of sessions
/// @param waiters the number of clients that compete for one lock; some trials use it for other
///     counts
/// @param times how often slow operations are repeated, such as killing the leader
public record Scale(LoadProfile loadProfile, int watchers, int leases, int sessions, int waiters, int times) {}
