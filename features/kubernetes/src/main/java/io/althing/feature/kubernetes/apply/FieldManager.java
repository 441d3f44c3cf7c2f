package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Performs the field management for one write: it records the fields that the write sets in
/// `metadata.managedFields`, and it implements server-side apply.
///
/// The fields of a manager are recorded as paths in the API version that the manager used. The
/// returned stages are already complete, unless converting to such a version needs a conversion
/// webhook.
public final class FieldManager {
    /// The fields that the server sets, which no manager can own.
    private static final FieldSet UNOWNED = unowned();

    private final Resource resource;
    private final TypeSchema schema;
    private final String version;
    private final String subresource;
    private final String manager;
    private final String now;
    private final List<Resource> served;

    /// @param resource the resource in the version of the request
    /// @param subresource the subresource that is written; empty for the object itself. Even for
    ///     `scale`, the live object and the result are whole objects
    /// @param served all served resources, which include the other versions of this resource
    public FieldManager(Resource resource, String subresource, String manager, long nowMillis, List<Resource> served) {
        this.resource = resource;
        this.schema = resource.schema();
        this.version = resource.type().apiVersion();
        this.subresource = subresource;
        this.manager = manager.isEmpty() ? "unknown" : manager;
        this.now = Timestamps.seconds(nowMillis);
        this.served = served;
    }

    private static FieldSet unowned() {
        var metadata = new FieldSet.Builder();
        List.of(
                        "name",
                        "namespace",
                        "creationTimestamp",
                        "selfLink",
                        "uid",
                        "generation",
                        "managedFields",
                        "resourceVersion")
                .forEach(name -> metadata.put(FieldStep.field(name), FieldSet.LEAF));
        return new FieldSet.Builder()
                .put("f:apiVersion", FieldSet.LEAF)
                .put("f:kind", FieldSet.LEAF)
                .put("f:metadata", metadata.build(true))
                .build(false);
    }

    /// Makes the manager the owner of the fields that a create, an update or a patch changes. A
    /// client may replace the stored managed fields by sending others, or clear them by sending
    /// `[{}]`.
    ///
    /// @param live the stored object; null for a creation
    /// @param object the new object, decoded and with defaults. Its managed fields are set in
    ///     place, and it is the result
    public CompletionStage<ObjectNode> update(@Nullable ObjectNode live, ObjectNode object) {
        JsonNode stored = live == null ? MissingNode.getInstance() : managedFields(live);
        JsonNode sent = managedFields(object);
        boolean isSent = subresource.isEmpty() && !sent.isEmpty() && !sent.equals(stored);
        boolean isCleared = isSent && sent.size() == 1 && sent.path(0).isEmpty();
        var owners = owners(
                isCleared || (isSent && ObjectJson.stream(sent).allMatch(ManagedEntry::isWellFormed)) ? sent : stored);
        if (owners.isEmpty() && live != null) {
            return CompletableFuture.completedFuture(owners.writeTo(object));
        }
        return changes(live == null ? empty() : live, object, owners).thenApply(changes -> {
            owners.release(changes);
            FieldSet written = changes.apply(version).written().minus(UNOWNED);
            if (!written.isEmpty()) {
                ManagedEntry own =
                        owners.find(new ManagedEntry(manager, false, version, subresource, "", FieldSet.EMPTY));
                owners.put(own.with(own.fields().union(written)).at(now));
            }
            owners.joinOldUpdates();
            return owners.writeTo(object);
        });
    }

    /// Applies a configuration, and returns the result as a new object that is decoded and has
    /// defaults and managed fields. Unless it is forced, it fails with status 409 if it would
    /// change fields of other managers.
    ///
    /// @param live the stored object; null for a creation
    /// @param sent the applied configuration; a `Scale` for the subresource `scale`
    /// @throws ApiStatusException 400 if the configuration does not match the schema
    public CompletionStage<ObjectNode> apply(@Nullable ObjectNode live, JsonNode sent, boolean isForced) {
        ObjectNode config = subresource.equals("scale")
                ? fromScale(sent)
                : AppliedConfiguration.checked(sent, version, resource.type().kind(), schema);
        ObjectNode before = live == null ? empty() : withoutOwners(live);
        FieldOwners owners = owners(live == null ? MissingNode.getInstance() : managedFields(live));
        if (owners.isEmpty() && live != null) {
            FieldSet existing = FieldChanges.between(empty(), before, schema, ignoredFields())
                    .written();
            owners.put(
                    new ManagedEntry("before-first-apply", false, version, subresource, now, existing.minus(UNOWNED)));
        }
        var own = new ManagedEntry(
                manager,
                true,
                version,
                subresource,
                "",
                StructuredMerge.fieldsOf(config, schema).withoutFields(ignoredFields()));
        ManagedEntry last = owners.find(own.with(FieldSet.EMPTY));
        owners.put(own);
        JsonNode merged = StructuredMerge.merge(before, config, schema);
        return inThisVersion(last, (ObjectNode) merged, owners).thenCompose(appliedBefore -> {
            var pruned = (ObjectNode) StructuredMerge.prune(
                    merged, appliedBefore, owners.owned(_ -> true).union(UNOWNED), schema);
            owners.put(own.with(FieldSet.EMPTY));
            return changes(before, pruned, owners).thenApply(changes -> {
                boolean isKubectl = manager.equals(LastApplied.MANAGER) && !subresource.equals("scale");
                if (!isForced) {
                    owners.refuseConflicts(
                            changes, isKubectl ? LastApplied.unchangedFields(before, schema) : FieldSet.EMPTY);
                }
                owners.release(changes);
                ObjectNode result = schema.decode(pruned, _ -> {});
                resource.setDefaults(result);
                FieldSet fields = own.fields().minus(UNOWNED);
                // Keep the old time if nothing else changes. A new time would turn a no-op apply into a write.
                boolean isUnchanged = pruned.equals(before)
                        || (fields.isSameAs(last.fields())
                                && schema.decode(result, _ -> {}).equals(before));
                owners.put(own.with(fields).at(isUnchanged ? last.time() : now));
                if (isKubectl) {
                    LastApplied.renew(result, config);
                }
                return owners.writeTo(result);
            });
        });
    }

    private ObjectNode fromScale(JsonNode sent) {
        ObjectNode scale = AppliedConfiguration.checked(
                sent, "autoscaling/v1", "Scale", TypeSchema.published("autoscaling/v1", "Scale"));
        ObjectNode config = ObjectJson.object()
                .put("apiVersion", version)
                .put("kind", resource.type().kind());
        if (scale.get("metadata") instanceof ObjectNode metadata) {
            config.set("metadata", metadata.retain("name", "namespace", "uid", "resourceVersion"));
        }
        if (scale.path("spec").hasNonNull("replicas")) {
            JsonPointer replicas =
                    JsonPointer.compile(resource.scale().orElseThrow().specReplicas());
            config.withObject(replicas.head()).set(replicas.last().getMatchingProperty(), scale.at("/spec/replicas"));
        }
        return config;
    }

    private static JsonNode managedFields(JsonNode object) {
        return object.path("metadata").path("managedFields");
    }

    private FieldOwners owners(JsonNode managedFields) {
        var owners = new FieldOwners(managedFields);
        if (resource.isCustom()) {
            owners.all().stream()
                    .filter(entry -> entry.apiVersion().equals(version))
                    .forEach(entry -> owners.put(entry.with(StructuredMerge.adaptToSchema(entry.fields(), schema))));
        }
        return owners;
    }

    private ObjectNode empty() {
        return schema.decode(
                ObjectJson.object()
                        .put("apiVersion", version)
                        .put("kind", resource.type().kind()),
                _ -> {});
    }

    /// Returns a shallow copy of an object without `managedFields`. All other parts are shared with
    /// the original.
    private static ObjectNode withoutOwners(ObjectNode object) {
        ObjectNode copy = ObjectJson.object().setAll(object);
        if (object.get("metadata") instanceof ObjectNode metadata) {
            copy.putObject("metadata").<ObjectNode>setAll(metadata).remove("managedFields");
        }
        return copy;
    }

    /// Returns the fields that a write to this subresource cannot change, such as `spec` for a
    /// write to `status`.
    private List<List<String>> ignoredFields() {
        if (!subresource.equals("status")) {
            return subresource.isEmpty() && resource.hasStatus() ? List.of(List.of("status")) : List.of();
        }
        Stream<List<String>> metadata = resource.isCustom()
                ? Stream.of(List.of("metadata"))
                : resource.metadataKeptByStatus().stream().map(field -> List.of("metadata", field));
        return Stream.concat(Stream.of(List.of("spec")), metadata).toList();
    }

    private Optional<Resource> otherVersion(String apiVersion) {
        return apiVersion.equals(version)
                ? Optional.empty()
                : served.stream()
                        .filter(each -> each.type().apiVersion().equals(apiVersion)
                                && each.storedType().equals(resource.storedType()))
                        .findFirst();
    }

    /// Computes the changed paths in each API version that a manager has used, and returns them as
    /// a function of the version. A version that is no longer served is assumed to have the same
    /// paths as the version of the request.
    private CompletionStage<Function<String, FieldChanges>> changes(
            ObjectNode live, ObjectNode object, FieldOwners owners) {
        List<ObjectNode> both = List.of(withoutOwners(live), withoutOwners(object));
        FieldChanges here = FieldChanges.between(both.get(0), both.get(1), schema, ignoredFields());
        Map<String, FieldChanges> others = new ConcurrentHashMap<>();
        CompletionStage<?> done = CompletableFuture.completedFuture(here);
        Stream<String> versions = Metadata.name(live).isEmpty()
                ? Stream.empty()
                : owners.all().stream().map(ManagedEntry::apiVersion).distinct();
        for (Resource other :
                versions.flatMap(each -> otherVersion(each).stream()).toList()) {
            done = done.thenCompose(_ -> resource.convert(both, other.type()))
                    .thenAccept(converted -> others.put(
                            other.type().apiVersion(),
                            FieldChanges.between(
                                    converted.get(0),
                                    withMapsOf(object, converted.get(1)),
                                    other.schema(),
                                    ignoredFields())));
        }
        return done.thenApply(_ -> apiVersion -> others.getOrDefault(apiVersion, here));
    }

    /// A conversion drops empty labels and annotations, although an apply can take their ownership.
    private static ObjectNode withMapsOf(ObjectNode object, ObjectNode converted) {
        Stream.of("/metadata/labels", "/metadata/annotations")
                .filter(path -> object.at(path).isObject())
                .forEach(converted::withObject);
        return converted;
    }

    /// Returns the fields of the manager's previous apply as paths in the version of the request.
    /// If that apply used another version, the object is converted, pruned and converted back, and
    /// the result is the paths that changed.
    private CompletionStage<FieldSet> inThisVersion(ManagedEntry last, ObjectNode merged, FieldOwners owners) {
        Resource other = otherVersion(last.apiVersion()).orElse(null);
        if (other == null) {
            return CompletableFuture.completedFuture(last.fields());
        }
        FieldSet owned = owners.owned(entry -> entry.apiVersion().equals(last.apiVersion()))
                .union(UNOWNED);
        return resource.convert(List.of(merged), other.type())
                .thenCompose(converted -> other.convert(
                        List.of((ObjectNode)
                                StructuredMerge.prune(converted.getFirst(), last.fields(), owned, other.schema())),
                        resource.type()))
                .thenApply(pruned -> {
                    FieldChanges lost = FieldChanges.between(merged, pruned.getFirst(), schema, List.of());
                    return lost.removed().union(lost.written());
                });
    }
}
