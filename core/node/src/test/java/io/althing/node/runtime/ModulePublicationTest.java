package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleRejection;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests to a state machine module reach the log only if every member has the module.
class ModulePublicationTest {
    private static final long TIMEOUT = 20 * VirtualCluster.SECOND;
    private static final int NEXT = FeatureLevel.NEWEST + 1;
    private static final StateMachineModules MODULES = StateMachineModules.of(new LastName());

    @TempDir
    Path root;

    /// Stores the name of the last request.
    private static final class LastName implements StateMachineModule {
        record Stored(int featureLevel, long timeMillis) implements ModuleResponse {}

        @Override
        public int number() {
            return 200;
        }

        @Override
        public String name() {
            return "last-name";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
            keys.put(Bytes.utf8("last"), moduleRequest.names().getFirst());
            return new Stored(keys.featureLevel(), keys.timeMillis());
        }

        @Override
        public int featureLevel(Command.ModuleRequest request) {
            return request.request().equals(Bytes.EMPTY) ? FeatureLevel.FIRST : NEXT;
        }
    }

    private static final Command REQUEST =
            new Command.ModuleRequest(200, List.of(Bytes.utf8("name")), true, Bytes.EMPTY);

    private static ModuleResponse request(VirtualCluster cluster, Command command) {
        VirtualCluster.Pending<CommandResult> pending = new VirtualCluster.Pending<>();
        cluster.member(cluster.awaitLeader()).write(command, pending::set);
        var outcome = (Outcome.Answered<CommandResult>) cluster.await(pending);
        return ((CommandResult.ModuleResult) outcome.value()).response();
    }

    private static boolean arePublished(VirtualCluster cluster, int members) {
        return cluster.members().stream()
                .allMatch(member -> member.store().membership().members().values().stream()
                                .filter(record -> record.modules().equals(List.of(200)))
                                .count()
                        == members);
    }

    @Test
    void requestsAreAppliedOnceAllMembersHaveTheModule() {
        VirtualCluster cluster = new VirtualCluster(root, 71, 3, 5, FeatureLevel.NEWEST);
        assertThat(request(cluster, REQUEST))
                .isInstanceOfSatisfying(
                        ModuleRejection.class,
                        rejection -> assertThat(rejection.text())
                                .contains("this member does not have state machine module 200"));
        cluster.modules = MODULES;
        for (long id = 1; id <= 3; id++) {
            cluster.crash(new MemberId(id));
            cluster.start(new MemberId(id));
            int members = (int) id;
            assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> arePublished(cluster, members)))
                    .isTrue();
        }
        assertThat(request(cluster, REQUEST)).isInstanceOf(LastName.Stored.class);
    }

    @Test
    void requestsAreAcceptedWhileMembersAreUpgraded() {
        VirtualCluster cluster = new VirtualCluster(root, 74, 3, 5, FeatureLevel.NEWEST);
        cluster.modules = MODULES;
        for (long id = 1; id <= 3; id++) {
            cluster.crash(new MemberId(id));
            cluster.start(new MemberId(id));
        }
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> arePublished(cluster, 3)))
                .isTrue();
        cluster.featureLevelMax = NEXT;
        for (long id = 1; id <= 3; id++) {
            cluster.crash(new MemberId(id));
            cluster.start(new MemberId(id));
            long upgraded = id;
            do {
                assertThat(request(cluster, REQUEST)).isInstanceOf(LastName.Stored.class);
            } while (cluster.member(cluster.awaitLeader())
                            .store()
                            .membership()
                            .members()
                            .get(upgraded)
                            .featureLevel()
                    < NEXT);
            assertThat(request(cluster, REQUEST)).isInstanceOf(LastName.Stored.class);
        }
    }

    @Test
    void aMemberWithoutTheModuleIsNamed() {
        VirtualCluster cluster = new VirtualCluster(root, 72, 3, 5, FeatureLevel.NEWEST);
        cluster.modules = MODULES;
        for (long id = 1; id <= 2; id++) {
            cluster.crash(new MemberId(id));
            cluster.start(new MemberId(id));
        }
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> arePublished(cluster, 2)))
                .isTrue();
        // One of the others leads then.
        cluster.crash(new MemberId(3));

        assertThat(request(cluster, REQUEST))
                .isInstanceOfSatisfying(
                        ModuleRejection.class,
                        rejection -> assertThat(rejection.text())
                                .contains("member m" + new MemberId(3))
                                .contains("module last-name"));
    }

    @Test
    void aRequestIsRefusedUntilTheClusterHasItsLevel() {
        VirtualCluster cluster = new VirtualCluster(root, 73, 1, 5, FeatureLevel.NEWEST);
        cluster.modules = MODULES;
        restartAlone(cluster);
        Command newer = new Command.ModuleRequest(200, List.of(Bytes.utf8("name")), true, Bytes.utf8("newer"));
        for (Command command : List.of(newer, new Command.Batch(List.of(newer)))) {
            assertThat(request(cluster, command))
                    .isInstanceOfSatisfying(
                            ModuleRejection.class,
                            rejection -> assertThat(rejection.text()).contains("needs feature level " + NEXT));
        }
        assertThat(((LastName.Stored) request(cluster, REQUEST)).featureLevel()).isEqualTo(FeatureLevel.NEWEST);

        cluster.featureLevelMax = NEXT;
        restartAlone(cluster);
        long beforeMillis = cluster.virtualEnvironment.nowMillis();
        var stored = (LastName.Stored) request(cluster, newer);
        assertThat(stored.featureLevel()).isEqualTo(NEXT);
        assertThat(stored.timeMillis()).isBetween(beforeMillis, cluster.virtualEnvironment.nowMillis());
    }

    private static void restartAlone(VirtualCluster cluster) {
        cluster.crash(new MemberId(1));
        cluster.start(new MemberId(1));
        cluster.virtualEnvironment.run(TIMEOUT, () -> false);
    }
}
