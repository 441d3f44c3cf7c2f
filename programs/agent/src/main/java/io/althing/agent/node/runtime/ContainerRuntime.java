package io.althing.agent.node.runtime;

import java.io.InputStream;
import java.util.function.Consumer;

/// Starts containers. Restarts, probes, volumes and logs are handled outside of the runtime, in the
/// same way for all runtimes. Implementations must be thread-safe.
public interface ContainerRuntime {
    /// Returns the name of the runtime, as it appears in the status of the node and in container
    /// ids.
    String name();

    /// Starts a container.
    ///
    /// @param output is called on a thread of the runtime, and must read the container's output to
    ///     its end
    /// @throws ContainerException if the container could not be started
    RunningContainer start(ContainerSpec spec, Consumer<InputStream> output) throws ContainerException;

    /// Kills all processes that an earlier agent with the same data directory has left running.
    /// Call it before starting the first container.
    ///
    /// @return the number of killed processes
    int removeLeftovers();
}
