package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Writes holds and the state of resources.
class ResourceWriter extends ResourceReader {
    final Workspace keys;

    /// Resources whose queue may advance before the command ends.
    final ArrayDeque<ResourceRequest> changedResources = new ArrayDeque<>();

    ResourceWriter(Workspace keys) {
        super(keys);
        this.keys = keys;
    }

    /// Stores what an owner holds from now on.
    final void hold(
            ResourceRequest resourceRequest,
            OwnerId who,
            ResourceState resourceState,
            @Nullable ResourceHold before,
            ResourceHold after) {
        long units = after.units() - (before == null ? 0 : before.units());
        if (after.units() > 0) {
            keys.put(CoordinationKeys.hold(resourceRequest, who), after.encode());
            if (before == null) {
                keys.put(CoordinationKeys.sessionHold(resourceRequest, who), Bytes.EMPTY);
            }
        } else {
            keys.delete(CoordinationKeys.hold(resourceRequest, who));
            keys.delete(CoordinationKeys.sessionHold(resourceRequest, who));
        }
        write(resourceRequest, resourceState.withHeld(units, (after.units() > 0 ? 1 : 0) - (before == null ? 0 : 1)));
        if (units < 0) {
            changedResources.add(resourceRequest);
        }
    }

    final void write(ResourceRequest resourceRequest, ResourceState resourceState) {
        if (resourceRequest.resourceType() == ResourceType.BARRIER
                && resourceState.holders() >= resourceState.capacity()) {
            keys.put(CoordinationKeys.open(resourceRequest), Bytes.EMPTY);
        }
        if (resourceRequest.resourceType() == ResourceType.BARRIER && resourceState.isIdle()) {
            keys.delete(CoordinationKeys.open(resourceRequest));
        }
        if (resourceState.isIdle() && resourceRequest.resourceType() != ResourceType.SEMAPHORE) {
            keys.delete(CoordinationKeys.resourceState(resourceRequest));
        } else {
            keys.put(CoordinationKeys.resourceState(resourceRequest), resourceState.encode());
        }
    }

    final boolean isTimer(long lease) {
        return value(CoordinationKeys.timer(lease)) != null;
    }
}
