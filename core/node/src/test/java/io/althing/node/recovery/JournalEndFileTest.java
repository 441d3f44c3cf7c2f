package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.Journal;
import io.althing.journal.JournalIdentity;
import io.althing.journal.JournalOptions;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.raft.Raft.RaftStatus;
import io.althing.raft.RaftRole;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalEndFileTest {
    private final Disk disk = new LocalDisk();

    @TempDir
    Path root;

    private JournalEndFile.Content synced;

    private DataDirectory directory(long id) {
        var identity = new JournalIdentity(1, 2, new UUID(id, id));
        var bootstrap = BootstrapInfo.forExistingCluster(List.of());
        return new DataDirectory(root, root.resolve("journal"), identity, bootstrap, true, () -> {});
    }

    @BeforeEach
    void syncOneOfTwoEntries() throws Exception {
        DataDirectory own = directory(1);
        try (var journal = Journal.create(
                disk,
                own.journal(),
                own.identity(),
                JournalOptions.DEFAULT,
                own.bootstrap().start())) {
            var file = new JournalEndFile(disk, own, journal);
            journal.append(null, List.of(new LogEntry(1, 1, EntryKind.NOOP, new byte[0])));
            journal.sync();
            synced = new JournalEndFile.Content(journal.syncedEnd(), 1);
            journal.append(null, List.of(new LogEntry(1, 2, EntryKind.NOOP, new byte[0])));
            var last = new LogPosition(1, 2);
            file.close(new RaftStatus(
                    new MemberId(2),
                    RaftRole.FOLLOWER,
                    1,
                    null,
                    null,
                    last,
                    1,
                    2,
                    journal.start().configuration(),
                    0));
        }
    }

    private void flip(int offset) throws Exception {
        Path file = root.resolve(JournalEndFile.NAME);
        byte[] content = Files.readAllBytes(file);
        content[offset] ^= 1;
        Files.write(file, content);
    }

    @Test
    void theFileIsNeverAheadOfTheSyncedEntries() throws Exception {
        assertThat(JournalEndFile.read(disk, directory(1))).isEqualTo(synced);
        assertThat(synced.end().lastIndex()).isOne();
    }

    @Test
    void oneTornCopyIsHarmlessAndTwoAreDamage() throws Exception {
        flip(20);
        assertThat(JournalEndFile.read(disk, directory(1))).isEqualTo(synced);
        flip(4096 + 20);
        assertThatThrownBy(() -> JournalEndFile.read(disk, directory(1))).isInstanceOf(CorruptDataException.class);
        flip(20);
        assertThat(JournalEndFile.read(disk, directory(1))).isEqualTo(synced);
    }

    /// Version 1.0 leaves the file in place when it repairs a member.
    @Test
    void theFileOfAnEarlierMemberIsIgnored() throws Exception {
        assertThat(JournalEndFile.read(disk, directory(2))).isEqualTo(new JournalEndFile.Content(null, 0));
    }
}
