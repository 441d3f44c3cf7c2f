package io.althing.tasks.error;

import io.ray.api.exception.RayActorException;
import io.ray.api.id.ActorId;

/// An actor ended before it had answered a call. The message has the reason.
public final class ActorDiedException extends RayActorException {
    private final String message;

    public ActorDiedException(ActorId actor, String message) {
        super(actor);
        this.message = message;
    }

    @Override
    public String getMessage() {
        return message;
    }
}
