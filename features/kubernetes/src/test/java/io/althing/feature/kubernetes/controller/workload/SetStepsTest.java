package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.controller.ExampleObjects.NOW;
import static io.althing.feature.kubernetes.controller.ExampleObjects.json;
import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.CONTROLLER_REVISIONS;
import static io.althing.feature.kubernetes.object.ApiResource.DAEMON_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.STATEFUL_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ExampleObjects;
import io.althing.feature.kubernetes.controller.ExampleStore;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The documented behaviour of Kubernetes' controllers for StatefulSets and DaemonSets.
class SetStepsTest {
    private final ExampleStore store = new ExampleStore();
    private ApiResource type = STATEFUL_SETS;
    private int created;
    private ClusterTime time = ClusterTime.of(EntryTime.of(NOW));

    private void start(ApiResource kind, String spec) {
        type = kind;
        ObjectNode set = object(
                kind,
                "db",
                "'spec':{'revisionHistoryLimit':1,'selector':{'matchLabels':{'app':'db'}},"
                        + "'template':{'metadata':{'labels':{'app':'db'}},'spec':{'priority':1}}}");
        store.put(kind.keyOf(set), set);
        change(spec);
    }

    private ObjectNode set() {
        return store.list(type).getFirst();
    }

    private void change(String spec) {
        set().withObjectProperty("spec").setAll(json("{" + spec + "}"));
    }

    private void version(long number) {
        set().withObject("/spec/template/spec").put("priority", number);
    }

    /// Reconciles until nothing changes, and returns the creations and deletions of pods.
    private List<String> settle() {
        List<String> changes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            var history = new TemplateHistory(store, type, set());
            WritePlan plan = history.plan();
            List<ObjectNode> pods = List.of();
            if (plan.steps().isEmpty() && type.equals(STATEFUL_SETS)) {
                var step = new StatefulSetStep(store, set(), history, time);
                plan = step.plan;
                pods = step.newPods;
            } else if (plan.steps().isEmpty()) {
                var step = new DaemonSetStep(store, set(), history, time);
                plan = step.plan;
                pods = step.newPods;
            }
            for (WritePlan.Step step : plan.steps()) {
                if (step instanceof WritePlan.Delete delete && delete.type().equals(PODS)) {
                    changes.add("-" + Metadata.name(delete.object()).split("/", -1)[0]);
                }
            }
            ExampleObjects.apply(plan, store);
            for (ObjectNode pod : pods) {
                String name = Metadata.name(pod).isEmpty()
                        ? pod.findValue("matchFields").at("/0/values/0").asText()
                        : Metadata.name(pod);
                Metadata.of(pod).put("name", Metadata.name(pod).isEmpty() ? name + "/" + created++ : name);
                changes.add("+" + name + "@" + pod.at("/spec/priority"));
                ExampleObjects.apply(new WritePlan().create(PODS, pod), store);
            }
        }
        return changes;
    }

    private List<String> afterAllAreReady() {
        store.list(PODS).forEach(pod -> pod.set("status", json("{'conditions':[{'type':'Ready','status':'True'}]}")));
        return settle();
    }

    private void finish() {
        for (int i = 0; i < 5; i++) {
            afterAllAreReady();
        }
    }

    @Test
    void podsStartInOrderAndStopInReverseOrder() {
        start(STATEFUL_SETS, "'replicas':3,'ordinals':{'start':9}");
        assertThat(settle()).containsExactly("+db-9@1");
        assertThat(afterAllAreReady()).containsExactly("+db-10@1");
        assertThat(afterAllAreReady()).containsExactly("+db-11@1");
        finish();
        store.list(PODS).getLast().remove("status");
        change("'replicas':1");
        assertThat(settle()).as("while db-9 is not ready").isEmpty();
        assertThat(afterAllAreReady()).containsExactly("-db-11", "-db-10");
    }

    @Test
    void aParallelSetDoesNotWaitButEachStepIsBounded() {
        start(STATEFUL_SETS, "'replicas':2000000000,'podManagementPolicy':'Parallel'");
        ExampleObjects.apply(new TemplateHistory(store, type, set()).plan(), store);

        assertThat(new StatefulSetStep(store, set(), new TemplateHistory(store, type, set()), time).newPods)
                .hasSize(PodCreator.PODS_MAX);
    }

    @Test
    void aPartitionKeepsTheLowerPodsAtTheOldRevision() {
        start(STATEFUL_SETS, "'replicas':3,'updateStrategy':{'rollingUpdate':{'partition':1}}");
        finish();
        version(2);
        assertThat(settle()).containsExactly("-db-2", "+db-2@2");
        assertThat(afterAllAreReady()).containsExactly("-db-1", "+db-1@2");
        assertThat(afterAllAreReady()).isEmpty();
        store.put(PODS.key("shop", "db-0"), null);
        assertThat(settle()).containsExactly("+db-0@1");
        assertThat(set().at("/status/currentRevision")).isNotEqualTo(set().at("/status/updateRevision"));
        change("'updateStrategy':{}");
        finish();
        assertThat(set().at("/status/currentRevision")).isEqualTo(set().at("/status/updateRevision"));
        assertThat(set().at("/status/updatedReplicas").asInt()).isEqualTo(3);
    }

    @Test
    void anEarlierTemplateGetsANewNumberAndTheHistoryIsLimited() {
        start(STATEFUL_SETS, "'replicas':1");
        for (long number : new long[] {1, 2, 3, 2}) {
            version(number);
            finish();
        }

        assertThat(store.list(CONTROLLER_REVISIONS))
                .map(each -> each.path("revision") + "=" + each.findValue("priority"))
                .containsExactlyInAnyOrder("3=3", "4=2");
    }

    @Test
    void onDeleteReplacesNoPod() {
        start(STATEFUL_SETS, "'replicas':1,'updateStrategy':{'type':'OnDelete'}");
        finish();
        version(2);
        assertThat(settle()).isEmpty();
        store.put(PODS.key("shop", "db-0"), null);
        assertThat(settle()).containsExactly("+db-0@2");
    }

    private List<String> ownersOfClaims() {
        return store.list(VOLUME_CLAIMS).stream()
                .map(each -> Owners.controllerOf(each).path("name").asText())
                .toList();
    }

    @Test
    void theRetentionPolicyChoosesTheOwnersOfClaims() {
        start(STATEFUL_SETS, "'replicas':3,'volumeClaimTemplates':[{'metadata':{'name':'data'},'spec':{}}]");
        finish();
        change("'replicas':2");
        finish();
        assertThat(ownersOfClaims()).containsExactly("", "", "");
        change("'replicas':1,'persistentVolumeClaimRetentionPolicy':{'whenScaled':'Delete','whenDeleted':'Delete'}");
        finish();
        assertThat(ownersOfClaims()).containsExactly("db", "db-1", "");
        change("'replicas':2,'persistentVolumeClaimRetentionPolicy':{}");
        assertThat(settle())
                .as("while the claim of db-1 is about to be deleted")
                .isEmpty();
        assertThat(ownersOfClaims()).containsExactly("", "db-1", "");
    }

    private void node(String name, String taint) {
        store.put(
                NODES.key("", name),
                object(
                        NODES,
                        name,
                        taint.isEmpty()
                                ? ""
                                : "'spec':{'taints':[{'key':'%s','effect':'%s'}]}"
                                        .formatted((Object[]) taint.split(":", -1))));
    }

    @Test
    void aDaemonSetFollowsNodesAndTheirTaints() {
        node("a", "");
        node("b", "node.kubernetes.io/unschedulable:NoSchedule");
        node("c", "own:NoSchedule");
        start(DAEMON_SETS, "");
        assertThat(settle()).containsExactly("+a@1", "+b@1");
        node("a", "own:NoSchedule");
        assertThat(settle()).isEmpty();
        assertThat(set().at("/status/numberMisscheduled").asInt()).isEqualTo(1);
        node("a", "own:NoExecute");
        store.put(NODES.key("", "b"), null);
        assertThat(settle()).containsExactly("-a", "-b");
    }

    @Test
    void aDaemonSetKeepsMaxUnavailableAndMaxSurge() {
        List.of("a", "b", "c").forEach(each -> node(each, ""));
        start(DAEMON_SETS, "'updateStrategy':{'rollingUpdate':{'maxUnavailable':'50%'}}");
        finish();
        version(2);
        assertThat(settle()).containsExactly("-a", "-b", "+a@2", "+b@2");
        assertThat(afterAllAreReady()).containsExactly("-c", "+c@2");
        finish();
        change("'updateStrategy':{'rollingUpdate':{'maxSurge':1}}");
        version(3);
        assertThat(settle()).containsExactly("+a@3");
        assertThat(afterAllAreReady()).containsExactly("-a", "+b@3");
    }

    @Test
    void aJumpOfTheDateMakesNoPodAvailable() {
        start(STATEFUL_SETS, "'replicas':2,'minReadySeconds':30");
        settle();
        String ready = "{'type':'Ready','status':'True','lastTransitionTime':'" + Instant.ofEpochMilli(NOW) + "'}";
        store.list(PODS).getFirst().set("status", json("{'conditions':[" + ready + "]}"));

        time = ExampleObjects.afterJump(29_999);
        assertThat(settle()).isEmpty();
        time = ExampleObjects.afterJump(30_000);
        assertThat(settle()).containsExactly("+db-1@1");
    }
}
