package io.althing.platform.settings;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Converts the value of a setting into a path. Not every text is a path: without a locale, as in
/// most containers, Java accepts only ASCII in the names of files.
public final class PathSetting {
    private PathSetting() {}

    /// Parses a path.
    ///
    /// @throws IllegalArgumentException if the value is not a valid path. The message is that of
    ///     [#explain]
    public static Path parse(String value) {
        try {
            return Path.of(value);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(explain(e), e);
        }
    }

    /// Returns the cause and the next step, worded to follow the name of a flag.
    public static String explain(InvalidPathException failure) {
        return explain(failure, System.getProperty("sun.jnu.encoding", "UTF-8"));
    }

    /// @param encoding the character set in which the JVM encodes the names of files
    static String explain(InvalidPathException failure, String encoding) {
        String path = failure.getInput();
        String start = "leads to the path \"" + path.replaceAll("\\p{Cntrl}", "?") + "\", which ";
        return encoding.equals("UTF-8") || path.indexOf('\0') >= 0
                ? start + "is not valid (" + failure.getReason() + "): correct the value"
                : start + "has characters that the locale's character set " + encoding + " lacks: set the"
                        + " environment variable LC_ALL=C.UTF-8, or use only ASCII characters";
    }
}
