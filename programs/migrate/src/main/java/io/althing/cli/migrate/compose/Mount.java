package io.althing.cli.migrate.compose;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A volume of a service, or a file that its Dockerfile copies into the image.
///
/// @param source the name of the volume, or the path as the file spells it
/// @param path the file or folder on this machine; null for a named volume
/// @param target the path in the container
record Mount(String source, @Nullable Path path, String target) {
    List<Path> files() {
        return path == null ? List.of() : ProjectFiles.filesAt(path);
    }
}
