package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.object.ApiResource.CONFIG_MAPS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.controller.cleanup.GarbageCollector;
import io.althing.feature.kubernetes.controller.cleanup.NamespaceCleaner;
import io.althing.feature.kubernetes.controller.node.PodEvictor;
import io.althing.feature.kubernetes.controller.workload.ReplicaSetReconciler;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.scheduler.PodScheduler;
import io.althing.feature.kubernetes.service.SoloApi;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.state.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs controllers with queues and a cache that are much smaller than their work.
@Timeout(60)
class UncachedKindsTest {

    private static final WriteOptions OPTIONS = WriteOptions.by("test");
    private static final int QUEUE_KEYS_MAX = 4;
    private static final int CACHE_BYTES_MAX = 32 << 10;

    /// More than one page of an index, and more than two batches of deletions.
    private static final int MANY = 140;

    private final SoloApi solo = new SoloApi(null);
    private final ReconcilerMetrics metrics = new ReconcilerMetrics();

    @AfterEach
    void close() {
        solo.close();
    }

    private void startControllers() {
        var specs = List.of(
                GarbageCollector.SPEC,
                NamespaceCleaner.SPEC,
                ReplicaSetReconciler.SPEC,
                PodScheduler.SPEC,
                PodEvictor.SPEC);
        solo.context.provide(ReconcilerMetrics.class, metrics);
        solo.context.provide(
                ControllerSettings.class,
                new ControllerSettings(
                        ControllerSettings.parse("all"),
                        Duration.ofHours(1),
                        QUEUE_KEYS_MAX,
                        CACHE_BYTES_MAX,
                        1 << 20));
        var started = new CompletableFuture<Boolean>();
        solo.context.controllers().start("test", List.of(ControllerSpec.atLeader("reconcilers", context -> {
            var group = new ReconcilerGroup(context, solo.service.forController(context), specs);
            started.complete(true);
            return group;
        })));
        started.join();
    }

    private ObjectNode create(String namespace, String name, @Nullable ObjectNode owner) {
        ObjectNode map = CONFIG_MAPS.newObject(namespace, name);
        return solo.api
                .create(CONFIG_MAPS, owner == null ? map : Owners.adopt(map, owner), OPTIONS)
                .join()
                .object();
    }

    private void createFamily(String name, int dependents) {
        ObjectNode owner = create("default", name, null);
        IntStream.range(0, dependents).forEach(i -> create("default", name + "-" + i, owner));
    }

    private void delete(String name, String policy) {
        solo.api
                .delete(CONFIG_MAPS, "default", name, ObjectJson.object().put("propagationPolicy", policy), OPTIONS)
                .join();
    }

    /// Waits until a table has a number of rows that begin with these parts.
    private void awaitCount(int expected, Table<?, ?> table, Object... parts) {
        var done = new CompletableFuture<Boolean>();
        solo.context.controllers().start("wait", List.of(ControllerSpec.atLeader("count", context -> {
            context.watch(ObjectState.MACHINE, table.all().range());
            return _ -> {
                if (context.read(ObjectState.MACHINE, table.where(parts)::count) == expected) {
                    done.complete(true);
                }
                return Controller.next(Controller.IDLE);
            };
        })));
        done.orTimeout(50, TimeUnit.SECONDS).join();
    }

    @Test
    void aNewLeaderExaminesOnlyTheDependentsOfLostOwners() {
        createFamily("kept", MANY);
        createFamily("lost", 3);
        delete("lost", "Background");

        startControllers();

        awaitCount(MANY + 1, ObjectTables.OBJECTS, "", "configmaps");
        awaitCount(0, ObjectTables.LOST_OWNERS);
        assertThat(metrics.cachedObjects).isZero();
        assertThat(metrics.of("garbage-collector").reconciles.sum()).isBetween(3L, 20L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Background", "Foreground", "Orphan"})
    void anOwnerMayHaveMoreDependentsThanTheQueueHolds(String policy) {
        createFamily("owner", MANY);
        startControllers();

        delete("owner", policy);

        awaitCount(policy.equals("Orphan") ? MANY : 0, ObjectTables.OBJECTS, "", "configmaps");
        awaitCount(0, ObjectTables.DEPENDENTS);
    }

    @Test
    void morePodsThanTheCacheAndTheQueuesHoldAreScheduledAndCollected() {
        createReplicaSet("huge", 6, "100");
        createReplicaSet("web", 24, "1");
        startControllers();
        awaitCount(30, ObjectTables.OBJECTS, "", "pods");

        for (String name : List.of("a", "b")) {
            ObjectNode node = NODES.newObject("", name);
            node.putObject("status").putObject("allocatable").put("cpu", "10").put("pods", "110");
            solo.api.create(NODES, node, OPTIONS).join();
        }
        awaitCount(10, ObjectTables.TAGS, "", "pods", ObjectTags.node("a"));
        awaitCount(10, ObjectTables.TAGS, "", "pods", ObjectTags.node("b"));
        assertThat(metrics.cachedObjects).isBetween(1, 8);

        for (String name : List.of("huge", "web")) {
            solo.api
                    .delete(REPLICA_SETS, "default", name, ObjectJson.object(), OPTIONS)
                    .join();
        }
        awaitCount(0, ObjectTables.CATEGORIES, false, "", "pods");
    }

    private void createReplicaSet(String name, int replicas, String cpu) {
        ObjectNode set = REPLICA_SETS.newObject("default", name);
        set.set("spec", ExampleObjects.json("""
                {'replicas': %d, 'selector': {'matchLabels': {'app': '%s'}},
                 'template': {'metadata': {'labels': {'app': '%s'}},
                  'spec': {'containers': [{'name': 'c', 'image': 'i', 'resources': {'requests': {'cpu': '%s'}}}]}}}
                """.formatted(replicas, name, name, cpu)));
        solo.api.create(REPLICA_SETS, set, OPTIONS).join();
    }

    @Test
    void aNewLeaderEmptiesATerminatingNamespaceInBatches() {
        solo.api.create(NAMESPACES, NAMESPACES.newObject("", "shop"), OPTIONS).join();
        IntStream.range(0, MANY).forEach(i -> create("shop", "m" + i, null));
        solo.api.delete(NAMESPACES, "", "shop", ObjectJson.object(), OPTIONS).join();

        startControllers();

        awaitCount(0, ObjectTables.OBJECTS, "", "namespaces", "", "shop");
        awaitCount(0, ObjectTables.OBJECTS, "", "configmaps");
        assertThat(metrics.cachedObjects).isZero();
    }
}
