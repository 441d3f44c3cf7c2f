package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Reads the values of this module.
class ResourceReader {
    private final KeyspaceView keys;

    ResourceReader(KeyspaceView keys) {
        this.keys = keys;
    }

    @Nullable
    ResourceState knownResourceState(ResourceRequest resourceRequest) {
        var value = value(CoordinationKeys.resourceState(resourceRequest));
        return value == null ? null : ResourceState.decode(value);
    }

    ResourceState resourceState(ResourceRequest resourceRequest) {
        var known = knownResourceState(resourceRequest);
        return known == null ? ResourceState.FREE : known;
    }

    /// The state of a resource, or that of a new one, which the request may create.
    ResourceState resourceStateOrNew(ResourceRequest resourceRequest, CoordinationRequest.Acquire ask) {
        var known = knownResourceState(resourceRequest);
        if (known != null) {
            return known;
        }
        return resourceRequest.resourceType().isSized()
                ? ResourceState.FREE.withCapacity(ask.options().permits())
                : ResourceState.FREE;
    }

    @Nullable
    ResourceHold holding(ResourceRequest resourceRequest, OwnerId who) {
        var value = value(CoordinationKeys.hold(resourceRequest, who));
        return value == null ? null : ResourceHold.decode(value);
    }

    @Nullable
    QueuedRequest waiter(OwnerId who) {
        var value = value(CoordinationKeys.wait(who));
        return value == null ? null : QueuedRequest.decode(value);
    }

    /// Does not read the whole request, which may be large.
    boolean isFirst(ResourceRequest resourceRequest, OwnerId who) {
        var line = keys.range(CoordinationKeys.queue(resourceRequest), 1);
        return !line.isEmpty() && line.getFirst().value().equals(CoordinationKeys.wait(who));
    }

    /// The first waiting request; null if there is none.
    @Nullable
    QueuedRequest first(ResourceRequest resourceRequest) {
        var line = keys.range(CoordinationKeys.queue(resourceRequest), 1);
        return line.isEmpty()
                ? null
                : waiter(CoordinationKeys.waiter(line.getFirst().value()));
    }

    /// Whether a request was cancelled before it arrived.
    boolean isCancelled(OwnerId who, long request) {
        var value = value(CoordinationKeys.cancelled(who));
        return value != null && new FieldCodec.Reader(value).int64() == request;
    }

    /// The response to a request that was granted already; null if it was not.
    @Nullable
    CoordinationResponse granted(CoordinationRequest.Acquire ask) {
        var tokens = new ArrayList<Long>();
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceHold == null || resourceHold.request() != ask.request()) {
                return null;
            }
            tokens.add(resourceHold.token());
        }
        return new CoordinationResponse.Granted(tokens);
    }

    final @Nullable Bytes value(Bytes key) {
        var pair = keys.get(key);
        return pair == null ? null : pair.value();
    }
}
