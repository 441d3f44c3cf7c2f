package io.althing.client.log;

import java.io.PrintWriter;
import java.io.Writer;
import java.lang.System.Logger.Level;

/// Calls the application's code, so that whatever it throws is logged and ends only that call.
///
/// Catching `RuntimeException` is not enough. A callback can throw an `Error`, such as a failed
/// assertion or a missing class, and code in Kotlin throws checked exceptions without declaring them.
public final class UserCode {
    private static final System.Logger LOG = System.getLogger(UserCode.class.getName());

    private UserCode() {}

    /// Runs a callback, and logs its failure as an error.
    ///
    /// @param name the subject of the log's message, such as "a listener of the service orders"
    public static void run(String name, Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) {
            LOG.log(Level.ERROR, name + " failed", printable(e));
        }
    }

    /// Returns the failure, or a substitute if the failure's own methods throw when it is printed.
    public static Throwable printable(Throwable failure) {
        try {
            failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
            return failure;
        } catch (Throwable e) {
            var substitute = new IllegalStateException(failure.getClass().getName() + ", whose text cannot be read");
            substitute.setStackTrace(failure.getStackTrace());
            return substitute;
        }
    }
}
