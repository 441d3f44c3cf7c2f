package io.althing.cli.local;

import java.io.PrintStream;

/// Thrown when a launcher command fails. The message says what is wrong and what to do.
public final class LauncherException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean isMisuse;

    private LauncherException(String message, boolean isMisuse) {
        super(message, null, false, false);
        this.isMisuse = isMisuse;
    }

    public static LauncherException failed(String message) {
        return new LauncherException(message, false);
    }

    /// Returns an exception for invalid arguments. Its exit code is 2.
    public static LauncherException misused(String message) {
        return new LauncherException(message, true);
    }

    /// Prints the message, and returns the exit code of the command.
    public int report(Launcher launcher, PrintStream err) {
        err.println("althing: " + getMessage());
        if (isMisuse) {
            err.println("Try '" + launcher.name() + " help'.");
        }
        return isMisuse ? 2 : 1;
    }
}
