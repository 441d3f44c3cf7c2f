package io.althing.feature.kubernetes.controller.node;

import static io.althing.feature.kubernetes.controller.ExampleObjects.NOW;
import static io.althing.feature.kubernetes.controller.ExampleObjects.object;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import org.junit.jupiter.api.Test;

class NodeFailureTest {
    private static final long SECOND = 1_000_000_000;

    private final ObjectNode node = NodeTaints.updated(
            object(NODES, "n", "'status':{'conditions':[{'type':'Ready','status':'Unknown'}]}"), NOW);

    private static ObjectNode tolerating(String toleration) {
        return object(PODS, "a", "'spec':{'tolerations':[{" + toleration + "}]}");
    }

    @Test
    void aPauseOfTheLeaderIsNotTheSilenceOfANode() {
        var silence = new NodeSilence(0);
        assertThat(silence.exceeds(40_000, 3_600 * SECOND)).isFalse();
        for (int seconds = 5; seconds <= 30; seconds += 5) {
            assertThat(silence.exceeds(40_000, (3_600 + seconds) * SECOND)).isEqualTo(seconds == 30);
        }
    }

    @Test
    void taintsFollowTheConditions() {
        assertThat(node.at("/spec/taints").findValuesAsText("key"))
                .containsExactly(NodeTaints.UNREACHABLE, NodeTaints.UNREACHABLE);
        assertThat(NodeTaints.updated(node, NOW + 5_000)).isEqualTo(node);
        node.withArray("/spec/taints").addObject().put("key", "own").put("effect", "NoSchedule");
        StatusConditions.set(node.withObjectProperty("status"), "Ready", "True", "", "", NOW);
        assertThat(NodeTaints.updated(node, NOW).at("/spec/taints").findValuesAsText("key"))
                .containsExactly("own");
    }

    @Test
    void aPodStaysAsLongAsItTolerates() {
        ObjectNode patient =
                tolerating("'key':'node.kubernetes.io/unreachable','operator':'Exists','tolerationSeconds':30");
        assertThat(NodeTaints.evictionMillis(patient, node, 0, at(NOW))).isEqualTo(NOW + 30_000);
        assertThat(NodeTaints.evictionMillis(patient, node, NOW + 7_000, at(NOW)))
                .isEqualTo(NOW + 37_000);
        assertThat(NodeTaints.evictionMillis(patient, node, Long.MAX_VALUE, at(NOW)))
                .as("while no node is ready")
                .isEqualTo(Long.MAX_VALUE);
        assertThat(NodeTaints.evictionMillis(tolerating("'operator':'Exists'"), node, 0, at(NOW)))
                .isEqualTo(Long.MAX_VALUE);
        assertThat(NodeTaints.evictionMillis(tolerating("'key':'other','operator':'Exists'"), node, 0, at(NOW)))
                .isEqualTo(NOW);
    }

    private static ClusterTime at(long millis) {
        return ClusterTime.of(EntryTime.of(millis));
    }
}
