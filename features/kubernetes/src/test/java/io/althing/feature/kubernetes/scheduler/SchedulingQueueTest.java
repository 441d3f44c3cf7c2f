package io.althing.feature.kubernetes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.feature.kubernetes.controller.ExampleStore;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.Quantity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchedulingQueueTest {
    private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
    private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
    private static final String WEB_BY_ZONE = "{labelSelector: {matchLabels: {app: web}}, topologyKey: zone}";

    private final ExampleStore store = new ExampleStore();
    private SchedulingQueue queue =
            new SchedulingQueue(store, name -> yaml("{metadata: {labels: {team: %s}}}", name), _ -> "", 100);

    @Test
    void eachNodeGivesTheReasonOfItsFirstFilter() {
        assertThat(place("early", "{}"))
                .startsWith("no nodes available to schedule pods")
                .contains("up --node");
        node("a", "{}", "{unschedulable: true}");
        node("b", "{}", "{taints: [{key: gpu, value: big, effect: NoSchedule}]}");
        node("c", "{}", "{}");
        node("d", "{disk: ssd}", "{}");
        node("e", "{disk: ssd}", "{}");

        assertThat(place(
                        "big",
                        "{nodeSelector: {disk: ssd}, containers: [%s]}"
                                .formatted(requesting("{cpu: 4001m, memory: 9Gi}"))))
                .isEqualTo("0/5 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 "
                        + "node(s) had untolerated taint {gpu: big}, 1 node(s) were unschedulable, 2 "
                        + "Insufficient cpu, 2 Insufficient memory.");
    }

    @Test
    void tolerationMustMatchTheTaint() {
        node("a", "{}", "{taints: [{key: gpu, value: big, effect: NoSchedule}]}");

        assertThat(place("other-value", "{tolerations: [{key: gpu, value: small}]}"))
                .contains("untolerated");
        assertThat(place("other-effect", "{tolerations: [{operator: Exists, effect: NoExecute}]}"))
                .contains("untolerated");
        assertThat(place("equal", "{tolerations: [{key: gpu, value: big}]}")).isEqualTo("a");
        assertThat(place("all", "{tolerations: [{operator: Exists}]}")).isEqualTo("a");
    }

    @Test
    void softTaintOutweighsPreferredNodeAffinity() {
        node("a", "{}", "{}");
        node("b", "{disk: ssd}", "{taints: [{key: old, effect: PreferNoSchedule}]}");
        node("c", "{disk: nvme}", "{}");
        String prefers = "{affinity: {nodeAffinity: {" + PREFERRED
                + ": [{weight: 5, preference: {matchExpressions: [{key: disk, operator: In, values: [%s]}]}}]}}}";

        assertThat(place("nvme", prefers.formatted("nvme"))).isEqualTo("c");
        assertThat(place("ssd", prefers.formatted("ssd"))).isEqualTo("a");
    }

    @Test
    void oneTermOfRequiredNodeAffinityIsEnough() {
        node("a", "{cores: '2'}", "{}");
        node("b", "{cores: '16'}", "{}");
        String requires = "{affinity: {nodeAffinity: {" + REQUIRED + ": {nodeSelectorTerms: [{}, %s]}}}}";

        assertThat(place(
                        "label", requires.formatted("{matchExpressions: [{key: cores, operator: Gt, values: ['8']}]}")))
                .isEqualTo("b");
        assertThat(place(
                        "field",
                        requires.formatted("{matchFields: [{key: metadata.name, operator: In, values: [b]}]}")))
                .isEqualTo("b");
    }

    @Test
    void hostPortIsTakenByProtocolAndAddress() {
        node("a", "{}", "{}");
        String port = "{containers: [{ports: [{hostPort: 80, %s}]}]}";

        assertThat(place("one", port.formatted("hostIP: 10.0.0.1"))).isEqualTo("a");
        assertThat(place("two", port.formatted("hostIP: 10.0.0.2"))).isEqualTo("a");
        assertThat(place("udp", port.formatted("protocol: UDP"))).isEqualTo("a");
        assertThat(place("all", port.formatted("hostIP: 0.0.0.0"))).contains("didn't have free ports");
    }

    @Test
    void initContainerCountsWithTheSidecarsBeforeIt() {
        String sidecar = "{restartPolicy: Always, resources: {requests: {cpu: '1'}}}";
        ObjectNode pod = yaml(
                "{spec: {initContainers: [%s, %s, %s], containers: [%s], overhead: {cpu: 10m}}}",
                sidecar, requesting("{cpu: '3'}"), sidecar, requesting("{cpu: 500m, memory: 1Ki}"));

        assertThat(PodDemand.of(pod).requests()).isEqualTo(Map.of("cpu", 4010L, "memory", 1024L));
    }

    @Test
    void antiAffinityHoldsInBothDirections() {
        zones("x", "x", "y");
        String apart = "{affinity: {podAntiAffinity: {" + REQUIRED + ": [" + WEB_BY_ZONE + "]}}}";

        assertThat(List.of(place("web-1", apart), place("web-2", apart))).containsExactly("n0", "n2");
        assertThat(place("web-3", apart)).endsWith("3 node(s) didn't match pod anti-affinity rules.");
        assertThat(place("web-4", "{}")).endsWith("3 node(s) didn't satisfy existing pods anti-affinity rules.");
        assertThat(place("db-1", "{}")).isEqualTo("n1");
    }

    @Test
    void affinityWaitsForItsPartner() {
        zones("x", "y");
        assertThat(place("cache-1", "{affinity: {podAffinity: {" + REQUIRED + ": [" + WEB_BY_ZONE + "]}}}"))
                .endsWith("2 node(s) didn't match pod affinity rules.");

        put("web-1", "{nodeName: n1}");

        assertThat(decideAll()).containsExactly("cache-1 n1");
    }

    @Test
    void firstPodOfAGroupWithAffinityToItselfStarts() {
        zones("x", "y");
        String near = "{affinity: {podAffinity: {" + REQUIRED + ": [" + WEB_BY_ZONE + "]}}}";

        assertThat(List.of(place("web-1", near), place("web-2", near))).containsExactly("n0", "n0");
    }

    @Test
    void termSeesOnlyItsNamespaces() {
        zones("x");
        put("web-1", "{nodeName: n0}");
        String apart = "{affinity: {podAntiAffinity: {" + REQUIRED
                + ": [{labelSelector: {matchLabels: {app: web}}, topologyKey: zone, %s}]}}}";

        assertThat(place("db-1", apart.formatted("namespaces: [other]"))).isEqualTo("n0");
        assertThat(place("db-2", apart.formatted("namespaceSelector: {matchLabels: {team: other}}")))
                .isEqualTo("n0");
        assertThat(place("db-3", apart.formatted("namespaceSelector: {matchLabels: {team: default}}")))
                .contains("anti-affinity");
    }

    @Test
    void preferredPodAffinityAttractsAndAntiAffinityRepels() {
        zones("x", "y");
        put("web-1", "{nodeName: n1}");
        String prefers = "{affinity: {%s: {" + PREFERRED + ": [{weight: 1, podAffinityTerm: " + WEB_BY_ZONE + "}]}}}";

        assertThat(place("near-1", prefers.formatted("podAffinity"))).isEqualTo("n1");
        for (int i = 0; i < 4; i++) {
            assertThat(place("far-" + i, prefers.formatted("podAntiAffinity"))).isEqualTo("n0");
        }
    }

    @Test
    void spreadingRefusesALargerSkew() {
        zones("x");
        node("full", "{zone: 'y'}", "{unschedulable: true}");
        node("unlabelled", "{}", "{}");
        String spread = "{topologySpreadConstraints: [{maxSkew: 2, topologyKey: zone, whenUnsatisfiable: "
                + "DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}";

        assertThat(List.of(place("web-1", spread), place("web-2", spread))).containsExactly("n0", "n0");
        assertThat(place("web-3", spread))
                .contains("1 node(s) didn't match pod topology spread constraints,", "(missing required label)");
    }

    @Test
    void podsOfAReplicaSetSpreadOverNodesOfUnequalLoad() {
        zones("x", "x");
        put("db-1", "{nodeName: n0, containers: [%s]}".formatted(requesting("{cpu: '2', memory: 4Gi}")));
        for (int i = 0; i < 4; i++) {
            ObjectNode pod = pod("web-" + i, "{}");
            Metadata.of(pod).putArray("ownerReferences").add(yaml("{kind: ReplicaSet, uid: r, controller: true}"));
            put(pod);
        }

        assertThat(decideAll()).containsExactly("web-0 n1", "web-1 n0", "web-2 n1", "web-3 n0");
    }

    @Test
    void freedSpaceGoesToTheHighestPriority() {
        zones("x");
        String whole = "containers: [" + requesting("{cpu: '4'}") + "]";
        put("first", "{nodeName: n0, " + whole + "}");
        put("a-low", "{priority: -1, " + whole + "}");
        put("b-high", "{priority: 9, " + whole + "}");
        assertThat(decideAll()).isEmpty();

        put(pod("first", "{nodeName: n0}").set("status", yaml("{phase: Succeeded}")));

        assertThat(decideAll()).containsExactly("b-high n0");
    }

    @Test
    void podsThatFitNowhereDoNotBlockAFullQueue() {
        queue = new SchedulingQueue(store, _ -> ObjectJson.object(), _ -> "", 2);
        zones("x");
        IntStream.range(0, 5).forEach(i -> put("big-" + i, "{priority: 9, nodeSelector: {zone: 'y'}}"));
        put("small", "{}");
        assertThat(decideAll()).containsExactly("small n0");
        put("small", "{nodeName: n0}");

        node("n1", "{zone: 'y'}", "{}");
        for (int bound = 0; bound < 5; ) {
            List<String> placed = decideAll();
            assertThat(placed).hasSizeBetween(1, 2);
            placed.forEach(each -> put(each.replace(" n1", ""), "{nodeName: n1}"));
            bound += placed.size();
        }
    }

    @Test
    void aPodCountsOnceWhileTheStoreIsAheadOfTheChanges() {
        zones("x");
        String half = "containers: [" + requesting("{cpu: '2'}") + "]";
        put("other", "{nodeName: n0}");
        assertThat(place("first", "{" + half + "}")).isEqualTo("n0");
        store.put(ApiResource.PODS.key("default", "first"), pod("first", "{nodeName: n0, " + half + "}"));
        put(pod("other", "{nodeName: n0}").set("status", yaml("{phase: Succeeded}")));

        assertThat(place("second", "{" + half + "}")).isEqualTo("n0");
        assertThat(place("third", "{" + half + "}")).contains("Insufficient cpu");
    }

    @Test
    void gatedPodsAndThoseOfOtherSchedulersAreLeftAlone() {
        zones("x");
        put("gated", "{schedulingGates: [{name: quota}]}");
        put("foreign", "{schedulerName: other}");
        assertThat(decideAll()).isEmpty();

        put("gated", "{}");

        assertThat(decideAll()).containsExactly("gated n0");
    }

    @Test
    void heartbeatOfANodeCausesNoRetry() {
        ObjectNode node = node("a", "{}", "{unschedulable: true}");
        place("web-1", "{}");

        queue.nodeChanged("a", node, node.deepCopy().put("heartbeat", 2));
        assertThat(queue.canRetryHelp()).isFalse();

        node("a", "{}", "{}");
        assertThat(decideAll()).containsExactly("web-1 a");
    }

    @Test
    void workForOnePodIsBounded() {
        zones("x");
        IntStream.range(0, 1000).forEach(i -> put(pod("db-" + i, "{nodeName: n0}")));
        String terms = String.join(",", Collections.nCopies(1000, WEB_BY_ZONE));

        assertThat(place("web-1", "{affinity: {podAntiAffinity: {" + REQUIRED + ": [" + terms + "]}}}"))
                .startsWith("choosing a node takes more than");
    }

    @Test
    void termsForAnotherNamespaceUseNoSteps() {
        zones("x");
        String terms = String.join(",", Collections.nCopies(1000, WEB_BY_ZONE));
        ObjectNode other =
                pod("db", "{nodeName: n0, affinity: {podAntiAffinity: {" + REQUIRED + ": [" + terms + "]}}}");
        for (int i = 0; i < 600; i++) {
            ObjectNode copy = ObjectJson.object().setAll(other);
            copy.putObject("metadata").put("namespace", "team").put("name", "db-" + i);
            put(copy);
        }

        assertThat(place("web-1", "{}")).doesNotContain("steps");
    }

    /// Bindings arrive late, in any order, or are refused, while pods come and go.
    @Test
    void noNodeIsOvercommittedAndNoPodWaitsThatFits() {
        for (int seed = 0; seed < 30; seed++) {
            var test = new SchedulingQueueTest();
            var random = new SplittableRandom(seed);
            test.zones("x", "x", "y");
            for (int step = 0; step < 120; step++) {
                test.changeOnePod(random);
                if (random.nextBoolean()) {
                    test.decideAll();
                    test.checkLoads(seed);
                }
            }
        }
    }

    private void changeOnePod(SplittableRandom random) {
        ObjectKey key = ApiResource.PODS.key("default", "web-" + random.nextInt(20));
        ObjectNode old = store.get(key);
        Placement placement = queue.placement(key);
        if (old == null) {
            put(
                    key.name(),
                    "{containers: [%s]}".formatted(requesting("{cpu: %dm}".formatted(100 * random.nextInt(1, 30)))));
        } else if (placement == null || placement.node().isEmpty()) {
            queue.podChanged(key, store.put(key, null), null);
        } else if (random.nextBoolean()) {
            ObjectNode bound = old.deepCopy();
            bound.withObjectProperty("spec").put("nodeName", placement.node());
            put(bound);
        } else {
            if (random.nextBoolean()) {
                queue.forget(key);
            }
            put(old.deepCopy().set("status", yaml("{message: changed}")));
        }
    }

    private void checkLoads(int seed) {
        Map<String, Long> used = new TreeMap<>(Map.of("n0", 0L, "n1", 0L, "n2", 0L));
        List<Long> unfit = new ArrayList<>();
        store.list(ApiResource.PODS).forEach(pod -> {
            ObjectKey key = ApiResource.PODS.keyOf(pod);
            long cpu = Quantity.millis(pod.at("/spec/containers/0/resources/requests/cpu"));
            String node = pod.at("/spec").has("nodeName")
                    ? PodFacts.node(pod)
                    : Objects.requireNonNull(queue.placement(key)).node();
            if (node.isEmpty()) {
                unfit.add(cpu);
            } else {
                used.merge(node, cpu, Long::sum);
            }
        });
        assertThat(Collections.max(used.values())).as("seed %d", seed).isLessThanOrEqualTo(4000);
        assertThat(unfit).as("seed %d", seed).allMatch(cpu -> cpu + Collections.min(used.values()) > 4000);
    }

    /// Returns the node, or the reason why there is none.
    private String place(String name, String spec) {
        put(name, spec);
        decideAll();
        Placement placement = Objects.requireNonNull(queue.placement(ApiResource.PODS.key("default", name)));
        return placement.node() + placement.reason();
    }

    private List<String> decideAll() {
        if (queue.canRetryHelp()) {
            queue.retry();
        }
        List<String> placed = new ArrayList<>();
        while (queue.hasWork()) {
            if (!queue.prepare()) {
                continue;
            }
            ObjectKey key = Objects.requireNonNull(queue.decideNext());
            queue.markExplained(key);
            String node = Objects.requireNonNull(queue.placement(key)).node();
            if (!node.isEmpty()) {
                placed.add(key.name() + " " + node);
            }
        }
        return placed;
    }

    private void put(String name, String spec) {
        put(pod(name, spec));
    }

    private void put(ObjectNode pod) {
        ObjectKey key = ApiResource.PODS.keyOf(pod);
        queue.podChanged(key, store.put(key, pod), pod);
    }

    /// The label `app` is the name up to its hyphen.
    private static ObjectNode pod(String name, String spec) {
        ObjectNode pod = yaml(
                "{metadata: {name: %s, namespace: default, labels: {app: %s}}, spec: %s}",
                name, name.split("-", -1)[0], spec);
        pod.withObjectProperty("spec").putIfAbsent("schedulerName", pod.textNode("default-scheduler"));
        return pod;
    }

    private void zones(String... zones) {
        for (int i = 0; i < zones.length; i++) {
            node("n" + i, "{zone: '" + zones[i] + "'}", "{}");
        }
    }

    private ObjectNode node(String name, String labels, String spec) {
        ObjectNode node = yaml(
                "{metadata: {name: %s, labels: %s}, spec: %s, status: {allocatable: {cpu: '4', "
                        + "memory: 8Gi, pods: '110'}}}",
                name, labels, spec);
        queue.nodeChanged(name, null, node);
        return node;
    }

    private static String requesting(String requests) {
        return "{resources: {requests: " + requests + "}}";
    }

    private static ObjectNode yaml(String template, String... values) {
        String text = "---\n" + template.formatted((Object[]) values);
        return (ObjectNode) RequestBodies.yaml(text.getBytes(StandardCharsets.UTF_8), _ -> {});
    }

    @Test
    void theUrgentPodsOfOneTeamLeaveSpaceAndTurnsForAnother() {
        queue = new SchedulingQueue(store, _ -> ObjectJson.object(), namespace -> namespace, 32);
        zones("x");
        IntStream.range(0, 50).forEach(i -> put("web-" + i, "{priority: 9}"));
        ObjectNode other = pod("other", "{}");
        other.withObjectProperty("metadata").put("namespace", "bank");
        put(other);

        assertThat(decideAll()).startsWith("web-0 n0", "other n0");
    }

    @Test
    void termsOfAffinityNeitherRevealNorHinderThePodsOfAnotherTeam() {
        queue = new SchedulingQueue(store, _ -> ObjectJson.object(), namespace -> namespace, 32);
        zones("x");
        String terms = "{" + REQUIRED
                + ": [{labelSelector: {matchLabels: {app: %s}}, namespaceSelector: {}, topologyKey: zone}]}";
        ObjectNode other = pod("secret", "{nodeName: n0, affinity: {podAntiAffinity: " + terms.formatted("web") + "}}");
        other.withObjectProperty("metadata").put("namespace", "bank");
        put(other);

        assertThat(place("web", "{}")).isEqualTo("n0");
        assertThat(place("apart", "{affinity: {podAntiAffinity: " + terms.formatted("secret") + "}}"))
                .isEqualTo("n0");
        assertThat(place("near", "{affinity: {podAffinity: " + terms.formatted("secret") + "}}"))
                .contains("didn't match pod affinity");
    }

    @Test
    void aNewLeaderFindsThePodOfATeamBehindThoseOfAnother() {
        IntStream.range(0, 50).forEach(i -> put("web-" + i, "{}"));
        ObjectNode other = pod("other", "{}");
        other.withObjectProperty("metadata").put("namespace", "zoo");
        put(other);
        queue = new SchedulingQueue(store, _ -> ObjectJson.object(), namespace -> namespace, 32);
        zones("x");
        queue.sweepAgain();

        assertThat(decideAll()).startsWith("web-0 n0", "other n0");
    }
}
