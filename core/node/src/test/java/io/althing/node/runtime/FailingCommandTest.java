package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.ApplyStep;
import io.althing.node.Outcome;
import io.althing.node.SkipResult;
import io.althing.node.recovery.LogReplay;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands that fail with an exception, and commands that stop members until they are skipped.
@Tag("extended")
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

    private static final class Halt extends StackOverflowError {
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

    /// Restarts members that halt, as a supervisor does, until they stay up. Returns the step that
    /// they name.
    private ApplyStep restartUntilHeld(MemberId... members) {
        for (int round = 0; round < 12; round++) {
            Stream.of(members).filter(halted::contains).forEach(id -> start(id, Fault.HALTS));
            run(4);
        }
        List<String> named = Stream.of(members)
                .map(id -> cluster.member(id).condition().apply().blockedCommand)
                .distinct()
                .toList();
        assertThat(named).hasSize(1);
        assertThat(lines).anyMatch(line -> line.contains("event=apply_held") && line.contains(named.getFirst()));
        return ApplyStep.parse(named.getFirst());
    }

    private SkipResult skip(MemberId at, ApplyStep step, boolean ignoresAbsent) {
        List<SkipResult> results = new ArrayList<>();
        cluster.member(at).skip(step, ignoresAbsent, results::add);
        run(8);
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    private static void assertRefused(SkipResult result, String reason) {
        assertThat(result).isInstanceOf(SkipResult.Refused.class).asString().contains(reason);
    }

    private void assertThatTheLogRestoresTheState() throws IOException {
        AppliedPosition applied = cluster.member(A).store().applied();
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
                .allMatch(member -> member.condition().apply().failures.get() == 1);
        long index = cluster.member(A).condition().apply().lastFailureIndex;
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

        ApplyStep step = restartUntilHeld(A, B);
        assertThat(step.position()).isOne();
        assertThat(cluster.member(A).condition().apply().isMajorityBlocked).isTrue();
        assertRefused(skip(A, step, false), "do not respond, and may have applied the command: m3");
        assertThat(skip(A, step, true))
                .isEqualTo(new SkipResult.Decided(List.of("m1", "m2"), List.of(), List.of("m3")));
        assertThat(cluster.get(B, "after")).isEqualTo("1");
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
    void aMistypedSkipIsRefused() throws IOException {
        install(Fault.HALTS, Fault.HALTS, Fault.HALTS);
        cluster.member(A).write(List.of(put("before", 0), REQUEST), _ -> {});
        ApplyStep step = restartUntilHeld(A, B, C);

        assertRefused(skip(A, new ApplyStep(step.index(), 1, step.check() + 1, 0, 0), true), "no member is blocked");
        assertRefused(skip(A, new ApplyStep(step.index(), 0, step.check(), 0, 0), true), "no member is blocked");

        var all = new SkipResult.Decided(List.of("m1", "m2", "m3"), List.of(), List.of());
        assertThat(skip(B, step, false)).isEqualTo(all);
        assertThat(skip(C, step, false)).isEqualTo(all);
        assertThat(cluster.get(A, "before")).isEqualTo("1");
        assertThatTheLogRestoresTheState();
    }

    @Test
    void aMinorityCannotSkip() {
        install(Fault.HALTS, Fault.HALTS, Fault.HALTS);
        cluster.member(A).write(REQUEST, _ -> {});
        ApplyStep step = restartUntilHeld(A, B, C);
        cluster.crash(B);
        cluster.crash(C);

        assertRefused(skip(A, step, true), "a majority of the voters must be blocked");
        assertThat(cluster.member(A).condition().apply().isMajorityBlocked).isFalse();
    }

    @Test
    void aMemberThatIsHeldAloneGivesUpTheLeadAndRecoversWithASnapshot() {
        install(Fault.NONE, Fault.NONE, Fault.HALTS);
        cluster.member(A).write(REQUEST, _ -> {});
        ApplyStep step = restartUntilHeld(C);
        assertRefused(skip(C, step, true), "have already applied that log entry: m1, m2");

        cluster.member(cluster.awaitLeader()).transferLeadership(C.value());
        run(4);
        assertThat(cluster.awaitLeader()).isNotEqualTo(C);

        // The held member stops taking entries, so the leader's log soon begins after its own.
        String large = "x".repeat(900_000);
        for (int i = 0; i < 12; i++) {
            cluster.put(A, "large", large);
        }
        run(2);
        for (int i = 0; i < 1_100; i++) {
            cluster.put(A, "small", "" + i);
        }
        run(20);
        assertThat(cluster.member(C).condition().apply().blockedCommand).isEmpty();
        assertThat(cluster.get(C, "small")).isEqualTo("1099");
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

        ApplyStep step = restartUntilHeld(A, B, C);
        assertThat(step.lease()).isEqualTo(LEASE);
        assertThat(skip(C, step, false)).isInstanceOf(SkipResult.Decided.class);
        run(6);

        assertThat(halted).isEmpty();
        assertThat(cluster.get(A, "attached")).isNull();
        assertThat(cluster.member(A).store().keys(200).get(Bytes.utf8("seen7"))).isNotNull();
        assertThatTheLogRestoresTheState();
    }

    @Test
    void aMemberThatHasAppliedWhatTheOthersSkipServesNoReadAndStops() {
        install(Fault.NONE, Fault.HALTS, Fault.HALTS);
        cluster.member(A).write(REQUEST, _ -> {});
        ApplyStep step = restartUntilHeld(B, C);
        assertRefused(skip(B, step, true), "have already applied that log entry: m1");
        cluster.member(A).store().flush();
        cluster.crash(A);
        assertThat(skip(B, step, true)).isInstanceOf(SkipResult.Decided.class);

        start(A, Fault.NONE);
        var read = new VirtualCluster.Pending<StoreView>();
        cluster.member(A).awaitLinearizable(read::set);
        run(2);

        assertThat(cluster.stopReason(A)).contains("differs from that of the majority");
        assertThat(read.outcome instanceof Outcome.Answered).isFalse();
    }
}
