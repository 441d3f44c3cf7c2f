package io.althing.feature.coordination.state;

import io.althing.feature.coordination.state.CoordinationRequest.Acquire;
import io.althing.feature.coordination.state.CoordinationRequest.AcquireOptions;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/// Lets queues advance in a later entry, when a command has spent its budget. A timer that owns itself
/// and holds nothing names the resources. Until it ends, new requests queue behind those that wait.
final class LaterGrants {
    private static final Duration DELAY = Duration.ofMillis(1);

    private LaterGrants() {}

    /// Moves the resources whose queues may advance out of `changed`.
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

    /// Returns whether a row of [CoordinationTables#TIMERS] is from [#schedule].
    static boolean isTimer(long lease, Acquire timed) {
        return timed.ownerId().session() == lease;
    }
}
