package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// An open file of the journal.
record JournalSegment(long number, Path path, DiskFile file) {
    private static final String SUFFIX = ".journal";

    static String name(long number) {
        return String.format(Locale.ROOT, "%016x", number) + SUFFIX;
    }

    static boolean isSegment(String name) {
        return name.length() == 16 + SUFFIX.length() && name.endsWith(SUFFIX);
    }

    static long number(String name) {
        return Long.parseUnsignedLong(name, 0, 16, 16);
    }

    /// Returns the names of the segments, the oldest first. The directory need not exist.
    static List<String> names(Disk disk, Path directory) throws IOException {
        return disk.exists(directory)
                ? disk.list(directory).stream()
                        .filter(JournalSegment::isSegment)
                        .toList()
                : List.of();
    }

    /// Opens all segments for reading. After a failure, `opened` has the segments to close.
    static void openAll(Disk disk, Path directory, List<JournalSegment> opened) throws IOException {
        for (String name : names(disk, directory)) {
            Path path = directory.resolve(name);
            opened.add(new JournalSegment(number(name), path, disk.open(path, Disk.Open.READ)));
        }
    }

    /// Closes segments that were only read, or have been deleted.
    static void closeAll(List<JournalSegment> segments) {
        for (JournalSegment segment : segments) {
            try {
                segment.file.close();
            } catch (IOException _) {
                // No write is pending, so nothing can be lost.
            }
        }
    }

    /// Reads the header, and fails like [SegmentHeader#decode].
    SegmentHeader header() throws IOException, JournalException {
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        file.read(bytes, 0);
        return SegmentHeader.decode(path, bytes.flip());
    }
}
