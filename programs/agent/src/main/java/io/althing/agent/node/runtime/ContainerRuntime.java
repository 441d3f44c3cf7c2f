package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Starts containers. Restarts, probes, volumes and logs are handled outside of the runtime, in the
/// same way for all runtimes. Implementations must be thread-safe.
public interface ContainerRuntime {
    /// Returns the name and version of the runtime, as they appear in the status of the node.
    String name();

    /// Returns whether pods have their own files, users and ports, and run from images.
    boolean isolates();

    /// Returns the network of the pods, or null if they use that of the machine.
    default @Nullable PodNetwork network() {
        return null;
    }

    /// Checks that this runtime supports what a pod requests.
    default void admit(ObjectNode pod) throws ContainerException {}

    /// Creates the sandbox of a pod.
    PodSandbox open(JsonNode pod) throws IOException;

    /// Does periodic work, such as removing unused images. Call it every few seconds.
    default void maintain() {}

    /// Releases the network, after all pods have ended.
    default void shutDown() {}

    /// Kills all processes that an earlier agent with the same data directory has left running.
    /// Call it before starting the first container.
    ///
    /// @return the number of killed processes or containers
    int removeLeftovers();
}
