package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.ray.api.ActorHandle;
import io.ray.api.id.ActorId;
import java.io.Serializable;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A handle to an actor. Each handle holds a reference to the actor's *anchor*, a reference-counted
/// object. When no handle remains, the anchor is freed and the actor is stopped. Handles of named
/// or detached actors have no anchor.
final class ActorRef<A> implements ActorHandle<A>, Serializable {
    final String id;
    final int maxTaskRetries;
    final int maxPendingCalls;
    final @Nullable Ref<?> anchor;

    ActorRef(ControlView.ActorSpec spec, @Nullable Ref<?> anchor) {
        id = spec.id();
        maxTaskRetries = spec.maxTaskRetries();
        maxPendingCalls = spec.maxPendingCalls();
        this.anchor = anchor;
    }

    @Override
    public ActorId getId() {
        return ActorId.fromBytes(HexFormat.of().parseHex(id));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ActorRef<?> handle && id.equals(handle.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "ActorHandle(" + id + ")";
    }
}
