package io.althing.journal;

import static io.althing.journal.JournalTest.HOME;
import static io.althing.journal.JournalTest.IDENTITY;
import static io.althing.journal.JournalTest.INITIAL_POINT;
import static io.althing.journal.JournalTest.SMALL;
import static io.althing.journal.JournalTest.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Damage to the end of a journal, and what can be read from a damaged journal.
class JournalDamageTest {
    private final MemoryDisk disk = new MemoryDisk();

    /// Returns a journal with one synced batch for each entry. The zeros after the data are mostly
    /// cut off, so that copies are cheap.
    private Journal filled(int entries) throws JournalException {
        Journal journal = Journal.create(disk, HOME, IDENTITY, SMALL, INITIAL_POINT);
        for (int index = 1; index <= entries; index++) {
            journal.append(null, List.of(entry(1, index)));
            journal.sync();
        }
        disk.files().stream().map(disk::content).forEach(content -> content.now = Arrays.copyOf(content.now, 3_000));
        return journal;
    }

    private MemoryDisk with(Path file, UnaryOperator<byte[]> damage) {
        MemoryDisk copy = disk.copy();
        copy.content(file).now = damage.apply(copy.content(file).now);
        return copy;
    }

    private static byte[] flip(byte[] bytes, int at) {
        bytes[at] ^= (byte) (1 << at % 8);
        return bytes;
    }

    private static byte[] zero(byte[] bytes, int from, int to) {
        Arrays.fill(bytes, from, to, (byte) 0);
        return bytes;
    }

    private static void assertRefusedUnchanged(MemoryDisk damaged, JournalEnd end) {
        MemoryDisk before = damaged.copy();
        assertThatThrownBy(() -> JournalRecovery.read(damaged, HOME, IDENTITY, SMALL, end))
                .isInstanceOfSatisfying(
                        JournalException.class, e -> assertThat(e.isDamage()).isTrue());
        assertThat(damaged.files()).isEqualTo(before.files());
        before.files().forEach(file -> assertThat(damaged.content(file).now).isEqualTo(before.content(file).now));
    }

    @Test
    void everyDamageBeforeTheRecordedEndIsRefused() throws Exception {
        JournalEnd end = filled(22).syncedEnd();
        assertThat(end.segment()).isEqualTo(2);
        Path newest = disk.files().getLast();
        for (int offset = 0; offset < end.offset(); offset++) {
            int at = offset;
            assertRefusedUnchanged(with(newest, bytes -> flip(bytes, at)), end);
            assertRefusedUnchanged(with(newest, bytes -> Arrays.copyOf(bytes, at)), end);
            assertRefusedUnchanged(with(newest, bytes -> zero(bytes, at, bytes.length)), end);
        }
        MemoryDisk without = disk.copy();
        without.delete(newest);
        assertRefusedUnchanged(without, end);
    }

    @Test
    void zerosBeforeLaterBatchesAreNotTakenForTheEnd() throws Exception {
        Journal journal = Journal.create(disk, HOME, IDENTITY, SMALL, INITIAL_POINT);
        int first = (int) journal.syncedEnd().offset();
        for (int index = 1; index <= 3; index++) {
            journal.append(null, List.of(entry(1, index)));
            journal.sync();
        }
        MemoryDisk damaged = with(disk.files().getLast(), bytes -> zero(bytes, first, first + 16));

        assertThatThrownBy(() -> Journal.open(damaged, HOME, IDENTITY, SMALL)).hasMessageContaining("damaged");
    }

    /// Version 1.0 opens the journal without the recorded end, and leaves that record as it is.
    @Test
    void aRecordedEndStaysTrueAfterAnyCrashAndLaterRuns() throws Exception {
        Random random = new Random(1);
        Journal journal = Journal.create(disk, HOME, IDENTITY, SMALL, INITIAL_POINT);
        List<JournalEnd> ends = new ArrayList<>();
        for (int run = 0; run < 12; run++) {
            for (int write = 0; write < 10; write++) {
                journal.append(null, List.of(entry(1, journal.lastIndex() + 1)));
                if (random.nextBoolean()) {
                    journal.sync();
                }
            }
            ends.add(journal.syncedEnd());
            disk.crash(random);
            for (JournalEnd end : ends) {
                JournalRecovery.read(disk, HOME, IDENTITY, SMALL, end).close();
            }
            journal = Journal.open(disk, HOME, IDENTITY, SMALL);
        }
    }

    @Test
    void aScanReadsASegmentInSmallParts() throws Exception {
        var options = new JournalOptions(8 << 20, 1 << 20);
        Journal journal = Journal.create(disk, HOME, IDENTITY, options, INITIAL_POINT);
        for (int index = 1; index <= 12; index++) {
            journal.append(null, List.of(new LogEntry(1, index, EntryKind.COMMAND, new byte[index * 30_000])));
        }
        Path file = disk.files().getLast();
        byte[] content = disk.content(file).now;
        var header = SegmentHeader.decode(file, ByteBuffer.wrap(content));
        SegmentScan.Source source = (into, position) -> {
            assertThat(into.capacity()).isLessThan(400_000);
            into.put(content, (int) position, into.remaining());
        };
        var scan = new SegmentScan(source, content.length, 1, header.chain(), options.recordMaxBytes());
        int batches = 0;
        while (scan.next() != null) {
            batches++;
        }
        assertThat(batches).isEqualTo(13);
        assertThat(scan.dataEnd()).isEqualTo(scan.end());
    }

    private static List<LogEntry> salvage(MemoryDisk from, LogPosition applied) throws IOException, JournalException {
        var entries = new ArrayList<LogEntry>();
        try (var salvage = JournalSalvage.read(from, HOME, SMALL, applied)) {
            while (salvage.entry(applied.index() + 1 + entries.size()) instanceof LogEntry next) {
                entries.add(next);
            }
        }
        return entries;
    }

    @Test
    void aSalvageLosesOnlyTheEntriesFromADamagedUnappliedOneOn() throws Exception {
        Journal journal = filled(40);
        List<LogEntry> all = journal.read(1, 1 << 20);
        var applied = new LogPosition(1, 25);
        for (Path file : disk.files()) {
            byte[] content = disk.content(file).now;
            var scan = SegmentScan.of(content, SegmentHeader.decode(file, ByteBuffer.wrap(content)), 1 << 16);
            for (int from = 0; scan.next() instanceof SegmentScan.Batch batch; from = batch.end()) {
                JournalRecord last = batch.records().getLast().record();
                int kept = last.kind().isEntry() && last.index() > 25 ? (int) last.index() - 1 : 40;
                for (int offset = from; offset < batch.end(); offset += 7) {
                    int at = offset;
                    assertThat(salvage(with(file, bytes -> flip(bytes, at)), applied))
                            .as("%s at %d", file, at)
                            .isEqualTo(all.subList(25, kept));
                }
            }
        }
    }

    @Test
    void aSalvageNeverJoinsTheLogsOfTwoLeaders() throws Exception {
        Journal journal = Journal.create(disk, HOME, IDENTITY, SMALL, INITIAL_POINT);
        journal.append(null, List.of(entry(1, 1), entry(1, 2)));
        journal.sync();
        int replacement = (int) journal.syncedEnd().offset();
        journal.append(null, List.of(entry(2, 2)));
        journal.append(null, List.of(entry(2, 3)));
        MemoryDisk damaged = with(disk.files().getLast(), bytes -> flip(bytes, replacement + 30));

        assertThat(salvage(disk, LogPosition.ZERO)).containsExactly(entry(1, 1), entry(2, 2), entry(2, 3));
        assertThat(salvage(damaged, LogPosition.ZERO)).containsExactly(entry(1, 1), entry(1, 2));
        assertThat(salvage(disk, new LogPosition(1, 2))).isEmpty();
    }
}
