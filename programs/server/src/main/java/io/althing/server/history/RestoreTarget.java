package io.althing.server.history;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.store.engine.DurableFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/// The data directory that a restore creates, and the folders in which the restore works.
///
/// The result is moved by renaming, which cannot cross a mount point. An existing directory may be
/// one, so the folders are inside it. Otherwise they are beside it.
///
/// @param directory an absolute path other than the root
public record RestoreTarget(Path directory, boolean worksInside) {
    private static final String STAGING = ".restoring";
    private static final String REPLAYING = ".replaying";
    private static final Set<String> NO_DATA = Set.of(STAGING, REPLAYING, "lost+found");

    public static RestoreTarget of(Path directory) {
        return new RestoreTarget(directory, Files.isDirectory(directory));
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
            makePrivate();
            Quarantine.moveIn(new LocalDisk(), staging(), directory);
        } else {
            DurableFiles.move(staging(), directory);
        }
    }

    private void makePrivate() throws IOException {
        try {
            Files.setPosixFilePermissions(directory, Files.getPosixFilePermissions(staging()));
        } catch (FileSystemException _) {
            // Only the owner may change the mode. A volume of another owner keeps its mode, as it does for `serve`.
        }
    }
}
