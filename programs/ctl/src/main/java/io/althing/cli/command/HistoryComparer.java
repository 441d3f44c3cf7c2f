package io.althing.cli.command;

import java.io.IOException;
import java.util.Map;

/// Compares two histories. The server program provides this service, because reading a store needs
/// the server's libraries.
public interface HistoryComparer {
    /// Stands for the cluster in `--endpoints`.
    String ENDPOINTS = "";

    /// Returns a text that says what each side has that the other lacks. A side is written as for
    /// `ctl history compare`, or is [#ENDPOINTS].
    ///
    /// @param flags the values of the flags of `ctl history compare`, by name
    /// @throws IOException if a side cannot be read
    String compare(CommonOptions commonOptions, String first, String second, Map<String, String> flags)
            throws IOException;
}
