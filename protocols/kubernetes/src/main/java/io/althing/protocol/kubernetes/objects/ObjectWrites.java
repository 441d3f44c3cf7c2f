package io.althing.protocol.kubernetes.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.protocol.kubernetes.http.BodyReader;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.StatusResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Handles one HTTP request that creates, updates, patches or deletes objects.
final class ObjectWrites {
    /// The memory that is charged to a request whose objects have a size that is not known in
    /// advance.
    static final int UNKNOWN_OBJECTS_BYTES = 8 << 20;

    private static final int MANAGER_LENGTH_MAX = 128;
    private static final String PATCH_TYPES =
            "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml";

    /// The resources for which a deletion returns the object instead of a `Status`. Kubernetes does
    /// so, and typed clients expect it.
    private static final Set<String> RETURNED_AT_DELETION = Set.of(
            "pods",
            "podtemplates",
            "services",
            "serviceaccounts",
            "namespaces",
            "resourcequotas",
            "persistentvolumes",
            "persistentvolumeclaims",
            "storageclasses",
            "csidrivers",
            "csinodes",
            "volumeattachments");

    private final KubernetesCall call;
    private final ResourcePath path;
    private final Resource resource;
    private final ObjectApi api;
    private final BodyReader bodies;
    private final ObjectView view;
    private final List<String> duplicates = new ArrayList<>();

    ObjectWrites(
            KubernetesCall call,
            ResourcePath path,
            Resource resource,
            ObjectApi api,
            BodyReader bodies,
            ObjectView view) {
        this.call = call;
        this.path = path;
        this.resource = resource;
        this.api = api;
        this.bodies = bodies;
        this.view = view;
    }

    void create() {
        ObjectNode object = object();
        ObjectApi.Written written = api.create(resource.type(), object, options("CreateOptions", object))
                .join();
        ObjectActivity.created(call, path, written.object());
        call.respond(
                path.subresource().equals("restore") && !written.isCreated() ? 200 : 201,
                view.format(),
                view.one(written.object()));
    }

    void update() {
        ObjectNode object = object();
        respond(api.update(resource.type(), object, options("UpdateOptions", object))
                .join());
    }

    void patch() {
        ObjectApi.PatchType type = switch (BodyReader.mediaType(call)) {
            case "application/json-patch+json" -> ObjectApi.PatchType.JSON;
            case "application/merge-patch+json" -> ObjectApi.PatchType.MERGE;
            case "application/apply-patch+yaml" -> ObjectApi.PatchType.APPLY;
            case String other
            when other.equals("application/strategic-merge-patch+json") && !resource.isCustom() ->
                ObjectApi.PatchType.STRATEGIC;
            default ->
                throw BodyReader.unsupported(
                        PATCH_TYPES + (resource.isCustom() ? "" : ", application/strategic-merge-patch+json"));
        };
        boolean isApply = type == ObjectApi.PatchType.APPLY;
        if (isApply && call.parameter("fieldManager").isEmpty()) {
            throw StatusResponses.invalidOption(
                    "PatchOptions", FieldError.required("fieldManager", "is required for apply patch"));
        }
        if (!isApply && call.flag("force")) {
            throw StatusResponses.invalidOption(
                    "PatchOptions", FieldError.forbidden("force", "may not be specified for non-apply patch"));
        }
        JsonNode patch = isApply ? bodies.yaml(call, duplicates::add) : bodies.json(call, duplicates::add);
        if (type == ObjectApi.PatchType.JSON
                && ObjectJson.stream(patch)
                        .anyMatch(each -> each.path("op").asText().equals("copy"))) {
            call.hold(UNKNOWN_OBJECTS_BYTES);
        }
        respond(api.patch(
                        resource.type(),
                        path.namespace(),
                        path.name(),
                        type,
                        patch,
                        options("PatchOptions", ObjectJson.object()))
                .join());
    }

    void delete() {
        ObjectNode deletion = deleteOptions();
        ObjectApi.Deleted deleted = api.delete(
                        resource.type(), path.namespace(), path.name(), deletion, options(deletion))
                .join();
        if (!deleted.isGone() || !resource.isCustom() && RETURNED_AT_DELETION.contains(path.plural())) {
            call.respond(200, view.format(), view.one(deleted.object()));
            return;
        }
        ObjectNode status = success();
        ObjectNode details = status.putObject("details")
                .put("name", path.name())
                .put("kind", path.plural())
                .put("uid", Metadata.uid(deleted.object()));
        if (!path.group().isEmpty()) {
            details.put("group", path.group());
        }
        call.respond(200, view.format(), status);
    }

    void deleteCollection() {
        ObjectNode deletion = deleteOptions();
        api.deleteCollection(
                        resource.type(),
                        path.namespace(),
                        CollectionReads.options(call, path),
                        deletion,
                        options(deletion))
                .join();
        call.respond(200, view.format(), success());
    }

    private static ObjectNode success() {
        return ObjectJson.object()
                .put("kind", "Status")
                .put("apiVersion", "v1")
                .put("status", "Success")
                .set("metadata", ObjectJson.object());
    }

    private void respond(ObjectApi.Written written) {
        call.respond(written.isCreated() ? 201 : 200, view.format(), view.one(written.object()));
    }

    /// Parses the body, and ensures that it has the namespace and the name of the path, because the
    /// path is what was authorized.
    private ObjectNode object() {
        ObjectNode object = bodies.object(call, duplicates::add);
        if (!object.hasNonNull("metadata")) {
            object.putObject("metadata");
        }
        String namespace = Metadata.namespace(object);
        if (!resource.type().isNamespaced()) {
            Metadata.of(object).remove("namespace");
        } else if (namespace.isEmpty() || namespace.equals(path.namespace())) {
            Metadata.of(object).put("namespace", path.namespace());
        } else {
            throw ApiStatusException.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
        if (path.subresource().equals("restore")) {
            Metadata.of(object).put("name", path.name());
        }
        if (!path.name().isEmpty() && !path.name().equals(Metadata.name(object))) {
            throw ApiStatusException.badRequest("the name of the object (" + Metadata.name(object)
                    + ") does not match the name on the URL (" + path.name() + ")");
        }
        return object;
    }

    /// Returns the `DeleteOptions` from the body. Query parameters fill in the options that the
    /// body lacks.
    private ObjectNode deleteOptions() {
        ObjectNode options = bodies.object(call, _ -> {});
        if (!options.hasNonNull("propagationPolicy")
                && !call.parameter("propagationPolicy").isEmpty()) {
            options.put("propagationPolicy", call.parameter("propagationPolicy"));
        }
        if (!options.hasNonNull("gracePeriodSeconds")
                && !call.parameter("gracePeriodSeconds").isEmpty()) {
            options.put("gracePeriodSeconds", call.number("gracePeriodSeconds"));
        }
        if (!options.hasNonNull("orphanDependents") && call.optionalFlag("orphanDependents") != null) {
            options.put("orphanDependents", call.flag("orphanDependents"));
        }
        return TypeSchema.published("v1", "DeleteOptions").decode(options, _ -> {});
    }

    private WriteOptions options(ObjectNode deletion) {
        boolean isDryRun = isDryRun("DeleteOptions", call.parameter("dryRun"));
        for (String value : ObjectJson.texts(deletion.path("dryRun"))) {
            isDryRun |= isDryRun("DeleteOptions", value);
        }
        return new WriteOptions(
                "", manager("DeleteOptions"), WriteOptions.FieldValidation.IGNORE, isDryRun, false, call::warn);
    }

    /// Returns the write options from the query parameters. Call it after parsing the body, because
    /// it also reports the body's duplicate fields.
    ///
    /// @param object the object in the body, whose unknown fields are reported with the duplicates
    private WriteOptions options(String kind, ObjectNode object) {
        String value = call.parameter("fieldValidation");
        var validation = switch (value) {
            case "Ignore" -> WriteOptions.FieldValidation.IGNORE;
            case "", "Warn" -> WriteOptions.FieldValidation.WARN;
            case "Strict" -> WriteOptions.FieldValidation.STRICT;
            default ->
                throw StatusResponses.invalidOption(
                        kind,
                        FieldError.unsupported("fieldValidation", value, List.of("", "Ignore", "Strict", "Warn")));
        };
        if (validation == WriteOptions.FieldValidation.STRICT && !duplicates.isEmpty()) {
            List<String> problems = new ArrayList<>();
            if (path.subresource().isEmpty()) {
                resource.schema().decode(object, problems::add);
            }
            problems.addAll(duplicates);
            throw ApiStatusException.badRequest("strict decoding error: " + String.join(", ", problems));
        } else if (validation == WriteOptions.FieldValidation.WARN) {
            duplicates.forEach(call::warn);
        }
        return new WriteOptions(
                path.subresource(),
                manager(kind),
                validation,
                isDryRun(kind, call.parameter("dryRun")),
                call.flag("force"),
                call::warn);
    }

    private static boolean isDryRun(String kind, String value) {
        if (!value.isEmpty() && !value.equals("All")) {
            throw StatusResponses.invalidOption(kind, FieldError.unsupported("dryRun", value, List.of("All")));
        }
        return !value.isEmpty();
    }

    private String manager(String kind) {
        String manager = call.parameter("fieldManager");
        if (manager.length() > MANAGER_LENGTH_MAX || manager.chars().anyMatch(Character::isISOControl)) {
            throw StatusResponses.invalidOption(
                    kind,
                    FieldError.invalid(
                            "fieldManager", "", "must be at most " + MANAGER_LENGTH_MAX + " printable characters"));
        }
        String program = call.header("User-Agent").split("/", 2)[0];
        return !manager.isEmpty()
                ? manager
                : program.isEmpty() ? "unknown" : program.substring(0, Math.min(program.length(), MANAGER_LENGTH_MAX));
    }
}
