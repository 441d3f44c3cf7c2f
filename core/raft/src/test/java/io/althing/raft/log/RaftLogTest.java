package io.althing.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class RaftLogTest {
    private static final Configuration FOUNDING = Configuration.of(List.of(new MemberId(1), new MemberId(2)));
    private static final long WINDOW_MAX_BYTES = 300;
    private static final int SEEDS = 80 * Integer.getInteger("althing.effort", 1);
    private static final int STEPS = 300;
    private static final int TERM_STEP_MAX = 3;

    private static RaftLog empty() {
        SnapshotMetadata start = new SnapshotMetadata(LogPosition.ZERO, FOUNDING);
        return new RaftLog(start, List.of(), 0, List.of(), 0, List.of(), WINDOW_MAX_BYTES);
    }

    private static RaftLog ofOneTerm(int entries) {
        RaftLog log = empty();
        List<LogEntry> all = new ArrayList<>();
        for (int i = 1; i <= entries; i++) {
            all.add(LogEntry.noop(1, i));
        }
        log.append(all);
        return log;
    }

    /// A random sequence of operations on the log and on the model.
    private static final class Run {
        final long seed;
        final RandomGenerator random;
        final RaftLog log = empty();
        final ModelLog model = new ModelLog(FOUNDING);
        long sequence;
        long persisted;

        Run(long seed) {
            this.seed = seed;
            this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        }

        private long between(long from, long to) {
            return from + random.nextLong(to - from + 1);
        }

        void step() {
            switch (random.nextInt(14)) {
                case 0 -> {
                    if (model.commitIndex < model.lastIndex()) {
                        append(between(model.commitIndex + 1, model.lastIndex()));
                    }
                }
                case 1, 2, 3, 4 -> append(model.lastIndex() + 1);
                case 5, 6, 7 -> persist();
                case 8, 9 -> commit();
                case 10, 11 -> {
                    model.appliedIndex = between(model.appliedIndex, model.commitIndex);
                    log.applied(model.appliedIndex, between(1, model.lastIndex() + 1));
                }
                case 12 -> {
                    model.startIndex = between(model.startIndex, model.appliedIndex);
                    log.compacted(model.point(model.startIndex));
                }
                default -> {
                    if (random.nextInt(10) == 0) {
                        restart();
                    }
                }
            }
        }

        /// Appends new entries from this index on, with other terms than the entries they replace.
        private void append(long firstIndex) {
            long term = Math.max(1, termBefore(firstIndex)) + random.nextInt(TERM_STEP_MAX);
            term += firstIndex <= model.lastIndex() && term == model.term(firstIndex) ? 1 : 0;
            List<LogEntry> entries = new ArrayList<>();
            for (int i = 0; i <= random.nextInt(6); i++) {
                entries.add(ModelLog.entry(term, firstIndex + i));
                term += random.nextInt(8) == 0 ? 1 : 0;
            }
            log.append(entries);
            model.append(entries);
            sequence++;
            log.handedToJournal(sequence);
            model.handedOver(sequence);
        }

        private long termBefore(long index) {
            return index == 1 ? 0 : model.at(index - 1).term();
        }

        private void persist() {
            persisted = between(persisted, sequence);
            log.persisted(persisted);
            model.persisted(persisted);
        }

        private void commit() {
            long index = between(model.commitIndex, model.lastIndex());
            List<LogEntry> expected = model.range(model.commitIndex + 1, index);
            assertThat(log.commit(index)).as("seed %d", seed).isEqualTo(expected);
            model.commitIndex = index;
        }

        /// A leader whose log differs after the committed part sends a snapshot.
        private void restart() {
            List<LogEntry> prefix = new ArrayList<>(model.range(1, model.commitIndex));
            long term = Math.max(1, termBefore(model.commitIndex + 1)) + TERM_STEP_MAX;
            for (int i = 0; i < 1 + random.nextInt(5); i++) {
                prefix.add(ModelLog.entry(term, prefix.size() + 1));
            }
            model.restart(prefix);
            log.restart(model.point(prefix.size()));
        }

        void check() {
            String where = "seed " + seed;
            assertThat(log.startIndex()).as(where).isEqualTo(model.startIndex);
            assertThat(log.lastIndex()).as(where).isEqualTo(model.lastIndex());
            assertThat(log.last()).as(where).isEqualTo(new LogPosition(model.term(model.lastIndex()), log.lastIndex()));
            assertThat(log.commitIndex()).as(where).isEqualTo(model.commitIndex);
            assertThat(log.durableIndex()).as(where).isEqualTo(model.durableIndex());
            assertThat(log.configuration()).as(where).isEqualTo(model.configurationAt(model.lastIndex()));
            assertThat(log.committedConfiguration()).as(where).isEqualTo(model.configurationAt(model.commitIndex));
            assertThat(log.isConfigurationPending())
                    .as(where)
                    .isEqualTo(model.range(model.commitIndex + 1, model.lastIndex()).stream()
                            .anyMatch(logEntry -> logEntry.kind() == EntryKind.CONFIGURATION));
            checkEntries(where);
            checkGuesses(where);
        }

        private void checkEntries(String where) {
            long inWindowBytes = 0;
            for (long index = Math.max(0, model.startIndex - 2); index <= model.lastIndex() + 2; index++) {
                assertThat(log.term(index)).as("%s, term at %d", where, index).isEqualTo(model.term(index));
                boolean isUnapplied = index > model.appliedIndex && index <= model.lastIndex();
                assertThat(log.isInWindow(index) || !isUnapplied)
                        .as("%s, %d is in memory until it is applied", where, index)
                        .isTrue();
                if (log.isInWindow(index)) {
                    assertThat(log.entry(index)).as(where).isEqualTo(model.at(index));
                    inWindowBytes += isUnapplied ? 0 : model.at(index).sizeBytes();
                }
            }
            assertThat(inWindowBytes).as("%s, bytes kept for peers", where).isLessThanOrEqualTo(WINDOW_MAX_BYTES);
        }

        private void checkGuesses(String where) {
            long index = random.nextLong(model.lastIndex() + 4);
            LogPosition limit = new LogPosition(random.nextLong(model.term(model.lastIndex()) + 2), index);
            LogPosition expected = model.lastNotAbove(limit);
            assertThat(log.lastNotAbove(limit))
                    .as("%s, not above %s", where, limit)
                    .isEqualTo(expected);
            long mayMatch = index < model.startIndex
                    ? index
                    : expected.term() > limit.term() ? model.startIndex - 1 : expected.index();
            assertThat(log.lastIndexThatMayMatch(limit))
                    .as("%s, may match %s", where, limit)
                    .isEqualTo(mayMatch);
        }
    }

    @Test
    void theLogBehavesLikeTheModel() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            for (int i = 0; i < STEPS; i++) {
                run.step();
                run.check();
            }
        }
    }

    /// The disk has the entries, but a truncation that removes them is still pending: a crash
    /// termBefore the last write would lose them.
    @Test
    void entriesAppendedAgainAfterATruncationAreDurableOnlyOnceWrittenAgain() {
        RaftLog log = ofOneTerm(3);
        log.handedToJournal(1);
        log.append(List.of(LogEntry.noop(2, 2)));
        log.handedToJournal(2);
        log.append(List.of(LogEntry.noop(1, 2), LogEntry.noop(1, 3)));
        log.handedToJournal(3);
        log.persisted(1);
        assertThat(log.durableIndex()).isEqualTo(1);
        log.persisted(2);
        assertThat(log.durableIndex()).isEqualTo(1);
        log.persisted(3);
        assertThat(log.durableIndex()).isEqualTo(3);
    }

    @Test
    void aWriteFromBeforeASnapshotStaysPendingAsItMayContainAVote() {
        RaftLog log = ofOneTerm(3);
        log.handedToJournal(1);
        log.restart(new SnapshotMetadata(new LogPosition(2, 9), FOUNDING));
        assertThat(log.hasPendingWrites()).isTrue();
        log.persisted(1);
        assertThat(log.hasPendingWrites()).isFalse();
        assertThat(log.durableIndex()).isEqualTo(9);
    }

    @Test
    void entriesThatEveryPeerHasAreDroppedFirst() {
        SnapshotMetadata start = new SnapshotMetadata(LogPosition.ZERO, FOUNDING);
        RaftLog log = new RaftLog(start, List.of(), 0, List.of(), 0, List.of(), 32 << 20);
        for (int i = 1; i <= 100; i++) {
            log.append(List.of(new LogEntry(1, i, EntryKind.COMMAND, new byte[64 << 10])));
        }
        log.commit(100);
        log.applied(100, 60);
        assertThat(log.isInWindow(59)).isFalse();
        assertThat(log.isInWindow(60)).isTrue();
        log.applied(100, 101);
        assertThat(log.isInWindow(60)).isFalse();
        assertThat(log.isInWindow(90))
                .as("the next leader may need recent entries")
                .isTrue();
    }

    @Test
    void operationsThatViolateAnInvariantFail() {
        RaftLog log = ofOneTerm(4);
        log.commit(2);
        assertThatThrownBy(() -> log.append(List.of(LogEntry.noop(2, 2)))).hasMessageContaining("committed entry");
        assertThatThrownBy(() -> log.append(List.of(LogEntry.noop(2, 6)))).hasMessageContaining("gap");
        assertThatThrownBy(() -> log.commit(1)).hasMessageContaining("decrease");
        assertThatThrownBy(() -> log.commit(5)).hasMessageContaining("not in the log");
        assertThatThrownBy(() -> log.applied(3, 4)).hasMessageContaining("uncommitted");
        assertThatThrownBy(() -> log.compacted(new SnapshotMetadata(new LogPosition(1, 1), FOUNDING)))
                .hasMessageContaining("not applied");
        assertThatThrownBy(() -> log.restart(new SnapshotMetadata(new LogPosition(1, 1), FOUNDING)))
                .hasMessageContaining("remove committed entries");
    }

    @Test
    void entriesThatAStartHasLeftInTheJournalAreCommittedAndReplacedLikeOthers() {
        var start = new SnapshotMetadata(LogPosition.ZERO, FOUNDING);
        var log = new RaftLog(
                start, List.of(new TermRun(1, 1)), 9, List.of(), 0, List.of(LogEntry.noop(1, 9)), WINDOW_MAX_BYTES);

        assertThat(log.commit(3)).isEmpty();
        log.append(List.of(LogEntry.noop(2, 6)));

        assertThat(log.isInWindow(5)).isFalse();
        assertThat(log.commit(6)).containsExactly(LogEntry.noop(2, 6));
    }
}
