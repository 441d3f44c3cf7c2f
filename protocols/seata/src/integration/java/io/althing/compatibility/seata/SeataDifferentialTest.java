package io.althing.compatibility.seata;

import static io.althing.platform.differential.Differential.pick;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.seata.SeataApplication.Action;
import io.althing.compatibility.seata.SeataApplication.Begin;
import io.althing.compatibility.seata.SeataApplication.Call;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.Grammar;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.NewerClients;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.peer.SeataServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a member with Seata's server: each response, and each call of the second phase.
/// `-Dseata.port=8091` uses a running server.
@Tag("thorough")
@Timeout(1_200)
class SeataDifferentialTest {
    private static final int CONCURRENT_CASES = 20;
    private static final Grammar GRAMMAR = Grammar.read(SeataDifferentialTest.class, "grammar.txt");

    @AutoClose
    private static PeerServers seata;

    @AutoClose
    private static TestCluster cluster;

    private static int originalPort;
    private static int ourPort;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Integer running = Integer.getInteger("seata.port");
        seata = running == null ? SeataServer.start(folder) : null;
        cluster = TestCluster.inJvm(1).withProtocols("seata").startAll();
        originalPort = running == null ? seata.port(0) : running;
        ourPort = cluster.protocolPort(0, "seata");
    }

    @Test
    void seataTreatsNewerClientsAsRecorded() throws IOException {
        NewerClients.check("seata", originalPort);
    }

    @Test
    void interleavedTransactionsAgree() {
        concurrently(SeataDifferentialTest::generate, SeataDifferentialTest::compare)
                .shrinkingBy(Differential::shorterLists)
                .check(200);
    }

    /// A participant reports a dirty write if its row has changed outside Seata's locks. An order of
    /// mall4cloud met one when its transaction timed out after a restart of the coordinator.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothKeepTheLocksAfterADirtyWrite(boolean isTimedOut) throws IOException {
        for (int port : List.of(originalPort, ourPort)) {
            try (var shop = new SeataApplication("shop-" + UUID.randomUUID(), port)) {
                shop.run(dirty(Action.BEGIN, 0, isTimedOut ? 10_000 : 600_000));
                assertThat(shop.run(dirty(Action.REGISTER, 0, 0))).containsEntry("resultCode", "Success");
                if (!isTimedOut) {
                    shop.run(dirty(Action.ROLLBACK, 0, 0));
                }
                // Seata gives up. A member keeps trying, so that the rollback ends when the row is repaired.
                String failed = port == ourPort ? "RollbackRetrying" : ".*RollbackFailed";
                Polling.await(
                        "the rollback has failed",
                        () -> shop.run(dirty(Action.STATUS, 0, 0))
                                .get("globalStatus")
                                .toString()
                                .matches(failed));

                shop.run(dirty(Action.BEGIN, 1, 600_000));
                assertThat(shop.run(dirty(Action.LOCKABLE, 1, 0)))
                        .as("port %d", port)
                        .containsEntry("lockable", false);
                assertThat(shop.run(dirty(Action.REGISTER, 1, 0))).containsEntry("resultCode", "Failed");
            }
        }
    }

    private static Call dirty(Action action, int slot, int timeoutMillis) {
        var begin = new Begin("order", timeoutMillis);
        return new Call(action, slot, BranchType.AT, 0, "stock:1", "{\"dirty\":1}", BranchStatus.Unknown, begin, 0, "");
    }

    @Test
    void sagasAreRecoveredByTheSameCalls() {
        concurrently(ScriptedSaga::generate, saga -> {
                    String name = "shop-" + UUID.randomUUID();
                    var ours = saga.run(name, ourPort);
                    assertThat(ours).as("%s", saga).containsEntry("isAbandoned", false);
                    return Difference.between("SAGA " + saga, saga.run(name, originalPort), ours);
                })
                .check(100);
    }

    private static <C> Differential<C> concurrently(
            Function<Random, C> generator, Function<C, List<Difference>> comparison) {
        return Differential.inBatches(
                        generator,
                        CONCURRENT_CASES,
                        batch -> batch.stream()
                                .gather(Gatherers.mapConcurrent(CONCURRENT_CASES, comparison))
                                .toList())
                .allowing(ListedDifferences.read(SeataDifferentialTest.class, "intended-differences.txt"));
    }

    private static List<Call> generate(Random random) {
        List<Call> calls = new ArrayList<>();
        boolean[] isOpen = new boolean[3];
        String trouble = pick(random, null, null, "{\"failing\":true}");
        // All rollbacks fail or none, because the servers roll back the branches in opposite orders.
        boolean isStuck = random.nextInt(5) == 0;
        while (calls.size() < 40) {
            int slot = random.nextInt(isOpen.length);
            Action action = pick(
                    random,
                    Action.REGISTER,
                    pick(random, Action.REPORT, Action.LOCKABLE, Action.STATUS, Action.COMMIT, Action.ROLLBACK));
            if (!isOpen[slot] && random.nextInt(3) > 0) {
                action = random.nextInt(15) == 0 ? Action.EXPIRE : Action.BEGIN;
            }
            if (random.nextInt(20) == 0) {
                action = Action.STRANGER;
            }
            isOpen[slot] =
                    action == Action.BEGIN || (isOpen[slot] && action != Action.COMMIT && action != Action.ROLLBACK);
            calls.add(new Call(
                    action,
                    slot,
                    pick(random, BranchType.AT, BranchType.AT, BranchType.TCC, BranchType.XA),
                    pick(random, 0, 0, 1),
                    // Without auto-commit, Seata 2.0.0 keeps the locks on the rows that follow a conflicting
                    // one, although it refuses the branch. So the row that can conflict alone comes last.
                    GRAMMAR.sentence("locks", random),
                    isStuck
                            ? "{\"stuck\":1,\"autoCommit\":" + random.nextBoolean() + "}"
                            : pick(random, null, "{\"autoCommit\":false}", "{\"text\":\"中\"}", trouble),
                    isStuck
                            ? BranchStatus.PhaseOne_Done
                            : pick(
                                    random,
                                    BranchStatus.PhaseOne_Done,
                                    BranchStatus.PhaseOne_Failed,
                                    BranchStatus.Registered,
                                    BranchStatus.PhaseOne_Timeout,
                                    BranchStatus.Unknown),
                    begin(random, action),
                    merged(random),
                    GRAMMAR.sentence("strange-id", random)));
        }
        return calls;
    }

    /// The count of a merged frame must not fit into a byte, and may exceed the requests that a member
    /// serves at once for one connection.
    private static int merged(Random random) {
        return random.nextInt(100) == 0 ? pick(random, 127, 128, 256, 1_001) : pick(random, 0, 0, 0, 1, 1, 2, 4);
    }

    private static Begin begin(Random random, Action action) {
        var boundaries = new Boundaries(random);
        int boundary = boundaries.integer();
        return new Begin(
                boundaries.sometimes("order", () -> boundaries.text(128)),
                action == Action.EXPIRE ? Math.min(1, boundary) : Math.max(600_000, boundary));
    }

    private static List<Difference> compare(List<Call> calls) {
        String name = "shop-" + UUID.randomUUID();
        try (var original = new SeataApplication(name, originalPort);
                var ours = new SeataApplication(name, ourPort)) {
            List<Difference> all =
                    new ArrayList<>(Difference.between("CONNECT", original.registrations(), ours.registrations()));
            for (Call call : calls) {
                all.addAll(Difference.between(call.action() + " " + call, original.run(call), ours.run(call)));
            }
            all.addAll(Difference.between("SECOND_PHASE", original.finish(), ours.finish()));
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
