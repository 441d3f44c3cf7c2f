package io.althing.agent.node.oci;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The flags of a node that runs containers.
///
/// @param archives the folder with OCI archives; null for none
/// @param keepTime how long an image stays after its last pod has ended
public record OciSettings(@Nullable Path archives, List<String> insecureRegistries, Duration keepTime) {}
