package io.althing.tasks.wire;

/// Warnings for the user, through the logger `io.althing.tasks`. Logging starts with the first one.
public final class Log {
    private Log() {}

    public static void warn(String text) {
        System.getLogger("io.althing.tasks").log(System.Logger.Level.WARNING, text);
    }

    public static void error(String text, Throwable cause) {
        System.getLogger("io.althing.tasks").log(System.Logger.Level.ERROR, text, cause);
    }
}
