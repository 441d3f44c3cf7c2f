package io.althing.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;

/// The disk of one member.
public sealed interface MemberDisk extends AutoCloseable permits FolderDisk, LoopDeviceDisk {
    Path directory();

    /// Deletes all data, as if the disk had been replaced by a new one.
    void erase() throws IOException;

    @Override
    void close();
}
