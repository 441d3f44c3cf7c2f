package io.althing.upgrade;

import java.util.Map;
import org.junit.jupiter.api.function.Executable;

/// Work that clients have begun before an upgrade, and finish after it.
public interface OpenWork {
    /// Returns the checks that the work is still open, by their names. A check throws if it fails.
    Map<String, Executable> checks();

    /// Returns the steps that finish the work, by their names.
    Map<String, Executable> lastSteps();

    void disconnect();
}
