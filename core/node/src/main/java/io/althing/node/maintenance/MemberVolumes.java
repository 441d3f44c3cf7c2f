package io.althing.node.maintenance;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The file systems that a member writes to: that of the data directory, and that of the journal if
/// it is another one.
public final class MemberVolumes implements DiskSpaceMonitor.Volumes {
    private final FileStore data;
    private final FileStore journal;

    private MemberVolumes(FileStore data, FileStore journal) {
        this.data = data;
        this.journal = journal;
    }

    /// Looks up the file systems of the two directories.
    ///
    /// @throws IOException if a directory does not exist
    public static MemberVolumes of(Path dataDirectory, Path journalDirectory) throws IOException {
        return new MemberVolumes(Files.getFileStore(dataDirectory), Files.getFileStore(journalDirectory));
    }

    @Override
    public List<DiskSpaceMonitor.DiskSpace> space() throws IOException {
        List<DiskSpaceMonitor.DiskSpace> all = new ArrayList<>();
        all.add(space(DiskSpaceMonitor.DATA, data));
        if (!journal.equals(data)) {
            all.add(space(DiskSpaceMonitor.JOURNAL, journal));
        }
        return all;
    }

    private static DiskSpaceMonitor.DiskSpace space(String directory, FileStore volume) throws IOException {
        return new DiskSpaceMonitor.DiskSpace(directory, volume.getUsableSpace(), volume.getTotalSpace());
    }
}
