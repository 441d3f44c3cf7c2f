package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.controller.ExampleObjects.NOW;
import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ExampleObjects;
import io.althing.feature.kubernetes.controller.ExampleStore;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RolloutStepsTest {
    private final ExampleStore store = new ExampleStore();

    private void deploy(int replicas, String strategy) {
        store.put(
                DEPLOYMENTS.key("shop", "web"),
                object(
                        DEPLOYMENTS,
                        "web",
                        "'spec':{'replicas':" + replicas + ",'progressDeadlineSeconds':60,'revisionHistoryLimit':2,"
                                + "'selector':{},'template':{'spec':{'hostname':'v1'}},'strategy':" + strategy + "}"));
    }

    private static String rolling(String surge, String unavailable) {
        return "{'rollingUpdate':{'maxSurge':" + surge + ",'maxUnavailable':" + unavailable + "}}";
    }

    private ObjectNode deployment() {
        return store.list(DEPLOYMENTS).getFirst();
    }

    private ObjectNode spec() {
        return deployment().withObjectProperty("spec");
    }

    private void setVersion(String version) {
        spec().withObject("/template/spec").put("hostname", version);
    }

    private void reconcile(long nowMillis) {
        ExampleObjects.apply(Rollout.plan(deployment(), store, ClusterTime.of(EntryTime.of(nowMillis))), store);
    }

    /// Does what the controller of ReplicaSets does: unavailable pods go first.
    private static void count(ObjectNode set, long moreAvailable) {
        long wanted = set.at("/spec/replicas").asLong();
        long available = set.at("/status/availableReplicas").asLong()
                + (set.at("/spec/template/spec/hostname").asText().equals("broken") ? 0 : moreAvailable);
        set.withObjectProperty("status")
                .put("replicas", wanted)
                .put("availableReplicas", Math.min(wanted, available))
                .put("observedGeneration", Metadata.generation(set));
    }

    private void settle() {
        for (int i = 0; i < 100; i++) {
            reconcile(NOW);
            store.list(REPLICA_SETS).forEach(set -> count(set, Integer.MAX_VALUE));
        }
    }

    private long sum(String pointer) {
        return store.list(REPLICA_SETS).stream()
                .mapToLong(set -> set.at(pointer).asLong())
                .sum();
    }

    private Map<String, String> byVersion(String pointer) {
        return store.list(REPLICA_SETS).stream()
                .collect(Collectors.toMap(
                        set -> set.at("/spec/template/spec/hostname").asText(),
                        set -> set.at(pointer).asText()));
    }

    private String progress() {
        return StatusConditions.find(deployment().path("status"), "Progressing")
                .path("reason")
                .asText();
    }

    @Test
    void aRollingUpdateKeepsBothBoundsAndEnds() {
        for (int seed = 0; seed < 60; seed++) {
            var random = new SplittableRandom(seed);
            int replicas = random.nextInt(1, 13);
            int surgePercent = random.nextInt(3) * 25;
            int unavailable = random.nextInt(surgePercent == 0 ? 1 : 0, 4);
            store.list(REPLICA_SETS).forEach(set -> store.put(REPLICA_SETS.keyOf(set), null));
            deploy(replicas, rolling("'" + surgePercent + "%'", "" + unavailable));
            settle();
            for (int step = 0; step < 200; step++) {
                List<ObjectNode> sets = store.list(REPLICA_SETS);
                switch (random.nextInt(20)) {
                    case 0 -> setVersion(List.of("v1", "v2", "v3", "broken").get(random.nextInt(4)));
                    case 1, 2, 3, 4, 5, 6, 7, 8 -> reconcile(NOW);
                    default -> count(sets.get(random.nextInt(sets.size())), random.nextInt(3));
                }
                assertThat(sum("/status/replicas"))
                        .as("pods with seed %d", seed)
                        .isLessThanOrEqualTo(replicas + Math.ceilDiv(replicas * surgePercent, 100));
                assertThat(sum("/status/availableReplicas"))
                        .as("available pods with seed %d", seed)
                        .isGreaterThanOrEqualTo(replicas - unavailable);
            }
            setVersion("last");
            settle();
            assertThat(progress()).as("seed %d", seed).isEqualTo("NewReplicaSetAvailable");
            assertThat(byVersion("/spec/replicas"))
                    .as("seed %d", seed)
                    .containsEntry("last", "" + replicas)
                    .hasSizeLessThanOrEqualTo(3);
        }
    }

    @Test
    void aStuckRolloutIsScaledInProportionAndReachesItsDeadline() {
        deploy(10, rolling("3", "2"));
        settle();
        setVersion("broken");
        settle();
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "8", "broken", "5"));
        spec().put("replicas", 15);
        reconcile(NOW);
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "11", "broken", "7"));
        settle();
        reconcile(NOW + 59_000);
        ExampleObjects.apply(Rollout.plan(deployment(), store, ExampleObjects.afterJump(59_000)), store);
        assertThat(progress()).isEqualTo("ReplicaSetUpdated");
        reconcile(NOW + 61_000);
        assertThat(progress()).isEqualTo("ProgressDeadlineExceeded");

        setVersion("v1");
        reconcile(NOW + 62_000);
        assertThat(progress()).isEqualTo("ReplicaSetUpdated");
        settle();
        assertThat(byVersion("/metadata/annotations/deployment.kubernetes.io~1revision"))
                .isEqualTo(Map.of("v1", "3", "broken", "2"));
    }

    @Test
    void aPausedDeploymentScalesButDoesNotRollOut() {
        deploy(2, rolling("1", "0"));
        settle();
        setVersion("v2");
        spec().put("paused", true).put("replicas", 4);
        settle();
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "4"));
        assertThat(progress()).isEqualTo("DeploymentPaused");
        spec().remove("paused");
        settle();
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "0", "v2", "4"));
    }

    @Test
    void recreateWaitsForPodsThatAreBeingDeleted() {
        deploy(2, "{'type':'Recreate'}");
        settle();
        store.put(
                PODS.key("shop", "old"),
                Owners.adopt(
                        object(PODS, "old", "'metadata':{'deletionTimestamp':'2026-03-02T12:00:30Z'}"),
                        store.list(REPLICA_SETS).getFirst()));
        setVersion("v2");
        settle();
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "0"));
        store.put(PODS.key("shop", "old"), null);
        settle();
        assertThat(byVersion("/spec/replicas")).isEqualTo(Map.of("v1", "0", "v2", "2"));
    }

    @Test
    void aNameThatIsTakenChangesTheHash() {
        deploy(1, rolling("1", "0"));
        String name = Metadata.name(Revisions.newSet(deployment()));
        store.put(REPLICA_SETS.key("shop", name), object(REPLICA_SETS, name, ""));
        settle();
        assertThat(deployment().at("/status/collisionCount").asInt()).isEqualTo(1);
        assertThat(progress()).isEqualTo("NewReplicaSetAvailable");
    }

    @Test
    void podsAreRemovedInTheOrderOfTheirUse() {
        String ready = "'spec':{'nodeName':'n'},'status':{'phase':'Running',"
                + "'conditions':[{'type':'Ready','status':'True','lastTransitionTime':'2026-03-02T1%d:00:00Z'}]}";
        List<ObjectNode> pods = List.of(
                object(PODS, "old", ready.formatted(0)),
                object(PODS, "young", ready.formatted(1)),
                object(
                        PODS,
                        "cheap",
                        "'metadata':{'annotations':{'controller.kubernetes.io/pod-deletion-cost':'-1'}},"
                                + ready.formatted(0)),
                object(PODS, "unready", "'spec':{'nodeName':'n'},'status':{'phase':'Running'}"),
                object(PODS, "pending", "'spec':{'nodeName':'n'}"),
                object(PODS, "unbound", ""));
        assertThat(RemovalOrder.first(5, pods::stream, PodFacts::isReady))
                .map(Metadata::name)
                .containsExactly("unbound", "pending", "unready", "cheap", "young");
    }
}
