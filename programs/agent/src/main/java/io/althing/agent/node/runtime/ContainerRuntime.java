package io.althing.agent.node.runtime;

import java.io.InputStream;
import java.util.function.Consumer;

/// Starts containers. Restarts, probes, volumes and logs are the same for all runtimes, and are not
/// its work. Any thread.
public interface ContainerRuntime {
    /// Returns the name in the status of the node and in the ids of containers.
    String name();

    /// @param output reads what the container prints, until its end, on a thread of the runtime
    /// @throws ContainerException if nothing was started
    RunningContainer start(ContainerSpec spec, Consumer<InputStream> output) throws ContainerException;

    /// Kills all that an earlier agent with the same data directory has left running. Call it before
    /// the first start.
    ///
    /// @return how many processes were killed
    int removeLeftovers();
}
