package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.NameSuffix;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;

/// Builds the ReplicaSets of a Deployment, and maintains their revision annotations, which `kubectl
/// rollout` reads.
final class Revisions {
    static final String REVISION = "deployment.kubernetes.io/revision";
    static final String DESIRED = "deployment.kubernetes.io/desired-replicas";
    static final String MAX = "deployment.kubernetes.io/max-replicas";

    private static final String HISTORY = "deployment.kubernetes.io/revision-history";
    private static final String HASH = "pod-template-hash";
    private static final List<String> NOT_COPIED =
            List.of(REVISION, DESIRED, MAX, HISTORY, "kubectl.kubernetes.io/last-applied-configuration");
    private static final int HISTORY_LENGTH_MAX = 2_000;
    private static final int NAME_PREFIX_MAX = 242;

    private Revisions() {}

    /// Returns the value of a numeric annotation; 0 if it is absent.
    static long number(JsonNode object, String annotation) {
        return object.path("metadata").path("annotations").path(annotation).asLong();
    }

    static ObjectNode annotations(ObjectNode object) {
        return Metadata.of(object).withObjectProperty("annotations");
    }

    static boolean hasSameTemplate(ObjectNode deployment, ObjectNode set) {
        return templateOf(deployment).equals(templateOf(set));
    }

    private static ObjectNode templateOf(ObjectNode object) {
        ObjectNode template = object.path("spec").path("template").deepCopy();
        Metadata.of(template).withObjectProperty("labels").remove(HASH);
        return template;
    }

    /// Builds a ReplicaSet with 0 replicas for the current template. Its name contains a hash of
    /// the template, so it cannot be created twice.
    static ObjectNode newSet(ObjectNode deployment) {
        ObjectNode template = templateOf(deployment);
        String hash = NameSuffix.hashOf(template + " "
                + deployment.path("status").path("collisionCount").asLong());
        String name = Metadata.name(deployment);
        ObjectNode set = REPLICA_SETS.newObject(
                Metadata.namespace(deployment),
                name.substring(0, Math.min(name.length(), NAME_PREFIX_MAX)) + "-" + hash);
        Metadata.of(set)
                .set(
                        "labels",
                        Metadata.of(template)
                                .withObjectProperty("labels")
                                .put(HASH, hash)
                                .deepCopy());
        ObjectNode selector = deployment.path("spec").path("selector").deepCopy();
        selector.withObjectProperty("matchLabels").put(HASH, hash);
        set.putObject("spec")
                .put("replicas", 0)
                .<ObjectNode>set("selector", selector)
                .set("template", template);
        return Owners.adopt(set, deployment);
    }

    /// Returns a copy of a ReplicaSet that is marked as the current one: it has the highest
    /// revision number and the Deployment's annotations.
    static ObjectNode asCurrent(ObjectNode set, ObjectNode deployment, List<ObjectNode> old) {
        ObjectNode copy = set.deepCopy();
        ObjectNode annotations = annotations(copy);
        ObjectJson.textMap(deployment.path("metadata").path("annotations")).forEach((name, value) -> {
            if (!NOT_COPIED.contains(name)) {
                annotations.put(name, value);
            }
        });
        long revision = number(set, REVISION);
        long oldMax =
                old.stream().mapToLong(each -> number(each, REVISION)).max().orElse(0);
        if (revision <= oldMax) {
            annotations.put(REVISION, Long.toString(oldMax + 1));
            String history = Metadata.annotation(set, HISTORY);
            if (revision > 0) {
                annotations.put(
                        HISTORY,
                        history.isEmpty()
                                ? Long.toString(revision)
                                : history.substring(
                                                history.length() > HISTORY_LENGTH_MAX ? history.indexOf(',') + 1 : 0)
                                        + "," + revision);
            }
        }
        StatusConditions.count(
                copy.withObjectProperty("spec"),
                "minReadySeconds",
                deployment.path("spec").path("minReadySeconds").asLong());
        return copy;
    }

    /// Returns a copy of a ReplicaSet with a new size. Its annotations record the Deployment's
    /// sizes from which that size was computed.
    static ObjectNode scaled(ObjectNode set, long size, RolloutSizes sizes) {
        ObjectNode copy = set.deepCopy();
        copy.withObjectProperty("spec").put("replicas", size);
        annotations(copy).put(DESIRED, Long.toString(sizes.replicas())).put(MAX, Long.toString(sizes.podsMax()));
        return copy;
    }
}
