package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The resource for the kind CustomResourceDefinition. The write of a definition itself checks for
/// name conflicts, so a new kind is served as soon as its definition is stored.
record DefinitionResource(LocalObjects objects) implements Resource {
    @Override
    public ApiResource type() {
        return ApiResource.DEFINITIONS;
    }

    @Override
    public TypeSchema schema() {
        return TypeSchema.published(type().apiVersion(), type().kind());
    }

    @Override
    public List<String> shortNames() {
        return List.of("crd", "crds");
    }

    @Override
    public List<String> categories() {
        return List.of("api-extensions");
    }

    @Override
    public boolean hasStatus() {
        return true;
    }

    @Override
    public boolean hasGeneration() {
        return true;
    }

    @Override
    public List<String> nameErrors(String name) {
        return NameFormat.DNS_SUBDOMAIN.errors(name);
    }

    @Override
    public void setDefaults(ObjectNode object) {
        ObjectNode spec = object.withObjectProperty("spec");
        ObjectNode names = spec.withObjectProperty("names");
        String kind = names.path("kind").asText("");
        if (!kind.isEmpty()) {
            names.putIfAbsent("singular", names.textNode(kind.toLowerCase(Locale.ROOT)));
            names.putIfAbsent("listKind", names.textNode(kind + "List"));
        }
        if (!spec.hasNonNull("conversion")) {
            spec.putObject("conversion").put("strategy", "None");
        }
        if (spec.at("/conversion/webhook/clientConfig/service") instanceof ObjectNode service) {
            service.putIfAbsent("port", service.numberNode(443L));
        }
    }

    @Override
    public void prepare(ObjectWrite write, ObjectNode object) {
        ObjectNode status = StatusConditions.statusOf(object);
        object.set("status", status);
        String storage = CustomResources.storedType(object).version();
        if (!storage.isEmpty()
                && !ObjectJson.texts(status.path("storedVersions")).contains(storage)) {
            status.withArrayProperty("storedVersions").add(storage);
        }
        long now = write.nowMillis();
        JsonNode before =
                write.old() == null ? MissingNode.getInstance() : write.old().path("status");
        Optional<Map.Entry<String, String>> conflict = conflict(object);
        StatusConditions.set(
                status,
                "NamesAccepted",
                conflict.isEmpty() ? "True" : "False",
                conflict.map(Map.Entry::getKey).orElse("NoConflicts"),
                conflict.map(each -> "\"" + each.getValue() + "\" is already in use")
                        .orElse("no conflicts found"),
                now);
        JsonNode accepted = conflict.isEmpty() ? object.at("/spec/names") : before.path("acceptedNames");
        status.set(
                "acceptedNames",
                accepted.isObject()
                        ? accepted.deepCopy()
                        : ObjectJson.object().put("plural", "").put("kind", ""));
        if (conflict.isEmpty() || StatusConditions.isTrue(before, "Established")) {
            StatusConditions.set(
                    status, "Established", "True", "InitialNamesAccepted", "the initial names have been accepted", now);
        } else {
            StatusConditions.set(status, "Established", "False", "NotAccepted", "not all names are accepted", now);
        }
    }

    /// Looks for a name of the definition that another resource of the same group already uses.
    /// Returns the reason for the condition and the conflicting name, if there is one.
    private Optional<Map.Entry<String, String>> conflict(JsonNode definition) {
        ApiResource own = CustomResources.storedType(definition);
        Set<String> taken = new HashSet<>();
        for (Resource other : objects.resources()) {
            if (other.type().group().equals(own.group())
                    && !other.type().plural().equals(own.plural())) {
                taken.addAll(List.of(
                        other.type().plural(), other.singular(), other.type().kind(), other.listKind()));
                taken.addAll(other.shortNames());
            }
        }
        for (String field : List.of("Plural", "Singular", "ShortNames", "Kind", "ListKind")) {
            JsonNode names =
                    definition.at("/spec/names").path(Character.toLowerCase(field.charAt(0)) + field.substring(1));
            for (String name : names.isArray() ? ObjectJson.texts(names) : List.of(names.asText())) {
                if (taken.contains(name)) {
                    return Optional.of(Map.entry(field + "Conflict", name));
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public List<FieldError> validate(ObjectWrite write, ObjectNode object) {
        List<FieldError> errors = DefinitionCheck.errorsOf(object, write.old());
        // Reject the name of a built-in resource: deleting such a definition would delete the built-in objects.
        if (objects.resources().stream()
                .anyMatch(each ->
                        !each.isCustom() && each.type().qualifiedPlural().equals(Metadata.name(object)))) {
            errors.add(
                    FieldError.invalid("metadata.name", Metadata.name(object), "is the name of a built-in resource"));
        }
        return errors;
    }

    @Override
    public List<Column> columns() {
        return List.of(
                new Column("Name", "string", "name", "The plural and the group.", 0),
                new Column("Created At", "date", "", "The time of the creation.", 0),
                new Column("Stored Versions", "string", "", "The versions in which objects may be stored.", 1),
                new Column("Migration", "string", "", "The progress of the migration to the storage version.", 1));
    }

    @Override
    public ArrayNode cells(ObjectNode object, long nowMillis) {
        return ObjectJson.array()
                .add(Metadata.name(object))
                .add(object.at("/metadata/creationTimestamp").asText())
                .add(String.join(",", ObjectJson.texts(object.at("/status/storedVersions"))))
                .add(StatusConditions.find(object.path("status"), DefinitionReconciler.MIGRATING)
                        .path("message")
                        .asText("<none>"));
    }
}
