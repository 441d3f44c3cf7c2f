package io.althing.feature.kubernetes.controller.volume;

import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.STORAGE_CLASSES;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUMES;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.store.data.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides the next write for a PersistentVolumeClaim or a PersistentVolume.
///
/// A binding takes three writes, and a new leader can continue after any of them: the volume names
/// the claim, the claim names the volume, and the claim's status becomes `Bound`.
public final class VolumeBinding {
    private static final String CLAIM_PROTECTION = "kubernetes.io/pvc-protection";
    private static final String VOLUME_PROTECTION = "kubernetes.io/pv-protection";

    @Limit(
            of = "unclaimed PersistentVolumes that are compared with one claim",
            per = Limit.Per.CLUSTER,
            beyond = "the others are used only if the claim names them",
            unshared = "the roles of a team cannot create volumes")
    private static final int CANDIDATES_MAX = 1_000;

    private VolumeBinding() {}

    private static String folderName(JsonNode claim) {
        return "pvc-" + Metadata.uid(claim);
    }

    static ObjectKey claimKeyOf(JsonNode volume) {
        return VOLUME_CLAIMS.key(
                volume.at("/spec/claimRef/namespace").asText(),
                volume.at("/spec/claimRef/name").asText());
    }

    /// Returns the volume that a claim names, or null if it names none or that volume is absent.
    public static @Nullable ObjectNode volumeOf(JsonNode claim, ObjectLookup objects) {
        String name = claim.at("/spec/volumeName").asText();
        return name.isEmpty() ? null : objects.get(VOLUMES.key("", name));
    }

    private static String classOf(JsonNode object) {
        return object.at("/spec/storageClassName").asText("");
    }

    private static List<String> modesOf(JsonNode object) {
        return ObjectJson.texts(object.at("/spec/accessModes"));
    }

    /// Returns why no folder can be provisioned for a claim, or the empty string if one can.
    public static String obstacleToFolder(JsonNode claim, ObjectLookup objects) {
        JsonNode spec = claim.path("spec");
        if (!spec.path("volumeName").asText().isEmpty()) {
            return "the volume " + spec.path("volumeName") + " is absent, does not fit, or belongs to another claim";
        } else if (spec.hasNonNull("storageClassName")
                && !(objects.get(STORAGE_CLASSES.key("", classOf(claim))) instanceof ObjectNode storageClass
                        && storageClass.path("provisioner").asText().equals(LocalVolumes.PROVISIONER))) {
            return "no volume fits, and there is no StorageClass \"" + classOf(claim) + "\" with the provisioner "
                    + LocalVolumes.PROVISIONER + ". Create one of them, or remove storageClassName";
        } else if (!modesOf(claim).stream().allMatch("ReadWriteOnce"::equals)) {
            return "a folder of a node supports only the access mode ReadWriteOnce";
        }
        return spec.path("volumeMode").asText().equals("Block")
                        || Stream.of("selector", "dataSource", "dataSourceRef").anyMatch(spec::hasNonNull)
                ? "a folder of a node cannot be a block device, match a selector, or be filled from a data source"
                : "";
    }

    static WritePlan planClaim(ObjectNode claim, ObjectLookup objects) {
        var plan = new WritePlan();
        if (Metadata.isDeleting(claim)) {
            return nodeOfUser(claim, objects).isEmpty()
                    ? unprotect(plan, VOLUME_CLAIMS, claim, CLAIM_PROTECTION)
                    : plan;
        }
        ObjectNode named = volumeOf(claim, objects);
        ObjectNode status = StatusConditions.statusOf(claim);
        if (named != null && LocalVolumes.isBound(claim, named)) {
            if (!Metadata.finalizers(claim).contains(CLAIM_PROTECTION)) {
                return plan.update(VOLUME_CLAIMS, withFinalizer(claim, CLAIM_PROTECTION));
            }
            for (String field : List.of("accessModes", "capacity")) {
                if (named.path("spec").has(field)) {
                    status.set(field, named.path("spec").path(field));
                }
            }
            return plan.status(VOLUME_CLAIMS, claim, status.put("phase", "Bound"));
        } else if (!status.path("phase").asText("Pending").equals("Pending")) {
            return plan.status(VOLUME_CLAIMS, claim, status.put("phase", "Lost"))
                    .warning("ClaimLost", "The volume of this claim was deleted or given to another claim");
        }
        ObjectNode volume = claim.at("/spec/volumeName").asText().isEmpty()
                ? bestFit(claim, objects)
                : named != null && fits(claim, named) ? named : null;
        if (volume != null) {
            if (volume.at("/spec/claimRef/uid").asText().isEmpty()) {
                plan.update(VOLUMES, claimedBy(withFinalizer(volume, VOLUME_PROTECTION), claim));
            }
            return plan.update(VOLUME_CLAIMS, naming(claim, volume));
        }
        return provision(plan, claim, objects);
    }

    private static WritePlan provision(WritePlan plan, ObjectNode claim, ObjectLookup objects) {
        String obstacle = obstacleToFolder(claim, objects);
        if (!obstacle.isEmpty()) {
            return plan.warning("ProvisioningFailed", obstacle);
        }
        String selected = Metadata.annotation(claim, LocalVolumes.SELECTED_NODE);
        String node = selected.isEmpty() ? nodeOfUser(claim, objects) : selected;
        if (node.isEmpty()) {
            return plan.normal("WaitForFirstConsumer", "waiting for first consumer to be created before binding");
        } else if (objects.get(NODES.key("", node)) == null) {
            return plan.warning("ProvisioningFailed", "the node " + node + " does not exist");
        }
        ObjectNode volume = VOLUMES.newObject("", folderName(claim));
        Metadata.of(volume).putObject("annotations").put(LocalVolumes.PROVISIONED_BY, LocalVolumes.PROVISIONER);
        Metadata.of(volume).putObject("labels").put(LocalVolumes.NODE_LABEL, LocalVolumes.nodeLabel(node));
        ObjectNode storageClass = objects.get(STORAGE_CLASSES.key("", classOf(claim)));
        ObjectNode spec = volume.putObject("spec")
                .put("storageClassName", classOf(claim))
                .put(
                        "persistentVolumeReclaimPolicy",
                        storageClass == null
                                ? "Delete"
                                : storageClass.path("reclaimPolicy").asText("Delete"));
        spec.putArray("accessModes").add("ReadWriteOnce");
        spec.putObject("capacity")
                .put("storage", claim.at("/spec/resources/requests/storage").asText("1"));
        spec.putObject("local").put("path", "volumes/" + folderName(claim));
        spec.putObject("nodeAffinity")
                .putObject("required")
                .putArray("nodeSelectorTerms")
                .addObject()
                .putArray("matchExpressions")
                .addObject()
                .put("key", "kubernetes.io/hostname")
                .put("operator", "In")
                .putArray("values")
                .add(node);
        return plan.create(VOLUMES, claimedBy(withFinalizer(volume, VOLUME_PROTECTION), claim))
                .update(VOLUME_CLAIMS, naming(claim, volume))
                .normal(
                        "ProvisioningSucceeded",
                        "The volume " + folderName(claim) + " is a folder on the node " + node
                                + ". Its size is not limited");
    }

    /// Returns the node of a scheduled pod that uses a claim, or the empty string if there is none.
    private static String nodeOfUser(JsonNode claim, ObjectLookup objects) {
        String name = Metadata.name(claim);
        return objects.load(Stream.of(ObjectTags.claim(name), ObjectTags.MANY_CLAIMS)
                        .flatMap(tag -> objects.tagged(PODS, Metadata.namespace(claim), tag)))
                .filter(pod -> !PodFacts.node(pod).isEmpty()
                        && LocalVolumes.claimsOf(pod).contains(name))
                .map(PodFacts::node)
                .findFirst()
                .orElse("");
    }

    /// Returns the volume that already names the claim, or else the smallest one that fits.
    private static @Nullable ObjectNode bestFit(JsonNode claim, ObjectLookup objects) {
        String begun = objects.tagged(VOLUMES, null, ObjectTags.claim(Metadata.uid(claim)))
                .filter(key -> objects.get(key) instanceof ObjectNode volume
                        && volume.at("/spec/claimRef/uid").asText().equals(Metadata.uid(claim)))
                .map(ObjectKey::name)
                .findFirst()
                .orElse("");
        if (!begun.isEmpty()
                || !Metadata.annotation(claim, LocalVolumes.SELECTED_NODE).isEmpty()) {
            return objects.get(VOLUMES.key("", begun));
        }
        return objects.load(objects.tagged(VOLUMES, null, ObjectTags.UNCLAIMED).limit(CANDIDATES_MAX))
                .filter(volume -> fits(claim, volume))
                .min(Comparator.comparing(
                                (ObjectNode volume) -> !volume.path("spec").hasNonNull("claimRef"))
                        .thenComparingLong(volume -> Quantity.units(volume.at("/spec/capacity/storage"))))
                .orElse(null);
    }

    private static boolean fits(JsonNode claim, JsonNode volume) {
        JsonNode reference = volume.at("/spec/claimRef");
        return (!reference.isObject()
                        || (claimKeyOf(volume).equals(VOLUME_CLAIMS.keyOf(claim))
                                && List.of("", Metadata.uid(claim))
                                        .contains(reference.path("uid").asText())))
                && !Metadata.isDeleting(volume)
                && classOf(claim).equals(classOf(volume))
                && modesOf(volume).containsAll(modesOf(claim))
                && !modesOf(claim).contains("ReadWriteOncePod")
                && claim.at("/spec/volumeMode").equals(volume.at("/spec/volumeMode"))
                && Quantity.units(volume.at("/spec/capacity/storage"))
                        >= Quantity.units(claim.at("/spec/resources/requests/storage"))
                && LabelSelector.of(claim.at("/spec/selector")).selects(volume);
    }

    private static ObjectNode claimedBy(ObjectNode volume, JsonNode claim) {
        volume.withObjectProperty("spec")
                .putObject("claimRef")
                .put("apiVersion", "v1")
                .put("kind", VOLUME_CLAIMS.kind())
                .put("namespace", Metadata.namespace(claim))
                .put("name", Metadata.name(claim))
                .put("uid", Metadata.uid(claim));
        return volume;
    }

    private static ObjectNode naming(ObjectNode claim, JsonNode volume) {
        ObjectNode next = withFinalizer(claim, CLAIM_PROTECTION);
        Metadata.of(next).withObjectProperty("annotations").put("pv.kubernetes.io/bind-completed", "yes");
        next.withObjectProperty("spec").put("volumeName", Metadata.name(volume));
        return next;
    }

    private static ObjectNode withFinalizer(ObjectNode object, String finalizer) {
        ObjectNode next = object.deepCopy();
        if (!Metadata.finalizers(next).contains(finalizer)) {
            Metadata.of(next).withArrayProperty("finalizers").add(finalizer);
        }
        return next;
    }

    private static WritePlan unprotect(WritePlan plan, ApiResource type, ObjectNode object, String finalizer) {
        if (!Metadata.finalizers(object).contains(finalizer)) {
            return plan;
        }
        ObjectNode next = object.deepCopy();
        Metadata.of(next)
                .withArrayProperty("finalizers")
                .removeIf(each -> each.asText().equals(finalizer));
        return plan.update(type, next);
    }

    static WritePlan planVolume(ObjectNode volume, ObjectLookup objects) {
        var plan = new WritePlan();
        String uid = volume.at("/spec/claimRef/uid").asText();
        String phase = uid.isEmpty()
                ? "Available"
                : objects.get(claimKeyOf(volume)) instanceof ObjectNode claim
                                && Metadata.uid(claim).equals(uid)
                        ? "Bound"
                        : "Released";
        if (!phase.equals(volume.at("/status/phase").asText())) {
            return plan.status(
                    VOLUMES,
                    volume,
                    StatusConditions.statusOf(volume).put("phase", phase).without("reason"));
        }
        boolean hasFolder = LocalVolumes.isDiscarded(volume)
                && !volume.at("/status/reason").asText().equals(LocalVolumes.FOLDER_DELETED);
        if (!Metadata.isDeleting(volume)) {
            return LocalVolumes.isDiscarded(volume) && !hasFolder ? plan.delete(VOLUMES, volume) : plan;
        }
        // The volume is the only record of its folder, so it stays until the node has deleted the folder.
        boolean waitsForNode = hasFolder && objects.get(NODES.key("", LocalVolumes.nodeOf(volume))) != null;
        return phase.equals("Bound") || waitsForNode ? plan : unprotect(plan, VOLUMES, volume, VOLUME_PROTECTION);
    }
}
