package io.althing.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.disk.LocalDisk;
import io.althing.raft.HardState;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    static final JournalIdentity IDENTITY = new JournalIdentity(1, 2, new UUID(3, 4));
    static final JournalOptions SMALL = new JournalOptions(2000, 1 << 16);
    static final Configuration CONFIGURATION = Configuration.of(List.of(new MemberId(2)));
    static final SnapshotMetadata INITIAL_POINT = new SnapshotMetadata(LogPosition.ZERO, CONFIGURATION);
    static final Path HOME = Path.of("journal");

    private final MemoryDisk disk = new MemoryDisk();

    static LogEntry entry(long term, long index) {
        byte[] payload = new byte[(int) (index * 7 % 40)];
        Arrays.fill(payload, (byte) (term * 31 + index));
        return new LogEntry(term, index, EntryKind.COMMAND, payload);
    }

    private static Journal open(MemoryDisk disk) throws JournalException {
        return Journal.open(disk, HOME, IDENTITY, SMALL);
    }

    private Journal create() throws JournalException {
        return Journal.create(disk, HOME, IDENTITY, SMALL, INITIAL_POINT);
    }

    private static void appendOne(Journal journal, long term, long index) {
        journal.append(null, List.of(entry(term, index)));
        journal.sync();
    }

    @Test
    void syncedDataIsRecovered() throws Exception {
        Journal journal = create();
        journal.append(new HardState(3, new MemberId(2)), List.of(entry(3, 1), entry(3, 2)));
        journal.sync();
        appendOne(journal, 4, 3);
        Journal again = open(disk.copy());
        assertThat(again.hardState()).isEqualTo(new HardState(3, new MemberId(2)));
        assertThat(again.lastIndex()).isEqualTo(3);
        assertThat(again.terms()).containsExactly(new TermRun(1, 3), new TermRun(3, 4));
        assertThat(again.read(1, 1 << 20)).containsExactly(entry(3, 1), entry(3, 2), entry(4, 3));
        assertThat(again.findings()).isEmpty();
    }

    @Test
    void largeBatchesAreWrittenWithoutZeros() throws Exception {
        var options = new JournalOptions(4 << 20, 2 << 20);
        var preparations = new ArrayList<Runnable>();
        Journal journal = Journal.create(disk, HOME, IDENTITY, options, INITIAL_POINT);
        journal.prepareSegments(preparations::add);
        long bytes = 0;
        for (int index = 1; index <= 3; index++) {
            bytes += journal.append(null, List.of(new LogEntry(1, index, EntryKind.COMMAND, new byte[1 << 20])));
        }
        appendOne(journal, 1, 4);
        assertThat(journal.sizeBytes()).isBetween(bytes, bytes + 1_000);
        assertThat(preparations).isEmpty();
        Journal again = Journal.open(disk.copy(), HOME, IDENTITY, options);
        assertThat(again.read(1, 4 << 20)).hasSize(4).isEqualTo(journal.read(1, 4 << 20));
        assertThat(again.findings()).isEmpty();

        for (int index = 5; index <= 20; index++) {
            appendOne(journal, 1, index);
        }
        assertThat(journal.sizeBytes()).isGreaterThan(bytes + 100_000);
        assertThat(preparations).hasSize(1);
    }

    @Test
    void anOverlappingAppendReplacesTheRest() throws Exception {
        Journal journal = create();
        journal.append(null, List.of(entry(1, 1), entry(1, 2), entry(1, 3)));
        journal.append(null, List.of(entry(2, 2)));
        journal.sync();
        assertThat(journal.read(1, 1 << 20)).containsExactly(entry(1, 1), entry(2, 2));
        Journal again = open(disk.copy());
        assertThat(again.read(1, 1 << 20)).containsExactly(entry(1, 1), entry(2, 2));
        assertThat(again.terms()).containsExactly(new TermRun(1, 1), new TermRun(2, 2));
    }

    @Test
    void aGapIsRefused() throws Exception {
        Journal journal = create();
        assertThatThrownBy(() -> journal.append(null, List.of(entry(1, 2))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theSpaceOfDeletedSegmentsIsFreedInTheBackground() throws Exception {
        var background = new ArrayList<Runnable>();
        Journal journal = create();
        for (int i = 1; i <= 300; i++) {
            appendOne(journal, 1, i);
        }
        journal.prepareSegments(background::add);
        int filesBefore = disk.files().size();

        journal.compact(new SnapshotMetadata(new LogPosition(1, 250), CONFIGURATION));

        assertThat(disk.deletedOpenFiles())
                .isPositive()
                .isEqualTo(filesBefore - disk.files().size());
        assertThat(journal.read(1, 1)).isEmpty();
        background.forEach(Runnable::run);
        assertThat(disk.deletedOpenFiles()).isZero();
    }

    @Test
    void compactingDeletesSegmentsAndKeepsLaterEntries() throws Exception {
        Journal journal = create();
        for (int i = 1; i <= 300; i++) {
            appendOne(journal, 1, i);
        }
        long before = journal.sizeBytes();
        journal.compact(new SnapshotMetadata(new LogPosition(1, 250), CONFIGURATION));
        assertThat(journal.sizeBytes()).isLessThan(before / 2);
        assertThat(journal.read(250, 1)).isEmpty();
        assertThat(journal.read(251, 1)).containsExactly(entry(1, 251));
        for (int reopened = 0; reopened < 3; reopened++) {
            Journal again = open(disk);
            assertThat(again.start().position()).isEqualTo(new LogPosition(1, 250));
            assertThat(again.terms()).containsExactly(new TermRun(251, 1));
            assertThat(again.read(251, 1 << 20)).hasSize(50 + reopened);
            appendOne(again, 1, 301 + reopened);
            assertThat(again.lastIndex()).isEqualTo(301 + reopened);
        }
    }

    @Test
    void aResetDropsAllEntries() throws Exception {
        Journal journal = create();
        for (int i = 1; i <= 100; i++) {
            appendOne(journal, 1, i);
        }
        journal.reset(new SnapshotMetadata(new LogPosition(5, 1000), CONFIGURATION));
        appendOne(journal, 6, 1001);
        Journal again = open(disk);
        assertThat(again.start().position()).isEqualTo(new LogPosition(5, 1000));
        assertThat(again.read(1001, 1 << 20)).containsExactly(entry(6, 1001));
        assertThat(again.terms()).containsExactly(new TermRun(1001, 6));
        assertThat(again.read(50, 100)).isEmpty();
    }

    @Test
    void aTruncatedFileLosesOnlyItsLastEntries() throws Exception {
        Journal journal = Journal.create(disk, HOME, IDENTITY, JournalOptions.DEFAULT, INITIAL_POINT);
        for (int i = 1; i <= 6; i++) {
            appendOne(journal, 1, i);
        }
        Path file = disk.files().getLast();
        int end = endOfData(disk.content(file).now);
        int seen = 0;
        for (int length = SegmentHeader.BYTES + 1; length <= end; length++) {
            MemoryDisk cut = disk.copy();
            cut.content(file).now = Arrays.copyOf(cut.content(file).now, length);
            try {
                Journal again = open(cut);
                List<LogEntry> entries = again.read(1, 1 << 20);
                assertThat(entries).isEqualTo(expected(entries.size()));
                assertThat(entries.size()).isGreaterThanOrEqualTo(seen);
                seen = entries.size();
            } catch (JournalException e) {
                // Only without the complete first batch the journal cannot be opened.
                assertThat(seen).isZero();
                assertThat(e).hasMessageContaining("damaged");
            }
        }
        assertThat(seen).isEqualTo(6);
    }

    @Test
    void aFlippedBitIsDetectedOrHarmless() throws Exception {
        Journal journal = Journal.create(disk, HOME, IDENTITY, JournalOptions.DEFAULT, INITIAL_POINT);
        for (int i = 1; i <= 5; i++) {
            appendOne(journal, 1, i);
        }
        Path file = disk.files().getLast();
        int end = endOfData(disk.content(file).now);
        int lastBatch = end
                - (BatchHeader.RECORD_BYTES
                        + JournalRecord.OVERHEAD_BYTES
                        + entry(1, 5).payload().length);
        // One bit of each byte, at all eight places in turn.
        for (int bit = 0; bit < end * 8; bit += bit % 8 == 7 ? 1 : 9) {
            MemoryDisk flipped = disk.copy();
            flipped.content(file).now[bit / 8] ^= (byte) (1 << bit % 8);
            boolean isAcknowledged = bit / 8 < lastBatch;
            try {
                Journal again = open(flipped);
                List<LogEntry> entries = again.read(1, 1 << 20);
                assertThat(isAcknowledged)
                        .as("bit %d: damage to synced data must be detected", bit)
                        .isFalse();
                assertThat(entries).as("bit %d", bit).isEqualTo(expected(4));
                assertThat(again.findings()).hasSize(1);
            } catch (JournalException e) {
                assertThat(isAcknowledged)
                        .as("bit %d: a torn tail must not stop the member: %s", bit, e.getMessage())
                        .isTrue();
            }
        }
    }

    /// The offset after the last byte that is not zero.
    private static int endOfData(byte[] bytes) {
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static List<LogEntry> expected(int count) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            entries.add(entry(1, i));
        }
        return entries;
    }

    @Test
    void swappedBatchesAreDetected() throws Exception {
        Journal journal = Journal.create(disk, HOME, IDENTITY, JournalOptions.DEFAULT, INITIAL_POINT);
        for (int i = 1; i <= 4; i++) {
            journal.append(null, List.of(new LogEntry(1, i, EntryKind.COMMAND, new byte[] {(byte) i, 1, 1, 1})));
            journal.sync();
        }
        Path file = disk.files().getLast();
        byte[] bytes = disk.content(file).now;
        int end = endOfData(bytes);
        int size = BatchHeader.RECORD_BYTES + JournalRecord.OVERHEAD_BYTES + 4;
        byte[] second = Arrays.copyOfRange(bytes, end - 3 * size, end - 2 * size);
        byte[] third = Arrays.copyOfRange(bytes, end - 2 * size, end - size);
        System.arraycopy(third, 0, bytes, end - 3 * size, size);
        System.arraycopy(second, 0, bytes, end - 2 * size, size);
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void anotherMembersJournalIsRefused() throws Exception {
        create().close();
        JournalIdentity other = new JournalIdentity(1, 9, new UUID(3, 4));
        assertThatThrownBy(() -> Journal.open(disk, HOME, other, SMALL))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("belongs to another member 2");
    }

    @Test
    void aMissingSegmentIsDetected() throws Exception {
        Journal journal = create();
        for (int i = 1; i <= 200; i++) {
            appendOne(journal, 1, i);
        }
        List<Path> files = disk.files();
        assertThat(files.size()).isGreaterThan(3);
        MemoryDisk middle = disk.copy();
        middle.delete(files.get(1));
        assertThatThrownBy(() -> open(middle)).isInstanceOf(JournalException.class);
        MemoryDisk first = disk.copy();
        first.delete(files.getFirst());
        assertThatThrownBy(() -> open(first))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("missing");
    }

    @Test
    void aFailedSyncClosesTheJournalForGood() throws Exception {
        Journal journal = create();
        disk.failAfter = 1;
        journal.append(null, List.of(entry(1, 1)));
        assertThatThrownBy(journal::sync).isInstanceOf(JournalWriteError.class);
        disk.failAfter = -1;
        assertThatThrownBy(journal::sync).isInstanceOf(JournalWriteError.class);
        assertThatThrownBy(() -> journal.append(null, List.of(entry(1, 2)))).isInstanceOf(JournalWriteError.class);
    }

    @Test
    void theJournalWorksOnTheLocalDisk(@TempDir Path directory) throws Exception {
        LocalDisk real = new LocalDisk();
        Path home = directory.resolve("journal");
        Journal journal = Journal.create(real, home, IDENTITY, SMALL, INITIAL_POINT);
        for (int i = 1; i <= 200; i++) {
            appendOne(journal, 1, i);
        }
        journal.compact(new SnapshotMetadata(new LogPosition(1, 150), CONFIGURATION));
        journal.close();
        Journal again = Journal.open(real, home, IDENTITY, SMALL);
        assertThat(again.read(151, 1 << 20)).hasSize(50);
        again.close();
        try (AutoCloseable lock = real.lock(directory.resolve("lock"))) {
            assertThat(lock).isNotNull();
            assertThatThrownBy(() -> real.lock(directory.resolve("lock"))).hasMessageContaining("held");
        }
    }

    @Test
    void aJournalOfAnEarlierBuildIsRefusedAndIsNoDamage() throws Exception {
        appendOne(Journal.create(disk, HOME, IDENTITY, JournalOptions.DEFAULT, INITIAL_POINT), 1, 1);
        var content = disk.content(disk.files().getLast());
        int checksumAt = SegmentHeader.BYTES - Integer.BYTES;
        var header = ByteBuffer.wrap(content.now).putInt(Long.BYTES, 1);
        var checksum = new CRC32C();
        checksum.update(content.now, 0, checksumAt);
        header.putInt(checksumAt, (int) checksum.getValue());
        byte[] before = content.now.clone();
        assertThatThrownBy(() -> open(disk))
                .hasMessageContaining("another build of Althing, in format 1")
                .isInstanceOfSatisfying(
                        JournalException.class, e -> assertThat(e.isDamage()).isFalse());
        assertThat(content.now).isEqualTo(before);
    }
}
