package io.althing.golden;

import static io.althing.golden.GoldenFiles.RULE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.althing.golden.PackedDirectory.State;
import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.journal.JournalOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.LogEntryHandler;
import io.althing.node.recovery.LogReplay;
import io.althing.node.request.CommandBatch;
import io.althing.node.runtime.MemberStartup;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.server.CtlRunner;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// This build opens the committed data directory of each feature level, and computes the same state
/// from its log as the build that wrote it.
class GoldenDirectoryTest {
    private static final String HEAD = """
            # The data directory of a member, which the build must open and replay to the same hash.
            # GoldenDirectoryTest has written it. Never change or delete the file of a released feature level.
            """;

    @TempDir
    Path directory;

    @BeforeAll
    static void rewriteOnRequest(@TempDir Path empty) throws IOException {
        if (GoldenFiles.isRewrite()) {
            Recording.run(empty);
            // Pack first, because opening the store changes its files.
            String files = PackedDirectory.pack(empty);
            try (Store store = PackedDirectory.openStore(empty)) {
                GoldenFiles.directory(FeatureLevel.NEWEST).write(HEAD, State.of(store), files);
            }
        }
    }

    static IntStream levels() {
        return GoldenFiles.levels();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theStoreHasItsHashAndEveryRowIsUnderstood(int level) throws IOException {
        State committed = GoldenFiles.directory(level).unpack(directory);
        try (Store store = PackedDirectory.openStore(directory)) {
            assertThat(State.of(store)).as(RULE).isEqualTo(committed);
            assertThat(store.membership().featureLevel()).isEqualTo(level);
            for (var machine : StoredVersion.machines()) {
                assertThatCode(() -> machine.checkInvariants(store.keys(machine.number())))
                        .as("The rows of %s. %s", machine.name(), RULE)
                        .doesNotThrowAnyException();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theLogIsReplayedToTheSameHash(int level) throws Exception {
        State committed = GoldenFiles.directory(level).unpack(directory);
        try (Store stored = PackedDirectory.openStore(directory);
                LogReplay replay = emptyReplay(directory)) {
            log(directory, committed).forEach(replay::apply);
            replay.publish();
            assertThat(State.of(replay.store()))
                    .as("%s%n%s", firstDifference(stored, replay.store()), RULE)
                    .isEqualTo(committed);
        }
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aMemberStartsOnItAndServesAReadAndAWrite(int level) throws IOException {
        State committed = GoldenFiles.directory(level).unpack(directory);
        try (var cluster = TestCluster.start(1, "--data-dir=" + directory, "--initial-cluster-state=existing")) {
            Member member = cluster.member(0);
            KeyRange key = KeyRange.single(CoreScenario.KEY);
            var read = (CommandResult.Range)
                    Recording.await(reply -> member.read(CoreScenario.ROOT, RangeQuery.of(key), reply));
            assertThat(read.pairs()).extracting(KeyValue::value).containsExactly(CoreScenario.VALUE);
            Command delete = new Command.DeleteRange(key, false).onBehalfOf(CoreScenario.ROOT);
            var deleted = (CommandResult.Deleted) Recording.await(reply -> member.write(delete, reply));
            assertThat(deleted.count()).isOne();
            assertThat(deleted.revision()).isGreaterThan(committed.revision());
        }
    }

    /// The directory has rows of every table, so a restore that breaks one of them fails here.
    @Test
    void aDrillOfItsBackupChecksEachFeature(@TempDir Path backups, @TempDir Path work) throws IOException {
        GoldenFiles.directory(FeatureLevel.NEWEST).unpack(directory);
        try (var cluster = TestCluster.start(
                1,
                "--data-dir=" + directory,
                "--initial-cluster-state=existing",
                "--controllers=false",
                "--backup-to=" + backups,
                "--backup-interval=100ms")) {
            var backup = cluster.member(0).metrics().backup;
            Polling.await("a full copy", () -> backup.fullBackups.sum() > 0);
            assertThat(cluster.metrics(0)).doesNotContain("althing_controller_running{");
        }
        String output = CtlRunner.output("backup", "drill", "--from=" + backups, "--work-dir=" + work);
        for (Feature feature : Features.installed()) {
            // The directory has data keys of master keys that do not exist. They are tried after all other checks.
            String result = List.of("config", "stacks").contains(feature.name())
                    ? "FAILED .* its secrets need the master key"
                    : "ok .* row";
            assertThat(output).containsPattern("(?m)^" + feature.name() + " +" + result);
        }
        assertThat(output).containsPattern("(?m)^write +ok").contains("the drill has failed:\n  config: ");
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void theDirectoriesHaveEveryCommandOperationRecordAndTable() throws Exception {
        var coverage = new GoldenCoverage();
        for (int level : levels().toArray()) {
            Path own = directory.resolve("level-" + level);
            State committed = GoldenFiles.directory(level).unpack(own);
            try (LogReplay replay = emptyReplay(own)) {
                log(own, committed).forEach(entry -> accepted(entry, replay).forEach(coverage::addAccepted));
                replay.publish();
                coverage.addRows(replay.store());
            }
        }
        assertThat(coverage.missing())
                .as("Add these to the scenario of their feature, beside this test. " + RULE)
                .isEmpty();
    }

    /// Applies an entry, and returns its commands that were not refused.
    private static List<Command> accepted(LogEntry entry, LogReplay replay) {
        if (entry.kind() != EntryKind.COMMAND) {
            replay.apply(entry);
            return List.of();
        }
        var batch = CommandBatch.decode(entry.payload());
        List<Command> commands = LogEntryHandler.decodeCommands(batch);
        List<CommandResult> results =
                replay.store().apply(entry.term(), entry.index(), batch.time(), commands, ApplySupervisor.STRICT);
        return IntStream.range(0, commands.size())
                .filter(i -> Recording.isAccepted(results.get(i)))
                .mapToObj(commands::get)
                .toList();
    }

    private static LogReplay emptyReplay(Path directory) throws MemberStartException {
        var replay = new LogReplay(new MemoryDirectory().open(), Features.stateMachines());
        MemberStartup.storedIdentity(directory).orElseThrow().bootstrap().initializeStore(replay.store());
        return replay;
    }

    /// Returns the entries that the store has applied. A controller may have proposed more during
    /// the stop.
    private static List<LogEntry> log(Path directory, State committed) throws MemberStartException, JournalException {
        var identity = MemberStartup.storedIdentity(directory).orElseThrow().identity();
        try (var journal =
                Journal.open(new LocalDisk(), directory.resolve("journal"), identity, JournalOptions.DEFAULT)) {
            assertThat(journal.findings()).isEmpty();
            return journal.read(journal.start().position().index() + 1, Integer.MAX_VALUE).stream()
                    .filter(entry -> entry.index() <= committed.index())
                    .toList();
        }
    }

    private static String firstDifference(Store stored, Store replayed) throws IOException {
        var before = StoredVersion.allOf(stored).iterator();
        var now = StoredVersion.allOf(replayed).iterator();
        while (before.hasNext() || now.hasNext()) {
            Object expected = before.hasNext() ? before.next() : "no more changes";
            Object actual = now.hasNext() ? now.next() : "no more changes";
            if (!expected.equals(actual)) {
                return "The first difference:%n  committed:  %s%n  this build: %s".formatted(expected, actual);
            }
        }
        return "All keys are equal: the difference is in leases, users, members, alarms, the audit log or the hash.";
    }
}
