package io.althing.chaos.cluster;

import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A member's disk that is a plain folder on this machine. It does not support disk faults.
public final class FolderDisk implements MemberDisk {
    private final Path directory;

    public FolderDisk(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public void erase() throws IOException {
        FileTrees.empty(directory);
    }

    @Override
    public void close() {}
}
