package io.althing.agent.node.pod;

import io.althing.agent.node.runtime.PodFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Replaces all files of a volume atomically. It uses the kubelet's layout, because programs watch
/// that layout for changes: each name is a link into `..data`, and `..data` is a link to the
/// directory of the current version.
final class VolumeFiles {
    private static final String DATA = "..data";

    /// The content of one file.
    ///
    /// @param mode the POSIX permission bits, such as `0644`
    record Content(ByteBuffer bytes, int mode) {}

    private VolumeFiles() {}

    /// Replaces the content of a volume.
    ///
    /// @param files the new files by their paths relative to the volume
    static void replace(Path volume, Map<String, Content> files) throws IOException {
        Path version = Files.createTempDirectory(volume, "..");
        Set<Path> names = new TreeSet<>();
        try {
            for (Map.Entry<String, Content> each : files.entrySet()) {
                Path file = PodFiles.below(version, each.getKey());
                Files.createDirectories(file.getParent());
                Files.write(file, each.getValue().bytes().array());
                Files.setPosixFilePermissions(file, permissions(each.getValue().mode()));
                names.add(version.relativize(file).getName(0));
            }
            // The pod may run as another user, so make the directories readable by all. The pod's directory above
            // them keeps other users out.
            try (Stream<Path> tree = Files.walk(version)) {
                for (Path each : tree.filter(Files::isDirectory).toList()) {
                    PodFiles.setMode(each, "rwxr-xr-x");
                }
            }
        } catch (IOException e) {
            PodFiles.delete(version);
            throw e;
        }
        Path link = volume.resolve(DATA + "_tmp");
        Files.deleteIfExists(link);
        Files.move(
                Files.createSymbolicLink(link, version.getFileName()),
                volume.resolve(DATA),
                StandardCopyOption.ATOMIC_MOVE);
        for (Path name : names) {
            if (!Files.exists(volume.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(volume.resolve(name), Path.of(DATA).resolve(name));
            }
        }
        try (Stream<Path> entries = Files.list(volume)) {
            for (Path entry : entries.toList()) {
                if (!entry.equals(version) && !entry.endsWith(DATA) && !names.contains(entry.getFileName())) {
                    PodFiles.delete(entry);
                }
            }
        }
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        int bit = 0400;
        for (PosixFilePermission each : PosixFilePermission.values()) {
            if ((mode & bit) != 0) {
                permissions.add(each);
            }
            bit >>= 1;
        }
        return permissions;
    }
}
