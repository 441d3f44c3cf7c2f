package io.althing.tasks;

import io.althing.tasks.runtime.Core;

/// Offers functions of Althing's runtime that are not part of Ray's API. A program that uses this
/// class no longer runs on Ray.
public final class Tasks {
    private Tasks() {}

    /// Returns the fencing token of the actor that runs the calling code. The token increases with
    /// each restart of the actor.
    ///
    /// @throws IllegalStateException if the calling code does not run in an actor
    public static long incarnation() {
        return Core.current().requireActor().incarnation();
    }

    /// Returns the id of the actor that runs the calling code, in hexadecimal.
    ///
    /// @throws IllegalStateException if the calling code does not run in an actor
    public static String actorId() {
        return Core.current().requireActor().spec().id();
    }

    /// Returns the number of objects that this process owns and that some process still refers to.
    /// An unused reference still counts until the garbage collector has collected it.
    public static int ownedObjects() {
        return Core.current().ownedObjects();
    }
}
