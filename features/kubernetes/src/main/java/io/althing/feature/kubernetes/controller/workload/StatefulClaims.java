package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates the PersistentVolumeClaims of a StatefulSet's pods, and applies its retention policy.
/// A claim that must be deleted with its pod or with the set gets that object as its owner, and
/// the garbage collector does the rest.
record StatefulClaims(ObjectLookup objects, ObjectNode set) {
    private JsonNode templates() {
        return set.at("/spec/volumeClaimTemplates");
    }

    int countPerPod() {
        return templates().size();
    }

    private static String nameOf(JsonNode template, String pod) {
        return Metadata.name(template) + "-" + pod;
    }

    private @Nullable ObjectNode find(JsonNode template, String pod) {
        return objects.get(VOLUME_CLAIMS.key(Metadata.namespace(set), nameOf(template, pod)));
    }

    private boolean deletes(String when) {
        return set.at("/spec/persistentVolumeClaimRetentionPolicy")
                .path(when)
                .asText()
                .equals("Delete");
    }

    /// Gives a new pod a volume for each claim, in place of any volume with the same name.
    void addVolumes(ObjectNode pod) {
        for (JsonNode template : templates()) {
            String name = Metadata.name(template);
            pod.withObjectProperty("spec")
                    .withArrayProperty("volumes")
                    .removeIf(each -> each.path("name").asText().equals(name))
                    .addObject()
                    .put("name", name)
                    .putObject("persistentVolumeClaim")
                    .put("claimName", nameOf(template, Metadata.name(pod)));
        }
    }

    /// Returns whether a claim of an earlier pod with this name is still about to be deleted. A new
    /// pod must wait for that, or it would lose its data later.
    boolean areLeaving(String pod) {
        return ObjectJson.stream(templates())
                .anyMatch(template -> find(template, pod) instanceof ObjectNode claim
                        && (Metadata.isDeleting(claim)
                                || ObjectJson.stream(Metadata.ownerReferences(claim))
                                        .anyMatch(owner -> isPod(owner, pod))));
    }

    private static boolean isPod(JsonNode owner, String pod) {
        return owner.path("kind").asText().equals("Pod")
                && owner.path("name").asText().equals(pod);
    }

    void createMissing(WritePlan plan, String pod) {
        for (JsonNode template : templates()) {
            if (find(template, pod) == null) {
                ObjectNode claim = VOLUME_CLAIMS.newObject(Metadata.namespace(set), nameOf(template, pod));
                ObjectNode metadata = Metadata.of(claim);
                if (template.path("metadata") instanceof ObjectNode given) {
                    metadata.setAll(given.deepCopy().retain("labels", "annotations"));
                }
                ObjectJson.textMap(set.at("/spec/selector/matchLabels"))
                        .forEach(metadata.withObjectProperty("labels")::put);
                metadata.withObjectProperty("annotations").put(LocalVolumes.STATEFUL_SET, Metadata.name(set));
                claim.set("spec", template.path("spec").deepCopy());
                plan.create(VOLUME_CLAIMS, deletes("whenDeleted") ? Owners.adopt(claim, set) : claim)
                        .normal("SuccessfulCreate", "Created claim: " + Metadata.name(claim));
            }
        }
    }

    /// Sets the owners of a pod's claims. A claim that another controller owns is left alone.
    ///
    /// @param isSurplus whether the pod is removed because the set was scaled down
    void updateOwners(WritePlan plan, ObjectNode pod, boolean isSurplus) {
        Set<String> own = Set.copyOf(List.of(Metadata.uid(set), Metadata.uid(pod)));
        ObjectNode owner = isSurplus && deletes("whenScaled") ? pod : deletes("whenDeleted") ? set : null;
        for (JsonNode template : templates()) {
            if (find(template, Metadata.name(pod)) instanceof ObjectNode claim) {
                String current = Owners.controllerOf(claim).path("uid").asText();
                if ((current.isEmpty() || own.contains(current))
                        && !current.equals(owner == null ? "" : Metadata.uid(owner))
                        && !Metadata.isDeleting(claim)) {
                    ObjectNode next = Owners.release(claim.deepCopy(), own);
                    plan.update(VOLUME_CLAIMS, owner == null ? next : Owners.adopt(next, owner));
                }
            }
        }
    }
}
