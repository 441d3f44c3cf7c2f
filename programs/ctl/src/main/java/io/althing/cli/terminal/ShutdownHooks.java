package io.althing.cli.terminal;

/// Removes shutdown hooks, which a signal can start at any time.
public final class ShutdownHooks {
    private ShutdownHooks() {}

    /// Returns false if the JVM is shutting down, so that the hook is already running.
    public static boolean cancel(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }
}
