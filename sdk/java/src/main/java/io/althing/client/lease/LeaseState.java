package io.althing.client.lease;

import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.List;

/// A lease, as the cluster sees it.
///
/// @param ttl time to live after a renewal
/// @param remaining time to live from now on, in whole seconds
/// @param keys attached to it, in their order
public record LeaseState(long id, Duration ttl, Duration remaining, List<Bytes> keys) {
    public LeaseState {
        keys = List.copyOf(keys);
    }
}
