package io.althing.tasks.wire;

/// Logs warnings and errors to the logger `io.althing.tasks`. The logging system is not initialised
/// until the first message.
public final class Log {
    private Log() {}

    public static void warn(String text) {
        System.getLogger("io.althing.tasks").log(System.Logger.Level.WARNING, text);
    }

    public static void error(String text, Throwable cause) {
        System.getLogger("io.althing.tasks").log(System.Logger.Level.ERROR, text, cause);
    }
}
