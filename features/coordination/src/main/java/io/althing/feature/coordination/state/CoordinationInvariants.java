package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;

/// Checks that counters and references between the keys of this module match.
final class CoordinationInvariants extends ResourceReader {
    private final KeyspaceView keys;

    CoordinationInvariants(KeyspaceView keys) {
        super(keys);
        this.keys = keys;
    }

    /// @throws IllegalStateException that names the first resource that is wrong
    void check() {
        int holders = 0;
        for (ResourceType resourceType : ResourceType.values()) {
            String folder = "head/" + resourceType.word() + "/";
            var range = CoordinationKeys.resourceStates(resourceType, Bytes.EMPTY, null);
            for (var pair : keys.range(range, Integer.MAX_VALUE)) {
                var name = CoordinationKeys.name(folder, pair.key());
                var resourceState = ResourceState.decode(pair.value());
                check(new ResourceRequest(resourceType, name, 1), resourceState);
                holders += resourceState.holders();
            }
        }
        require(keys.count(CoordinationKeys.all("hold")) == holders, "each hold belongs to a resource");
        require(keys.count(CoordinationKeys.all("mine")) == holders, "each hold belongs to a session");
    }

    private void check(ResourceRequest resourceRequest, ResourceState resourceState) {
        String what = resourceRequest.resourceType().word() + " " + resourceRequest.name() + ": ";
        long units = 0;
        boolean isExclusive = false;
        var holds = keys.range(CoordinationKeys.allHolds(resourceRequest), Integer.MAX_VALUE);
        for (var pair : holds) {
            var resourceHold = ResourceHold.decode(pair.value());
            units += resourceHold.units();
            isExclusive |= resourceHold.exclusive() > 0;
            long session = CoordinationKeys.holder(resourceRequest, pair.key()).session();
            require(keys.hasLease(session), what + "the session of a holder exists");
        }
        require(units == resourceState.heldUnits(), what + "held units are counted");
        require(holds.size() == resourceState.holders(), what + "holders are counted");
        require(!isExclusive || holds.size() == 1, what + "an exclusive holder is the only one");
        var queue = keys.range(CoordinationKeys.queue(resourceRequest), Integer.MAX_VALUE);
        require(queue.size() == resourceState.waiting(), what + "waiting requests are counted");
        for (var pair : queue) {
            require(value(pair.value()) != null, what + "each entry of the queue has its request");
        }
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("an invariant does not hold: " + invariant);
        }
    }
}
