package io.althing.tasks.error;

import io.ray.api.exception.RayActorException;
import io.ray.api.id.ActorId;

/// Thrown when an actor ended before it answered a call. The message gives the reason.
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
