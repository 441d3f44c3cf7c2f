package io.althing.agent.node.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Everything that a runtime needs to start a container, with all references already resolved.
///
/// @param id an id that is unique on the node and is a valid file name
/// @param container the container as the pod declares it
/// @param command the command; empty to use the command of the image
/// @param workingDirectory the working directory; empty for the default of the runtime
/// @param root a directory that only this container uses
/// @param mounts maps each `mountPath` to a file or directory of the node; the runtime creates a
///     missing one as a directory
/// @param view null if the container sees the machine as it is
public record ContainerSpec(
        String id,
        JsonNode container,
        List<String> command,
        List<String> arguments,
        Map<String, String> environment,
        String workingDirectory,
        Path root,
        Map<String, Mount> mounts,
        Privileges privileges,
        @Nullable PrivateView view) {
    /// A volume, or a part of it.
    ///
    /// @param source the volume or a path below it, which may contain links that a pod has created
    public record Mount(Path volume, Path source, boolean isReadOnly) {}
}
