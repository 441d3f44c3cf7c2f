package io.althing.platform.controller;

/// Reports that [ControllerContext#workOn] has not run its work, because that work has stopped
/// members before. The message is meant for the owner of the object.
public final class ObjectHaltedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ObjectHaltedException(String work, int crashes) {
        super(
                "the work " + work + " is halted, because it has crashed or hung " + crashes
                        + " times: change the object to try again, and report this as a bug",
                null,
                false,
                false);
    }
}
