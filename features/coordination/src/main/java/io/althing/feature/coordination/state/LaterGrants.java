package io.althing.feature.coordination.state;

import io.althing.feature.coordination.state.CoordinationRequest.Acquire;
import io.althing.feature.coordination.state.CoordinationRequest.AcquireOptions;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/// Postpones granting waiting requests to a later log entry when a command has used up its work
/// budget. The affected resources are stored in a timer: a short lease that holds nothing. When the
/// timer ends, their queues advance. Until then, new requests queue behind the waiting ones.
final class LaterGrants {
    private static final Duration DELAY = Duration.ofMillis(1);

    private LaterGrants() {}

    /// Starts a timer for the resources in `changed` that have waiting requests, and clears
    /// `changed`.
    static void schedule(Collection<ResourceId> changed, Workspace keys) {
        var queries = new CoordinationQueries(keys);
        List<ResourceRequest> left = changed.stream()
                .distinct()
                .filter(each -> queries.usage(each).waiting() > 0)
                .map(each -> new ResourceRequest(each.resourceType(), each.name(), 1))
                .toList();
        changed.clear();
        if (!left.isEmpty()) {
            long timer = keys.grantLease(DELAY);
            CoordinationTables.TIMERS.put(
                    keys, timer, new Acquire(new OwnerId(timer, ""), 0, left, AcquireOptions.TRY, Bytes.EMPTY));
        }
    }

    /// Returns whether a row of [CoordinationTables#TIMERS] was created by [#schedule], and not for
    /// a hold with a time limit.
    static boolean isTimer(long lease, Acquire timed) {
        return timed.ownerId().session() == lease;
    }
}
