package io.althing.tasks;

import io.althing.tasks.runtime.Core;

/// What Althing's runtime offers beyond Ray's API. A program that uses it no longer runs on Ray.
public final class Tasks {
    private Tasks() {}

    /// The fencing token of the actor that runs this code. It grows with each restart.
    ///
    /// @throws IllegalStateException outside an actor
    public static long incarnation() {
        return Core.current().requireActor().incarnation();
    }

    /// The id of the actor that runs this code, in hexadecimal.
    ///
    /// @throws IllegalStateException outside an actor
    public static String actorId() {
        return Core.current().requireActor().spec().id();
    }

    /// The number of objects that this process owns and that some process still refers to. A reference
    /// counts until the garbage collector has found it.
    public static int ownedObjects() {
        return Core.current().ownedObjects();
    }
}
