package io.althing.server.history;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.store.engine.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/// The data directory that a restore creates, and the folders in which the restore works.
///
/// These folders must be on the directory's file system, because the result is moved by renaming.
/// So they are beside the directory, or inside it if it is a mount point or a symbolic link.
///
/// @param directory an absolute path other than the root
public record RestoreTarget(Path directory, boolean worksInside) {
    private static final String STAGING = ".restoring";
    private static final String REPLAYING = ".replaying";
    private static final Set<String> NO_DATA = Set.of(STAGING, REPLAYING, "lost+found");

    public static RestoreTarget of(Path directory) throws IOException {
        return new RestoreTarget(
                directory,
                Files.isDirectory(directory)
                        && (Files.isSymbolicLink(directory)
                                || !Files.getFileStore(directory).equals(Files.getFileStore(directory.getParent()))));
    }

    /// Returns the folder in which the restored data is written.
    public Path staging() {
        return workFolder(STAGING);
    }

    /// Returns the folder for a snapshot that must first be replayed, decrypted or written.
    public Path replaying() {
        return workFolder(REPLAYING);
    }

    private Path workFolder(String suffix) {
        return worksInside ? directory.resolve(suffix) : directory.resolveSibling(directory.getFileName() + suffix);
    }

    public boolean isOccupied() throws IOException {
        if (!Files.isDirectory(directory)) {
            return Files.exists(directory);
        }
        try (Stream<Path> content = Files.list(directory)) {
            return content.anyMatch(each -> !worksInside || !NO_DATA.contains(String.valueOf(each.getFileName())));
        }
    }

    /// Moves the restored data into the directory, which must not be occupied. No member starts in
    /// a directory that has only a part of it.
    public void fill() throws IOException, MemberStartException {
        if (worksInside) {
            Quarantine.moveIn(new LocalDisk(), staging(), directory);
        } else {
            DurableFiles.move(staging(), directory);
        }
    }
}
