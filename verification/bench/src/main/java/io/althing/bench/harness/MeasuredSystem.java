package io.althing.bench.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A system with its recommended settings for production. Unless its version says otherwise, it
/// syncs each write before it responds.
public interface MeasuredSystem {
    /// Returns the name and version for reports. It downloads or builds the system if necessary.
    ///
    /// @throws IOException if the system cannot run here; the message gives the reason
    String prepare() throws IOException;

    /// Starts a new cluster in an empty folder, and waits until it serves.
    ///
    /// @param protocols the protocols that the load uses
    BenchCluster start(Path folder, int members, List<String> protocols) throws IOException;
}
