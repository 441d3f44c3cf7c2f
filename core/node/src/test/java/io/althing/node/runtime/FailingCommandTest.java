package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.ApplyStep;
import io.althing.node.Outcome;
import io.althing.node.recovery.LogReplay;
import io.althing.node.recovery.SkippedCommands;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands that fail with an exception, and commands that stop members until they are skipped.
class FailingCommandTest {
    private static final MemberId A = new MemberId(1);
    private static final MemberId B = new MemberId(2);
    private static final MemberId C = new MemberId(3);
    private static final Command REQUEST = new Command.ModuleRequest(200, List.of(), true, Bytes.EMPTY);
    private static final long LEASE = 0xBAD;

    private enum Fault {
        NONE,
        THROWS,
        HALTS
    }

    private static final class Halt extends Error {
        private static final long serialVersionUID = 1L;

        final transient MemberId member;

        Halt(MemberId member) {
            this.member = member;
        }
    }

    private record Plugin(MemberId member, Fault fault) implements StateMachineModule {
        @Override
        public int number() {
            return 200;
        }

        @Override
        public String name() {
            return "plugin";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            leaseEnded(LEASE, false, keys);
            return new ModuleResponse() {};
        }

        @Override
        public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
            keys.put(Bytes.utf8("seen" + lease), Bytes.EMPTY);
            if (lease == LEASE && fault == Fault.THROWS) {
                throw new IllegalStateException("a secret");
            }
            if (lease == LEASE && fault == Fault.HALTS) {
                throw new Halt(member);
            }
        }
    }

    private final Logger logger = Logger.getLogger(ApplyMonitor.class.getName());
    private final List<String> lines = new ArrayList<>();
    private final TreeSet<MemberId> halted = new TreeSet<>();
    private VirtualCluster cluster;

    @TempDir
    Path root;

    @BeforeEach
    void start() {
        logger.setFilter(line -> !lines.add(line.getMessage()));
        cluster = new VirtualCluster(root, 61, 3, 1_000);
        cluster.isFailureExpected = true;
    }

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    /// Restarts each member with a fault, and lets the first one lead.
    private void install(Fault... faults) {
        for (MemberId id : List.of(A, B, C)) {
            cluster.crash(id);
            start(id, faults[(int) id.value() - 1]);
        }
        cluster.member(cluster.awaitLeader()).transferLeadership(A.value());
        run(3);
    }

    private void start(MemberId id, Fault fault) {
        cluster.modules = StateMachineModules.of(new Plugin(id, fault));
        cluster.start(id);
        halted.remove(id);
    }

    private void run(long seconds) {
        try {
            cluster.virtualEnvironment.run(seconds * SECOND, () -> false);
        } catch (Halt halt) {
            halted.add(halt.member);
            cluster.crash(halt.member);
            run(seconds);
        }
    }

    private static Command put(String key, long lease) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("1"), lease, false, false, false);
    }

    /// Does what the log says: restarts these members with the flag that it names.
    private ApplyStep skipAt(MemberId... members) {
        List<ApplyStep> named = lines.stream()
                .filter(line -> line.startsWith("event=apply_halted"))
                .map(line -> ApplyStep.parse(line.replaceFirst(".*--skip-command=(\\S+).*", "$1")))
                .distinct()
                .toList();
        assertThat(named).hasSize(1);
        cluster.skippedSteps = named;
        for (MemberId id : members) {
            if (!halted.contains(id)) {
                cluster.crash(id);
            }
            start(id, Fault.HALTS);
        }
        cluster.skippedSteps = List.of();
        run(4);
        return named.getFirst();
    }

    private void assertThatTheLogRestoresTheState() throws IOException {
        Store.Applied applied = cluster.member(A).store().applied();
        var entries = cluster.member(A).committedLog().read(2, applied.index(), 1 << 20);
        try (var replay = new LogReplay(new MemoryDirectory().open(), cluster.modules)) {
            cluster.initialize(replay.store());
            entries.forEach(replay::apply);
            assertThat(replay.store().stateHash()).isEqualTo(applied.stateHash());
        }
        assertThat(cluster.members())
                .hasSize(3)
                .allMatch(member -> member.store().applied().stateHash() == applied.stateHash());
    }

    @Test
    void anExceptionIsRefusedLoggedAndCountedAtEachMember() throws IOException {
        install(Fault.THROWS, Fault.THROWS, Fault.THROWS);
        var reply = new VirtualCluster.Pending<CommandResult>();

        cluster.member(B).write(REQUEST, reply::set);
        run(1);

        assertThat(reply.outcome)
                .isEqualTo(new Outcome.Answered<>(new CommandResult.Failed(1, CommandResult.Failure.INTERNAL_ERROR)));
        assertThat(cluster.members())
                .allMatch(member -> member.metrics().applyHealth.failures.get() == 1);
        long index = cluster.member(A).metrics().applyHealth.lastFailureIndex;
        assertThat(lines)
                .hasSize(3)
                .allSatisfy(line -> assertThat(line)
                        .contains("event=apply_failed index=" + index + " position=0", "Plugin.leaseEnded")
                        .doesNotContain("secret"));
        assertThatTheLogRestoresTheState();
    }

    @Test
    void aMemberThatFailsAloneIsFoundAtOnce() {
        install(Fault.NONE, Fault.NONE, Fault.THROWS);

        cluster.member(A).write(REQUEST, _ -> {});
        run(1);

        assertThat(cluster.stopReason(C)).contains("differs from that of the majority");
    }

    @Test
    void manyFailuresCauseFewComparisons() {
        install(Fault.THROWS, Fault.THROWS, Fault.THROWS);
        long before = cluster.member(A).status().appliedIndex();

        for (int i = 0; i < 4; i++) {
            cluster.member(A).write(REQUEST, _ -> {});
            run(1);
        }

        assertThat(cluster.member(A).status().appliedIndex() - before).isBetween(5L, 7L);
    }

    @Test
    void aSkipLosesOneCommandAndReachesRestartsLateMembersAndBackups() throws IOException {
        install(Fault.HALTS, Fault.HALTS, Fault.HALTS);
        cluster.crash(C);
        cluster.member(A).write(List.of(put("before", 0), REQUEST, put("after", 0)), _ -> {});
        run(4);
        assertThat(halted).contains(A);

        assertThat(skipAt(A, B).position()).isOne();
        for (MemberId id : List.of(A, B)) {
            cluster.crash(id);
            start(id, Fault.HALTS);
        }
        start(C, Fault.HALTS);
        run(6);

        assertThat(halted).isEmpty();
        assertThat(cluster.get(C, "before")).isEqualTo("1");
        assertThat(cluster.get(C, "after")).isEqualTo("1");
        assertThatTheLogRestoresTheState();
    }

    @Test
    void aMistypedSkipIsReportedAndNotKept() throws IOException {
        install(Fault.HALTS, Fault.HALTS, Fault.HALTS);
        cluster.member(A).write(REQUEST, _ -> {});
        run(4);
        ApplyStep named = ApplyStep.parse(lines.getLast().replaceFirst(".*--skip-command=(\\S+).*", "$1"));
        cluster.skippedSteps = List.of(new ApplyStep(named.index(), named.position(), named.check() + 1, 0, 0), named);
        Logger skips = Logger.getLogger(SkippedCommands.class.getName());

        skips.setFilter(line -> !lines.add(line.getMessage()));
        start(A, Fault.HALTS);
        skips.setFilter(null);

        assertThat(lines).anyMatch(line -> line.startsWith("event=skip_ignored") && line.contains("does not match"));
        try (var files = Files.walk(root)) {
            assertThat(files.filter(file -> file.endsWith("skipped-commands"))
                            .toList()
                            .getFirst())
                    .hasContent(named + "\n");
        }
    }

    @Test
    void aLeaseStillEndsIfItsEndInOneModuleIsSkipped() throws IOException {
        install(Fault.HALTS, Fault.HALTS, Fault.HALTS);
        cluster.member(A)
                .write(
                        List.of(
                                Command.GrantLease.ofSeconds(LEASE, 2),
                                Command.GrantLease.ofSeconds(7, 2),
                                put("attached", LEASE)),
                        _ -> {});
        run(6);

        assertThat(skipAt(A, B, C).lease()).isEqualTo(LEASE);
        run(6);

        assertThat(halted).isEmpty();
        assertThat(cluster.get(A, "attached")).isNull();
        assertThat(cluster.member(A).store().keys(200).get(Bytes.utf8("seen7"))).isNotNull();
        assertThatTheLogRestoresTheState();
    }

    @Test
    void aMemberThatHasAppliedWhatTheOthersSkipStops() {
        install(Fault.NONE, Fault.HALTS, Fault.HALTS);
        cluster.member(A).write(REQUEST, _ -> {});
        run(1);
        assertThat(halted).containsExactly(B, C);

        skipAt(B, C);

        assertThat(cluster.stopReason(A)).contains("differs from that of the majority");
    }

    @Test
    void aStepOfAnotherLogSkipsNothing() {
        cluster.skippedSteps = LongStream.range(2, 30)
                .mapToObj(index -> new ApplyStep(index, 0, 0x1234, 0, 0))
                .toList();
        install(Fault.NONE, Fault.NONE, Fault.NONE);

        cluster.put(A, "a", "1");

        assertThat(cluster.get(B, "a")).isEqualTo("1");
        assertThat(lines).isEmpty();
    }
}
