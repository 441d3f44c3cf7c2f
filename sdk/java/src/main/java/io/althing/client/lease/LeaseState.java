package io.althing.client.lease;

import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.List;

/// The state of a lease in the cluster.
///
/// @param ttl the time to live that each renewal restores
/// @param remaining the time until the lease expires, in whole seconds
/// @param keys the attached keys, sorted
public record LeaseState(long id, Duration ttl, Duration remaining, List<Bytes> keys) {
    public LeaseState {
        keys = List.copyOf(keys);
    }
}
