package io.althing.bench.system;

import io.althing.bench.load.BenchOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// A system that can be measured. It runs with the production settings that its documentation
/// recommends, and syncs every write before the acknowledgement.
public interface ComparedSystem {
    /// Returns the system's name on the command line and in tables.
    String name();

    /// Returns the reason why the system cannot run here, or empty if it can. This may download or
    /// build the system, which takes minutes.
    Optional<String> unavailableReason();

    /// Returns the system's name with its version, for reports.
    String version() throws IOException;

    Set<BenchOperation> supportedOperations();

    SystemApi api();

    /// Starts a new cluster and waits until it serves.
    ///
    /// @param folder an empty folder for data and logs
    BenchCluster start(Path folder, int members) throws IOException;
}
