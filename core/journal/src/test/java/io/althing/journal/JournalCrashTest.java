package io.althing.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.LocalDisk;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalCrashTest {
    private static final int SEEDS = 250 * Integer.getInteger("althing.effort", 1);

    @Test
    @Tag("extended")
    void aCrashAnywhereLosesNothingSynced() throws Exception {
        for (long seed = 1; seed <= SEEDS; seed++) {
            new CrashRun(seed).run();
        }
    }

    @Test
    void aResetIsAtomicWithACrashAtAnyPoint() throws Exception {
        SnapshotMetadata point = new SnapshotMetadata(new LogPosition(5, 1000), JournalTest.CONFIGURATION);
        int resets = 0;
        int crashes = 0;
        for (int operations = 0; operations < 40; operations++) {
            for (long seed = 1; seed <= 10; seed++) {
                MemoryDisk disk = new MemoryDisk();
                Journal journal = filled(disk);
                disk.failAfter = operations;
                try {
                    journal.reset(point);
                } catch (JournalWriteError e) {
                    crashes++;
                }
                RandomGenerator random =
                        RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
                disk.crash(random);
                Journal again = Journal.open(disk, JournalTest.HOME, JournalTest.IDENTITY, JournalTest.SMALL);
                if (again.start().equals(point)) {
                    resets++;
                    assertThat(again.lastIndex()).isEqualTo(1000);
                    assertThat(again.read(1001, 1 << 20)).isEmpty();
                    assertThat(again.configurations()).isEmpty();
                } else {
                    assertThat(again.start()).isEqualTo(JournalTest.INITIAL_POINT);
                    assertThat(again.read(1, 1 << 20)).hasSize(100);
                }
            }
        }
        assertThat(crashes).isPositive();
        assertThat(resets).isBetween(1, 399);
    }

    private static Journal filled(MemoryDisk disk) throws JournalException {
        Journal journal = Journal.create(
                disk, JournalTest.HOME, JournalTest.IDENTITY, JournalTest.SMALL, JournalTest.INITIAL_POINT);
        for (int i = 1; i <= 100; i++) {
            journal.append(null, List.of(JournalTest.entry(1, i)));
        }
        journal.sync();
        return journal;
    }

    @Test
    void aPreparedFileBecomesTheNextSegment(@TempDir Path directory) throws Exception {
        List<Runnable> steps = new ArrayList<>();
        JournalOptions options = new JournalOptions(3 << 20, 1 << 20);
        Path home = directory.resolve("journal");
        Journal journal =
                Journal.create(new LocalDisk(), home, JournalTest.IDENTITY, options, JournalTest.INITIAL_POINT);
        journal.prepareSegments(steps::add);
        byte[] payload = new byte[100_000];
        int index = 0;
        while (steps.isEmpty()) {
            index = append(journal, index, payload);
        }
        while (!steps.isEmpty()) {
            steps.removeFirst().run();
        }
        assertThat(Files.size(home.resolve("spare.new"))).isEqualTo(3 << 20);
        while (Files.exists(home.resolve("spare.new"))) {
            index = append(journal, index, payload);
        }
        assertThat(Files.size(home.resolve(JournalSegment.name(2)))).isEqualTo(3 << 20);
        while (steps.isEmpty()) {
            index = append(journal, index, payload);
        }
        steps.removeFirst().run();
        journal.close();
        Journal again = Journal.open(new LocalDisk(), home, JournalTest.IDENTITY, options);
        assertThat(again.lastIndex()).isEqualTo(index);
        assertThat(home.resolve("spare.new")).doesNotExist();
        again.close();
    }

    private static int append(Journal journal, int last, byte[] payload) {
        journal.append(null, List.of(new LogEntry(1, last + 1, io.althing.raft.log.EntryKind.COMMAND, payload)));
        journal.sync();
        return last + 1;
    }

    @Test
    void concurrentReadersSeeEntriesAsWritten(@TempDir Path directory) throws Exception {
        Journal journal = Journal.create(
                new LocalDisk(),
                directory.resolve("journal"),
                JournalTest.IDENTITY,
                JournalTest.SMALL,
                JournalTest.INITIAL_POINT);
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicInteger seen = new AtomicInteger();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            Future<Integer> reader = threads.submit(() -> readAll(journal, isDone, seen));
            RandomGenerator random =
                    RandomGeneratorFactory.of("L64X128MixRandom").create(7);
            long last = 0;
            // On a busy machine the reader may begin late.
            for (long term = 1; term <= 300 || (seen.get() == 0 && !reader.isDone() && term <= 100_000); term++) {
                long first = Math.max(journal.start().position().index() + 1, last - random.nextLong(5));
                for (long index = first; index < first + 10; index++) {
                    journal.append(null, List.of(JournalTest.entry(term, index)));
                    last = index;
                }
                journal.sync();
                if (term % 20 == 0) {
                    journal.compact(new SnapshotMetadata(new LogPosition(term, last - 1), JournalTest.CONFIGURATION));
                }
            }
            isDone.set(true);
            assertThat(reader.get()).isPositive();
        }
        journal.close();
    }

    private static int readAll(Journal journal, AtomicBoolean isDone, AtomicInteger seen) throws JournalException {
        while (!isDone.get()) {
            long next = journal.start().position().index() + 1;
            for (LogEntry logEntry : journal.read(next, 4000)) {
                assertThat(logEntry).isEqualTo(JournalTest.entry(logEntry.term(), logEntry.index()));
                assertThat(logEntry.index()).isEqualTo(next++);
                seen.incrementAndGet();
            }
        }
        return seen.get();
    }
}
