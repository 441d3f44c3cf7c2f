package io.althing.agent.node.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// What a runtime needs to start a container. All references are resolved.
///
/// @param id unique on the node, and a valid file name
/// @param command empty for that of the image
/// @param workingDirectory empty for the default of the runtime
/// @param root a directory for this container alone
/// @param mounts the file or directory of the node for each `mountPath`; the runtime creates a
///     missing one as a directory
public record ContainerSpec(
        String id,
        String image,
        List<String> command,
        List<String> arguments,
        Map<String, String> environment,
        String workingDirectory,
        Path root,
        Map<String, Path> mounts,
        Privileges privileges) {}
