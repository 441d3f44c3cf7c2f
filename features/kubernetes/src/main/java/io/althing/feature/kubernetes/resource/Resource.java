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

/// One served version of a kind, with its own rules. The rules for metadata, `status` and `generation` are the same
/// for all kinds and are not here. Methods are pure, except for [#convert].
///
/// A write calls [#setDefaults], mutating admission, [#setDefaults] again, [#prepare], [#validate], and validating
/// admission, in this order.
public interface Resource {
    /// A column of `kubectl get`.
    ///
    /// @param priority 0, or more for a column of `-o wide`
    record Column(String name, String type, String format, String description, int priority) {}

    /// Where the subresource `scale` finds its fields, as JSON pointers.
    ///
    /// @param selector points to a text, to a map or to a label selector; empty for none
    record ScalePaths(String specReplicas, String statusReplicas, String selector) {}

    /// Something that only one object of the cluster may have, such as a node port.
    ///
    /// @param name such as `port/30001`
    /// @param ifTaken the cause that is reported if another object has it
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

    /// Returns whether a definition has added this kind. Its updates need a `resourceVersion`, and it has no strategic
    /// merge patch.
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

    /// Returns whether a creation may set `status` although it is a subresource, as that of a node does.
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

    /// Returns whether its only verbs are `get`, `list` and `watch`.
    default boolean isReadOnly() {
        return false;
    }

    default Optional<ScalePaths> scale() {
        return Optional.empty();
    }

    /// Returns the warning for each request to this version, if it is deprecated.
    default Optional<String> deprecation() {
        return Optional.empty();
    }

    /// Returns what is wrong with a name.
    List<String> nameErrors(String name);

    /// Changes the object.
    default void setDefaults(ObjectNode object) {}

    /// Sets the fields that the server decides, such as the first phase of a pod. Changes the object.
    default void prepare(ObjectWrite write, ObjectNode object) {}

    /// Chooses what the object needs and does not name, such as a node port. It runs after [#prepare], and changes the
    /// object.
    ///
    /// @param isTaken returns whether another object has the [Claim] of this name
    default void allocate(ObjectWrite write, ObjectNode object, Predicate<String> isTaken, RandomGenerator random) {}

    /// Returns what the object holds. It is taken and released in the command that stores the object.
    default List<Claim> claims(ObjectNode object) {
        return List.of();
    }

    /// Returns all that is wrong outside of `metadata`, and passes warnings to the write.
    default List<FieldError> validate(ObjectWrite write, ObjectNode object) {
        return List.of();
    }

    /// Returns how long an object stays after its deletion, so that its processes can stop.
    ///
    /// @param requestedSeconds from the options of the deletion
    default long graceSeconds(ObjectNode object, @Nullable Long requestedSeconds) {
        return 0;
    }

    /// Returns the fields that a field selector may name besides the name and the namespace, each with its JSON
    /// pointer.
    default Map<String, String> selectableFields() {
        return Map.of();
    }

    /// Returns the columns, of which the first is the name.
    List<Column> columns();

    /// Returns a cell for each column.
    ArrayNode cells(ObjectNode object, long nowMillis);

    /// Returns whether stored objects can be sent as they are if they have this version.
    default boolean isServedAsStored() {
        return true;
    }

    /// Returns objects of this kind, in any of its versions, in another one.
    default CompletionStage<List<ObjectNode>> convert(List<ObjectNode> objects, ApiResource target) {
        return CompletableFuture.completedFuture(objects);
    }
}
