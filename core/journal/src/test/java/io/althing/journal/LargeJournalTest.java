package io.althing.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.LocalDisk;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeJournalTest {
    private static final JournalIdentity IDENTITY = new JournalIdentity(1, 1, new UUID(1, 1));
    private static final JournalOptions OPTIONS = new JournalOptions(4 << 20, 1 << 20);
    private static final int ENTRIES = 96;

    static final class OpeningProgram {
        public static void main(String[] arguments) throws Exception {
            try (Journal journal = Journal.open(new LocalDisk(), Path.of(arguments[0]), IDENTITY, OPTIONS)) {
                System.out.print(journal.lastIndex());
            }
        }
    }

    @Test
    void aJournalThatIsLargerThanTheHeapOpens(@TempDir Path root) throws Exception {
        Path directory = root.resolve("journal");
        var start = new SnapshotMetadata(new LogPosition(0, 0), Configuration.of(List.of(new MemberId(1))));
        try (Journal journal = Journal.create(new LocalDisk(), directory, IDENTITY, OPTIONS, start)) {
            for (int index = 1; index <= ENTRIES; index++) {
                journal.append(null, List.of(new LogEntry(1, index, EntryKind.COMMAND, new byte[512 << 10])));
            }
        }
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "-XX:MaxDirectMemorySize=3m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OpeningProgram.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .endsWith(Integer.toString(ENTRIES));
        assertThat(process.waitFor()).isZero();
    }
}
