package io.althing.feature.tasks.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Phase;
import io.althing.feature.tasks.state.TaskTables.Strategy;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Where actors and bundles go, and when they end. The job has the session 1, and the nodes `2` and
/// `3` with four parts of a processor have the sessions of their names.
class PlacementTest {
    private static final long TTL_MILLIS = 10_000;

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(TaskModule.MACHINE));
    private long index;
    private long timeMillis = 1_000;

    PlacementTest() {
        open(1);
        run(new TaskOperation.StartJob(1, new TaskTables.Program("", List.of(), new TreeMap<>()), ""));
        node(2);
        node(3);
    }

    private String apply(Command command) {
        CommandResult result =
                store.apply(1, ++index, timeMillis, List.of(command)).getFirst();
        store.publish();
        return result.toString();
    }

    private KeyspaceView keys() {
        return store.keys(TaskModule.NUMBER);
    }

    private String run(TaskOperation operation) {
        String response = apply(TaskModule.MACHINE.command(operation));
        place();
        return response;
    }

    private void place() {
        while (!TaskTables.DUE.all().through(timeMillis).isEmpty(keys())) {
            assertThat(apply(TaskModule.MACHINE.command(new TaskOperation.Place())))
                    .contains("Placed");
        }
        TaskModule.MACHINE.checkInvariants(keys());
    }

    private void open(long session) {
        apply(Command.GrantLease.ofSeconds(session, TTL_MILLIS / 1_000));
        run(new TaskOperation.Open(session, TTL_MILLIS, "secret " + session, ""));
    }

    private void node(long session) {
        open(session);
        run(new TaskOperation.RegisterNode(
                session, "" + session, new TaskTables.Offer("", "", "", cpus(4), new TreeMap<>()), ""));
    }

    private static SortedMap<String, Long> cpus(long parts) {
        return new TreeMap<>(Map.of("CPU", parts));
    }

    /// The name is the id's first letter.
    private String create(String id, long cpus, String group, boolean isDetached) {
        var spec =
                new ActorSpec(1, "", id.substring(0, 1), "", isDetached, "", "3", cpus(cpus), group, -1, 1, 0, -1, "");
        return run(new TaskOperation.CreateActor(id, spec, Bytes.EMPTY));
    }

    private Actor actor(String id) {
        return requireNonNull(TaskTables.ACTORS.get(keys(), id));
    }

    private List<String> group(Strategy strategy, int bundles, long cpus) {
        var spec = new TaskTables.GroupSpec(
                1, "", "", strategy, Collections.nCopies(bundles, new TaskTables.Bundle(cpus(cpus))), "");
        run(new TaskOperation.CreateGroup(strategy.name(), spec));
        return requireNonNull(TaskTables.GROUPS.get(keys(), strategy.name())).nodes();
    }

    @Test
    void actorsSpreadFromTheirCreatorsNodeAndWaitForResources() {
        List.of("a", "b", "c").forEach(id -> create(id, 3, "", false));
        assertThat(List.of("a", "b", "c")).map(id -> actor(id).node()).containsExactly("3", "2", "");

        run(new TaskOperation.StopActor("b", 0, false, "killed", ""));

        assertThat(actor("c").node()).isEqualTo("2");
    }

    @Test
    void aNameIsTakenUntilItsActorIsDead() {
        create("a1", 0, "", false);
        assertThat(create("a1", 0, "", false)).as("a repeated request").contains("Accepted");
        assertThat(create("a2", 0, "", false)).contains("an actor named 'a' exists");
        run(new TaskOperation.StopActor("a1", 0, false, "killed", ""));
        assertThat(create("a2", 0, "", false)).contains("Accepted");
    }

    @Test
    void theActorsOfARevokedSessionRestartOnlyWhenItsNodeMustHaveNoticed() {
        create("a", 1, "", false);
        long first = actor("a").incarnation();
        run(new TaskOperation.StartActor("a", first, "worker", ""));

        apply(new Command.RevokeLease(3));
        timeMillis += TTL_MILLIS;
        place();
        assertThat(actor("a").incarnation()).isEqualTo(first);

        timeMillis += 1_000;
        place();
        assertThat(actor("a").node()).isEqualTo("2");
        assertThat(run(new TaskOperation.CheckIncarnation("a", first))).contains("STALE_INCARNATION");
        assertThat(run(new TaskOperation.CheckIncarnation("a", actor("a").incarnation())))
                .contains("Accepted");
    }

    @Test
    void theEndOfAJobSparesOnlyDetachedActorsAndWhatTheyCreateLater() {
        create("attached", 0, "", false);
        create("detached", 0, "", true);
        run(new TaskOperation.Close(1, ""));
        create("later", 0, "", false);

        assertThat(List.of("attached", "detached", "later"))
                .map(id -> actor(id).phase())
                .containsExactly(Phase.DEAD, Phase.STARTING, Phase.STARTING);
    }

    @Test
    void bundlesArePlacedByTheirStrategyAllOrNone() {
        assertThat(group(Strategy.STRICT_SPREAD, 3, 1)).containsExactly("", "", "");
        assertThat(group(Strategy.STRICT_PACK, 5, 1)).containsOnly("");
        assertThat(group(Strategy.SPREAD, 2, 1)).containsExactly("2", "3");
        assertThat(group(Strategy.PACK, 4, 1)).containsExactly("2", "2", "2", "3");
    }

    @Test
    void onlyTheBundlesOfALostNodeMove() {
        group(Strategy.STRICT_SPREAD, 2, 4);
        create("a", 4, "STRICT_SPREAD", false);
        create("b", 4, "STRICT_SPREAD", false);
        Actor staying = actor("b");

        run(new TaskOperation.Close(3, ""));
        assertThat(actor("a").phase()).isEqualTo(Phase.PENDING);
        node(4);

        assertThat(actor("a").node()).isEqualTo("4");
        assertThat(actor("b")).isEqualTo(staying);
        run(new TaskOperation.RemoveGroup("STRICT_SPREAD", ""));
        assertThat(actor("b").reason()).isEqualTo("its placement group was removed");
    }

    private String startJobInPool(long session, String pool) {
        apply(Command.GrantLease.ofSeconds(session, TTL_MILLIS / 1_000));
        run(new TaskOperation.Open(session, TTL_MILLIS, "secret", pool));
        return run(new TaskOperation.StartJob(session, new TaskTables.Program("", List.of(), new TreeMap<>()), pool));
    }

    @Test
    void aPoolGetsHalfOfWhatOtherPoolsLeave() {
        for (int i = 0; i < TaskLimits.JOBS_MAX / 2; i++) {
            assertThat(startJobInPool(100 + i, "shop")).contains("JobStarted");
        }

        assertThat(startJobInPool(10, "shop")).contains("has reached its share");
        assertThat(startJobInPool(11, "bank")).contains("JobStarted");
    }

    @Test
    void theSecretChangesOnlyWhenNoSessionUsesIt() {
        assertThat(requireNonNull(TaskTables.POOLS.get(keys(), "")).secret()).isEqualTo("secret 1");
        List.of(1, 2, 3).forEach(session -> run(new TaskOperation.Close(session, "")));
        open(4);
        assertThat(requireNonNull(TaskTables.POOLS.get(keys(), "")).secret()).isEqualTo("secret 4");
    }

    @Test
    void theMostActorsArePlacedAndEndedInPassesAndFewAreRemembered() {
        var spec = new ActorSpec(1, "", "", "", false, "", "", cpus(0), "", -1, 0, 0, -1, "");
        for (int i = 0; i < TaskLimits.ACTORS_MAX; i++) {
            apply(TaskModule.MACHINE.command(new TaskOperation.CreateActor("" + i, spec, Bytes.EMPTY)));
        }
        assertThat(create("more", 0, "", false)).contains("2000 actors, which is its limit");
        assertThat(TaskTables.ACTORS.all().values(keys(), Integer.MAX_VALUE)).allMatch(Actor::isPlaced);

        run(new TaskOperation.Close(1, ""));

        assertThat(TaskTables.ACTORS.all().count(keys())).isEqualTo(TaskLimits.ENDED_MAX);
        assertThat(TaskTables.JOBS.all().count(keys())).isZero();
    }

    @Test
    void theArgumentsOfConstructorsCannotFillTheMemory() {
        var spec = new ActorSpec(1, "", "", "", false, "", "", cpus(0), "", -1, 0, 0, -1, "");
        var creation = Bytes.wrap(new byte[TaskLimits.CREATION_BYTES_MAX]);
        for (int i = 0; i < TaskLimits.STORED_BYTES_MAX / creation.length(); i++) {
            apply(TaskModule.MACHINE.command(new TaskOperation.CreateActor("large" + i, spec, creation)));
        }
        assertThat(create("a", 0, "", false)).contains("16 MiB");

        run(new TaskOperation.Close(1, ""));
        assertThat(keys().liveBytes()).isLessThan(1 << 20);
    }

    @Test
    void aRepeatedRequestDoesNotReviveAnActorHoweverManyHaveDiedSince() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        for (int i = 0; i <= TaskLimits.ENDED_MAX; i++) {
            create("a" + i, 0, "", false);
            run(new TaskOperation.StopActor("a" + i, 0, false, "killed", ""));
        }
        timeMillis += 299_000;
        run(new TaskOperation.Place());
        assertThat(create("a0", 0, "", false)).contains("Accepted");
        assertThat(TaskTables.ACTORS.contains(keys(), "a0")).isFalse();
        assertThat(create("a0", 1, "", false)).contains("other content");

        timeMillis += 20_000;
        place();
        assertThat(create("a0", 1, "", false)).as("after its time").contains("Accepted");
    }

    @Test
    void anIdCannotBeReusedWithOtherContent() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        create("a", 0, "", false);
        group(Strategy.PACK, 1, 1);
        var otherGroup =
                new TaskTables.GroupSpec(1, "", "", Strategy.PACK, List.of(new TaskTables.Bundle(cpus(2))), "");
        assertThat(create("a", 0, "", false)).contains("Accepted");
        assertThat(List.of(
                        create("a", 1, "", false),
                        run(new TaskOperation.CreateActor("a", actor("a").spec(), Bytes.utf8("other"))),
                        run(new TaskOperation.CreateGroup("PACK", otherGroup)),
                        run(new TaskOperation.StartJob(
                                1, new TaskTables.Program("other", List.of(), new TreeMap<>()), "")),
                        run(new TaskOperation.RegisterNode(
                                2, "2", new TaskTables.Offer("", "", "", cpus(5), new TreeMap<>()), ""))))
                .allMatch(response -> response.contains("other content"));
    }

    /// Allocated memory stands for the work, because it does not depend on the load of the machine.
    @Test
    void aPassOverGroupsThatAlmostFitDoesLittleWorkForEachStepThatItReports() {
        for (int session = 4; session < 100; session++) {
            node(session);
        }
        var bundles = new ArrayList<TaskTables.Bundle>();
        for (int i = 0; i < TaskLimits.BUNDLES_MAX; i++) {
            var resources = cpus(i < TaskLimits.BUNDLES_MAX - 2 ? 0 : 3);
            while (resources.size() < TaskLimits.RESOURCES_MAX) {
                resources.put(i + "-" + resources.size(), 0L);
            }
            bundles.add(new TaskTables.Bundle(resources));
        }
        run(new TaskOperation.CreateGroup("g", new TaskTables.GroupSpec(1, "", "", Strategy.STRICT_PACK, bundles, "")));

        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<Command> pass = List.of(TaskModule.MACHINE.command(new TaskOperation.Place()));
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        var result = (CommandResult.ModuleResult)
                store.apply(1, ++index, timeMillis, pass).getFirst();
        long bytes = threads.getCurrentThreadAllocatedBytes() - beforeBytes;

        assertThat(bytes).isLessThan(200 * ((TaskModule.Placed) result.response()).steps());
    }
}
