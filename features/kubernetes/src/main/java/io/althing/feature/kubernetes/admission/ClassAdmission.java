package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Quantity;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Applies the classes that objects name. A new claim or Ingress without a class gets the default
/// class. A claim may grow only if its class allows that, and the RuntimeClass of a pod must exist.
public record ClassAdmission(LocalObjects objects) implements Admission {
    private static final String CLAIMS = "persistentvolumeclaims";
    private static final String SIZE = "/spec/resources/requests/storage";
    private static final ApiResource STORAGE_CLASSES =
            new ApiResource("storage.k8s.io", "v1", "storageclasses", "StorageClass", false);

    private static final ApiResource RUNTIME_CLASSES =
            new ApiResource("node.k8s.io", "v1", "runtimeclasses", "RuntimeClass", false);

    /// How an object names its class.
    ///
    /// @param oldAnnotation the annotation that named the class before the field existed
    /// @param defaultAnnotation the annotation that marks a class as the default
    private record Choice(ApiResource classes, String field, String oldAnnotation, String defaultAnnotation) {}

    private static final Map<String, Choice> CHOICES = Map.of(
            CLAIMS,
            new Choice(
                    STORAGE_CLASSES,
                    "storageClassName",
                    "volume.beta.kubernetes.io/storage-class",
                    "storageclass.kubernetes.io/is-default-class"),
            "ingresses.networking.k8s.io",
            new Choice(
                    new ApiResource("networking.k8s.io", "v1", "ingressclasses", "IngressClass", false),
                    "ingressClassName",
                    "kubernetes.io/ingress.class",
                    "ingressclass.kubernetes.io/is-default-class"));

    @Override
    public CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        Choice choice = CHOICES.get(write.type().qualifiedPlural());
        if (choice == null
                || write.operation() != ObjectWrite.Operation.CREATE
                || object.path("spec").hasNonNull(choice.field)
                || object.at("/metadata/annotations").has(choice.oldAnnotation)) {
            return CompletableFuture.completedFuture(object);
        }
        // Of several default classes, the newest is chosen.
        return CompletableFuture.completedFuture(objects.scan(choice.classes, "")
                .filter(each ->
                        Metadata.annotation(each, choice.defaultAnnotation).equals("true"))
                .max(Comparator.comparingLong(Metadata::creationMillis))
                .map(chosen -> {
                    ObjectNode copy = object.deepCopy();
                    copy.withObjectProperty("spec").put(choice.field, Metadata.name(chosen));
                    return copy;
                })
                .orElse(object));
    }

    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        if (write.type().qualifiedPlural().equals(CLAIMS)
                && write.old() instanceof ObjectNode old
                && Quantity.units(object.at(SIZE)) > Quantity.units(old.at(SIZE))
                && !allowsExpansion(old)) {
            throw write.forbidden(
                    "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc"
                            + " must support resize");
        }
        String runtime = object.at("/spec/runtimeClassName").asText("");
        if (write.type().equals(ApiResource.PODS)
                && write.operation() == ObjectWrite.Operation.CREATE
                && !runtime.isEmpty()
                && objects.find(RUNTIME_CLASSES, "", runtime).isEmpty()) {
            throw write.forbidden("pod rejected: RuntimeClass \"" + runtime + "\" not found");
        }
        return CompletableFuture.completedFuture(object);
    }

    private boolean allowsExpansion(JsonNode claim) {
        String name = claim.at("/spec/storageClassName").asText("");
        return !name.isEmpty()
                && objects.find(STORAGE_CLASSES, "", name)
                        .filter(each -> each.path("allowVolumeExpansion").asBoolean())
                        .isPresent();
    }
}
