package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.apply.FieldManager;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.ObjectWrite.Operation;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The steps of one write attempt, which turn the client's object into a store operation: decoding,
/// field management, admission, validation and encoding.
record WriteSteps(
        MemberObjects objects,
        StoreLink link,
        ParsedObjectQuota quota,
        UserInfo user,
        WriteOptions options,
        WriteTarget target) {
    @Limit(of = "life of a Kubernetes Event after its last change", per = Limit.Per.OWNER, beyond = "it is deleted")
    private static final Duration EVENT_LIFE = Duration.ofHours(1);

    private static final int CAUSES_MAX = 100;

    /// Returns a copy of the client's object, decoded with the schema of the resource and with
    /// defaults set.
    ObjectNode decode(ObjectNode sent) {
        ObjectNode object = decode(target.resource().schema(), target.type(), sent);
        target.resource().setDefaults(object);
        return object;
    }

    /// Returns a copy of the client's object, decoded with a schema. Unknown fields are handled as
    /// `fieldValidation` demands.
    ObjectNode decode(TypeSchema schema, ApiResource type, ObjectNode sent) {
        checkType(type, sent);
        var problems = new ArrayList<String>();
        ObjectNode object = schema.decode(sent, problems::add)
                .put("apiVersion", type.apiVersion())
                .put("kind", type.kind());
        List<String> shown = problems.subList(0, Math.min(problems.size(), CAUSES_MAX));
        if (options.fieldValidation() == WriteOptions.FieldValidation.WARN) {
            shown.forEach(options.warnings());
        } else if (options.fieldValidation() == WriteOptions.FieldValidation.STRICT && !shown.isEmpty()) {
            throw ApiStatusException.badRequest(
                    type.kind() + " in version \"" + type.version() + "\" cannot be handled as a " + type.kind()
                            + ": strict decoding error: " + String.join(", ", shown));
        }
        return object;
    }

    private static void checkType(ApiResource type, ObjectNode sent) {
        String apiVersion = sent.path("apiVersion").asText("");
        String kind = sent.path("kind").asText("");
        if (!apiVersion.isEmpty() && !apiVersion.equals(type.apiVersion())) {
            throw ApiStatusException.badRequest("the API version in the data (" + apiVersion
                    + ") does not match the expected API version (" + type.apiVersion() + ")");
        } else if (!kind.isEmpty() && !kind.equals(type.kind())) {
            throw ApiStatusException.badRequest(
                    "the kind in the data (" + kind + ") does not match the expected kind (" + type.kind() + ")");
        }
    }

    FieldManager fieldManager() {
        return new FieldManager(
                target.resource(),
                options.subresource(),
                options.fieldManager(),
                target.nowMillis(),
                objects.resources());
    }

    /// Updates the managed fields of a decoded object, and then continues with [#admit].
    CompletableFuture<PlannedWrite> manage(ObjectNode object) {
        identify(object);
        return link.await(fieldManager().update(target.old(), object)).thenCompose(this::admit);
    }

    /// Runs admission and validation for a decoded object, and returns the planned write.
    @SuppressWarnings("ReferenceEquality") // A check that changes nothing returns its argument.
    CompletableFuture<PlannedWrite> admit(ObjectNode decoded) {
        identify(decoded);
        ObjectNode old = target.old();
        if (old == null) {
            checkCreation();
        }
        ObjectWrite write = write(old == null ? Operation.CREATE : Operation.UPDATE, old);
        if (options.subresource().equals(Scales.NAME)) {
            Resource resource = target.resource();
            ObjectWrite ofScale = write(Operation.UPDATE, Scales.of(resource, target.existing()));
            return mutate(ofScale, Scales.of(resource, decoded)).thenCompose(scale -> {
                ObjectNode object = complete(write, Scales.apply(resource, decoded, scale));
                return validate(ofScale, Scales.of(resource, object)).thenCompose(_ -> store(object));
            });
        }
        return mutate(write, decoded).thenCompose(mutated -> {
            ObjectNode object = complete(write, mutated == decoded ? decoded : decodeAgain(mutated));
            return validate(write, object).thenCompose(_ -> store(object));
        });
    }

    private ObjectNode decodeAgain(ObjectNode changed) {
        checkType(target.type(), changed);
        ObjectNode object = target.resource()
                .schema()
                .decode(changed, _ -> {})
                .put("apiVersion", target.type().apiVersion())
                .put("kind", target.type().kind());
        target.resource().setDefaults(object);
        identify(object);
        return object;
    }

    /// Checks that the object's name and namespace match the request, and fills in a missing
    /// namespace. If the object has a `resourceVersion`, that must be the current one.
    void identify(ObjectNode object) {
        StoredKey key = target.key();
        if (!Metadata.name(object).equals(key.name())) {
            throw ApiStatusException.badRequest("the name of the object (" + Metadata.name(object)
                    + ") does not match the name on the URL (" + key.name() + ")");
        } else if (!target.type().isNamespaced()) {
            Metadata.of(object).remove("namespace");
        } else if (Metadata.namespace(object).isEmpty()) {
            Metadata.of(object).put("namespace", key.namespace());
        } else if (!Metadata.namespace(object).equals(key.namespace())) {
            throw ApiStatusException.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
        String version = object.path("metadata").path("resourceVersion").asText("");
        if (target.old() != null
                && !List.of("", "0", Long.toString(target.state().revision())).contains(version)) {
            throw target.conflict(WriteTarget.MODIFIED);
        }
    }

    /// Rejects a creation in a namespace that is absent or terminating, or for a definition that is
    /// being deleted. The state machine rejects the write too if one of these becomes true later.
    void checkCreation() {
        ApiResource type = target.type();
        StoredKey key = target.key();
        if (target.state().namespace() == WriteTarget.NamespaceState.ABSENT) {
            throw ApiStatusException.notFound(ApiResource.NAMESPACES, key.namespace());
        } else if (target.state().namespace() == WriteTarget.NamespaceState.TERMINATING) {
            throw ApiStatusException.forbidden(
                            type,
                            key.name(),
                            "unable to create new content in namespace " + key.namespace()
                                    + " because it is being terminated")
                    .causedBy(List.of(new FieldError(
                            "NamespaceTerminating",
                            "metadata.namespace",
                            "namespace " + key.namespace() + " is being terminated")));
        } else if (target.resource().isCustom()
                && objects.find(ApiResource.DEFINITIONS, "", type.qualifiedPlural())
                        .filter(Metadata::isDeleting)
                        .isPresent()) {
            throw ApiStatusException.forbidden(
                    type, key.name(), "create not allowed while custom resource definition is terminating");
        }
    }

    ObjectWrite write(Operation operation, @Nullable ObjectNode old) {
        ObjectKey key = target.type().key(target.key().namespace(), target.key().name());
        return new ObjectWrite(
                operation,
                target.type(),
                key,
                options.subresource(),
                old,
                user,
                options.isDryRun(),
                target.nowMillis(),
                options.warnings());
    }

    CompletableFuture<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        CompletableFuture<ObjectNode> result = CompletableFuture.completedFuture(object);
        for (Admission each : objects.rules().admissions()) {
            result = result.thenCompose(changed -> link.await(each.mutate(write, changed)));
        }
        return result;
    }

    CompletableFuture<?> validate(ObjectWrite write, ObjectNode object) {
        CompletableFuture<?> result = CompletableFuture.completedFuture(object);
        for (Admission each : objects.rules().admissions()) {
            result = result.thenCompose(_ -> link.await(each.validate(write, object)));
        }
        return result;
    }

    /// Sets the server-controlled fields, validates the object, and returns it. It may modify its
    /// argument.
    private ObjectNode complete(ObjectWrite write, ObjectNode sent) {
        Resource resource = target.resource();
        ObjectNode old = target.old();
        var errors = new ArrayList<FieldError>();
        ObjectNode object = old == null ? withoutStatus(sent) : mergeWritableParts(old, sent);
        if (old == null) {
            MetadataRules.begin(target, object, link.random());
        } else {
            errors.addAll(MetadataRules.keep(old, object));
        }
        resource.prepare(write, object);
        resource.allocate(write, object, this::isTaken, link.random());
        if (old != null) {
            MetadataRules.raiseGeneration(resource, old, object);
        }
        errors.addAll(MetadataRules.validate(resource, old, object));
        errors.addAll(resource.validate(write, object));
        resource.claims(object).stream()
                .filter(claim -> isTaken(claim.name()))
                .forEach(claim -> errors.add(claim.ifTaken()));
        if (!errors.isEmpty()) {
            throw ApiStatusException.invalid(
                    target.type(), target.key().name(), errors.subList(0, Math.min(errors.size(), CAUSES_MAX)));
        }
        return object;
    }

    private boolean isTaken(String claim) {
        boolean isOwn = target.version() instanceof ObjectVersion version
                && version.content().claims().contains(claim);
        return !isOwn && objects.read(keys -> ObjectTables.CLAIMS.contains(keys, claim));
    }

    private ObjectNode withoutStatus(ObjectNode sent) {
        Resource resource = target.resource();
        if (!resource.hasStatus() || resource.keepsStatusAtCreation()) {
            return sent;
        }
        sent.remove("status");
        // Decode again to restore the status with its zero values, which a built-in kind always shows.
        return resource.isCustom() ? sent : decodeAgain(sent);
    }

    /// Merges the sent object with the stored one, taking from the sent object only the parts that
    /// the subresource may change.
    private ObjectNode mergeWritableParts(ObjectNode old, ObjectNode sent) {
        String subresource = options.subresource();
        if (subresource.isEmpty() || subresource.equals(Scales.NAME)) {
            if (target.resource().hasStatus()) {
                MetadataRules.copy(old, "status", sent);
            }
            return sent;
        }
        ObjectNode object = old.deepCopy();
        if (subresource.equals(ObjectWrite.EPHEMERAL_CONTAINERS)) {
            MetadataRules.copy(sent.path("spec"), "ephemeralContainers", object.withObjectProperty("spec"));
            MetadataRules.copy(sent.path("metadata"), "managedFields", Metadata.of(object));
            return object;
        } else if (subresource.equals("status") || subresource.equals("approval")) {
            MetadataRules.copy(sent, "status", object);
        } else {
            MetadataRules.copy(sent.path("spec"), "finalizers", object.withObjectProperty("spec"));
        }
        // A status write of a built-in kind may also change metadata, because Kubernetes' controllers set
        // annotations together with the status.
        List<String> fields = target.resource().isCustom()
                ? List.of("managedFields")
                : List.of("managedFields", "annotations", "labels", "finalizers", "ownerReferences");
        fields.stream()
                .filter(field -> !target.resource().metadataKeptByStatus().contains(field))
                .forEach(field -> MetadataRules.copy(sent.path("metadata"), field, Metadata.of(object)));
        return object;
    }

    /// Returns the planned write that stores an object. The plan removes the object instead if its
    /// deletion is complete, and has no operation if nothing has changed.
    CompletableFuture<PlannedWrite> store(ObjectNode object) {
        Resource resource = target.resource();
        var condition = new ObjectOperation.Condition(
                target.state().revision(), target.state().rulesRevision(), link.term());
        ObjectNode old = target.old();
        if (DeletionRules.isRemovable(target.type(), object)) {
            var remove = new ObjectOperation.Remove(target.key(), condition, user.name());
            return CompletableFuture.completedFuture(
                    new PlannedWrite(options.isDryRun() ? null : remove, object, false, true));
        } else if (old != null
                && MetadataRules.isSame(old, object)
                && !objects.codec().isOutdated(resource, Objects.requireNonNull(target.version()))) {
            return CompletableFuture.completedFuture(new PlannedWrite(null, old, false, false));
        }
        ApiResource storedType = resource.storedType();
        var converted = storedType.equals(target.type())
                ? CompletableFuture.completedFuture(List.of(object))
                : link.await(resource.convert(List.of(object), storedType));
        return converted.thenApply(stored -> {
            List<String> claims = resource.claims(object).stream()
                    .map(Resource.Claim::name)
                    .distinct()
                    .toList();
            ObjectContent content =
                    admitSize(objects.codec().encode(target.key(), stored.getFirst(), claims, options.warnings()));
            long lifeMillis = storedType.equals(ApiResource.EVENTS) ? EVENT_LIFE.toMillis() : 0;
            var put = new ObjectOperation.Put(
                    target.key(),
                    condition,
                    user.name(),
                    content,
                    lifeMillis,
                    old == null && link.term() != 0 ? ownerOf(object) : null);
            return new PlannedWrite(options.isDryRun() ? null : put, object, old == null, false);
        });
    }

    /// Charges a write to the memory quota. Marking an object as deleted is always allowed. An
    /// object that grows after that needs space like any other.
    private ObjectContent admitSize(ObjectContent content) {
        ObjectNode old = target.old();
        if (old != null && content.isDeleting() && !Metadata.isDeleting(old)) {
            return content;
        }
        quota.admit(objects, target, content);
        boolean grows = target.version() instanceof ObjectVersion version
                && content.sizeBytes() > version.content().sizeBytes();
        return content.isDeleting() && grows && !target.type().equals(ApiResource.NAMESPACES)
                ? new ObjectContent(
                        content.apiVersion(),
                        content.json(),
                        content.sealed(),
                        false,
                        content.claims(),
                        content.links())
                : content;
    }

    /// Returns the object whose user pays for an object that a controller creates. Claims and
    /// volumes outlive the objects for which they are created, so they have no owner reference to
    /// them.
    private @Nullable StoredKey ownerOf(ObjectNode object) {
        String set = Metadata.annotation(object, LocalVolumes.STATEFUL_SET);
        if (target.type().equals(ApiResource.VOLUME_CLAIMS) && !set.isEmpty()) {
            return ObjectCodec.keyOf(ApiResource.STATEFUL_SETS, target.key().namespace(), set);
        } else if (target.type().equals(ApiResource.VOLUMES)) {
            JsonNode claim = object.at("/spec/claimRef");
            return ObjectCodec.keyOf(
                    ApiResource.VOLUME_CLAIMS,
                    claim.path("namespace").asText(),
                    claim.path("name").asText());
        }

        JsonNode owner = Metadata.ownerReferences(object).path(0);
        return objects.resources().stream()
                .filter(each -> each.type().kind().equals(owner.path("kind").asText())
                        && each.type()
                                .apiVersion()
                                .equals(owner.path("apiVersion").asText()))
                .map(each -> ObjectCodec.keyOf(
                        each.storedType(),
                        target.key().namespace(),
                        owner.path("name").asText()))
                .findFirst()
                .orElse(null);
    }
}
