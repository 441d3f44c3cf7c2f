package io.althing.feature.kubernetes.resource;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One served version of a kind, with the rules that are specific to it. The rules for metadata,
/// `status` and `generation` are common to all kinds, and are implemented elsewhere. Methods do no
/// I/O, except for [#convert], which may call a webhook.
///
/// A write runs these steps in order: [#setDefaults], mutating admission, [#setDefaults] again,
/// [#prepare], [#validate], and validating admission.
public interface Resource {
    /// A column of `kubectl get`.
    ///
    /// @param priority 0 for a column that is always shown; greater for one that is shown only with
    ///     `-o wide`
    record Column(String name, String type, String format, String description, int priority) {}

    /// The JSON pointers to the fields that the subresource `scale` reads and writes.
    ///
    /// @param selector points to a string, a map of labels or a label selector; empty if the kind
    ///     has none
    record ScalePaths(String specReplicas, String statusReplicas, String selector) {}

    /// A value that only one object in the cluster may hold, such as a node port.
    ///
    /// @param name the unique name of the value, such as `port/30001`
    /// @param ifTaken the error to report if another object holds the value
    record Claim(String name, FieldError ifTaken) {}

    ApiResource type();

    /// Returns the type under whose key and in whose version the objects are stored.
    default ApiResource storedType() {
        return type();
    }

    TypeSchema schema();

    default String singular() {
        return type().kind().toLowerCase(Locale.ROOT);
    }

    default String listKind() {
        return type().kind() + "List";
    }

    default List<String> shortNames() {
        return List.of();
    }

    default List<String> categories() {
        return List.of();
    }

    /// Returns whether a CustomResourceDefinition defines this kind. Updates of a custom kind need
    /// a `resourceVersion`, and strategic merge patches are not supported for it.
    default boolean isCustom() {
        return false;
    }

    /// Returns whether `status` is a subresource.
    default boolean hasStatus() {
        return false;
    }

    /// Returns the fields of `metadata` that a write of a built-in kind's `status` cannot change.
    default List<String> metadataKeptByStatus() {
        return type().equals(ApiResource.DEPLOYMENTS)
                ? List.of("labels")
                : type().equals(ApiResource.PODS) ? List.of("ownerReferences") : List.of();
    }

    /// Returns whether a creation may set `status` although it is a subresource. That is the case
    /// for Nodes.
    default boolean keepsStatusAtCreation() {
        return false;
    }

    /// Returns whether a change outside of `metadata` and `status` raises `metadata.generation`.
    default boolean hasGeneration() {
        return false;
    }

    /// Returns whether an update of an absent object creates it.
    default boolean isCreatedByUpdate() {
        return false;
    }

    /// Returns whether the kind supports only the verbs `get`, `list` and `watch`.
    default boolean isReadOnly() {
        return false;
    }

    default Optional<ScalePaths> scale() {
        return Optional.empty();
    }

    /// Returns the warning that each request to this version gets; empty if the version is not
    /// deprecated.
    default Optional<String> deprecation() {
        return Optional.empty();
    }

    /// Returns the error messages for an object's name; an empty list if the name is valid.
    List<String> nameErrors(String name);

    /// Sets the default values of absent fields, in place.
    default void setDefaults(ObjectNode object) {}

    /// Sets the fields that the server controls, such as the initial phase of a pod, in place.
    default void prepare(ObjectWrite write, ObjectNode object) {}

    /// Allocates the unique values that the object needs but does not specify, such as a node port.
    /// It runs after [#prepare], and modifies the object in place.
    ///
    /// @param isTaken returns whether another object holds the [Claim] with the given name
    default void allocate(ObjectWrite write, ObjectNode object, Predicate<String> isTaken, RandomGenerator random) {}

    /// Returns the unique values that the object holds. They are acquired and released atomically
    /// with the write of the object.
    default List<Claim> claims(ObjectNode object) {
        return List.of();
    }

    /// Returns all validation errors outside of `metadata`, and passes warnings to `write`.
    default List<FieldError> validate(ObjectWrite write, ObjectNode object) {
        return List.of();
    }

    /// Returns the grace period of a deletion: the seconds for which the object is kept, so that
    /// its processes can stop.
    ///
    /// @param requestedSeconds the grace period in the `DeleteOptions`; null if they have none
    default long graceSeconds(ObjectNode object, @Nullable Long requestedSeconds) {
        return 0;
    }

    /// Returns the fields that a field selector may name besides the name and the namespace, each with its JSON
    /// pointer.
    default Map<String, String> selectableFields() {
        return Map.of();
    }

    /// Returns the columns of `kubectl get`. The first column is the name.
    List<Column> columns();

    /// Returns an object's row for `kubectl get`, with one cell for each of [#columns].
    ArrayNode cells(ObjectNode object, long nowMillis);

    /// Returns whether an object that is stored in this version can be sent to clients without
    /// [#convert].
    default boolean isServedAsStored() {
        return true;
    }

    /// Converts objects of this kind from any of its versions to the target version.
    default CompletionStage<List<ObjectNode>> convert(List<ObjectNode> objects, ApiResource target) {
        return CompletableFuture.completedFuture(objects);
    }
}
