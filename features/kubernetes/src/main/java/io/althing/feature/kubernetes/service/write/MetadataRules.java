package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Sets and validates the `metadata` of objects. These rules are the same for all kinds.
final class MetadataRules {
    @Limit(of = "annotations of a Kubernetes object", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int ANNOTATIONS_BYTES_MAX = 256 << 10;

    /// The maximum number of owner references of an object, and also of its finalizers. For each
    /// reference, the garbage collector reads an owner with its own lists, so long lists would make
    /// it slow.
    @Limit(of = "owners of a Kubernetes object, and its finalizers", per = Limit.Per.REQUEST)
    private static final int REFERENCES_MAX = 250;

    /// The metadata fields that only the server may set.
    static final List<String> SYSTEM_FIELDS = List.of(
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "selfLink");

    private static final String IMMUTABLE = "field is immutable";

    /// The characters of generated names. Vowels and digits that resemble vowels are left out, so
    /// that no words can form.
    private static final String NAME_LETTERS = "bcdfghjklmnpqrstvwxz2456789";

    private static final int RANDOM_LETTERS = 5;
    private static final int REFERENCE_LENGTH_MAX = 512;
    private static final int GENERATED_NAME_MAX = 63;

    private MetadataRules() {}

    static String generateName(String prefix, RandomGenerator random) {
        var name =
                new StringBuilder(prefix.substring(0, Math.min(prefix.length(), GENERATED_NAME_MAX - RANDOM_LETTERS)));
        for (int i = 0; i < RANDOM_LETTERS; i++) {
            name.append(NAME_LETTERS.charAt(random.nextInt(NAME_LETTERS.length())));
        }
        return name.toString();
    }

    /// Sets the server-controlled metadata of a new object: `uid`, `creationTimestamp` and
    /// `generation`.
    static void begin(WriteTarget target, ObjectNode object, RandomGenerator random) {
        var uid = new UUID(random.nextLong() & ~0xf000L | 0x4000L, random.nextLong() >>> 2 | Long.MIN_VALUE);
        ObjectNode metadata = Metadata.of(object).remove(SYSTEM_FIELDS);
        metadata.put("uid", uid.toString()).put("creationTimestamp", Timestamps.seconds(target.nowMillis()));
        if (target.resource().hasGeneration()) {
            metadata.put("generation", 1);
        }
    }

    /// Copies the server-controlled metadata from the old object to the new one. Returns errors for
    /// attempts to change `uid` or to set `deletionTimestamp`.
    static List<FieldError> keep(ObjectNode old, ObjectNode object) {
        var errors = new ArrayList<FieldError>();
        ObjectNode metadata = Metadata.of(object);
        if (!Metadata.uid(object).isEmpty() && !Metadata.uid(object).equals(Metadata.uid(old))) {
            errors.add(FieldError.invalid("metadata.uid", Metadata.uid(object), IMMUTABLE));
        }
        if (Metadata.isDeleting(object) && !Metadata.isDeleting(old)) {
            errors.add(FieldError.invalid("metadata.deletionTimestamp", metadata.path("deletionTimestamp"), IMMUTABLE));
        }
        SYSTEM_FIELDS.forEach(field -> copy(old.path("metadata"), field, metadata));
        return errors;
    }

    /// Copies a field from one object to another, or removes it from the target if the source lacks
    /// it.
    static void copy(JsonNode from, String field, ObjectNode to) {
        if (from.has(field)) {
            to.set(field, from.get(field).deepCopy());
        } else {
            to.remove(field);
        }
    }

    /// Increments the generation if anything outside of the metadata has changed. Changes of
    /// `status` do not count if it is a subresource.
    static void raiseGeneration(Resource resource, ObjectNode old, ObjectNode object) {
        List<String> others = resource.hasStatus() ? List.of("metadata", "status") : List.of("metadata");
        if (resource.hasGeneration() && !without(old, others).equals(without(object, others))) {
            Metadata.of(object).put("generation", Metadata.generation(old) + 1);
        }
    }

    /// Returns whether an update changes nothing but the times of field managers.
    static boolean isSame(ObjectNode old, ObjectNode object) {
        return withoutTimes(old).equals(withoutTimes(object));
    }

    private static ObjectNode withoutTimes(ObjectNode object) {
        ObjectNode metadata = without(object.path("metadata"), List.of("managedFields"));
        ArrayNode entries = metadata.putArray("managedFields");
        object.path("metadata").path("managedFields").forEach(each -> entries.add(without(each, List.of("time"))));
        return without(object, List.of()).set("metadata", metadata);
    }

    /// Returns a shallow copy of an object without the given fields.
    private static ObjectNode without(JsonNode object, List<String> fields) {
        ObjectNode copy = ObjectJson.object();
        object.properties().forEach(field -> copy.set(field.getKey(), field.getValue()));
        return copy.remove(fields);
    }

    static List<FieldError> validate(Resource resource, @Nullable ObjectNode old, ObjectNode object) {
        var errors = new ArrayList<FieldError>();
        JsonNode metadata = object.path("metadata");
        String name = Metadata.name(object);
        if (name.isEmpty()) {
            errors.add(FieldError.required("metadata.name", "name or generateName is required"));
        } else if (old == null) {
            List<String> problems = resource.nameErrors(name);
            add(errors, "metadata.name", name, problems.isEmpty() ? NameFormat.PATH_SEGMENT.errors(name) : problems);
        }
        for (Map.Entry<String, JsonNode> label : metadata.path("labels").properties()) {
            add(errors, "metadata.labels", label.getKey(), NameFormat.QUALIFIED_NAME.errors(label.getKey()));
            add(
                    errors,
                    "metadata.labels",
                    label.getValue().asText(),
                    NameFormat.LABEL_VALUE.errors(label.getValue().asText()));
        }
        long bytes = 0;
        for (Map.Entry<String, JsonNode> each : metadata.path("annotations").properties()) {
            add(
                    errors,
                    "metadata.annotations",
                    each.getKey(),
                    NameFormat.QUALIFIED_NAME.errors(each.getKey().toLowerCase(Locale.ROOT)));
            bytes += each.getKey().length() + each.getValue().asText().getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > ANNOTATIONS_BYTES_MAX) {
            errors.add(FieldError.tooLong("metadata.annotations", ANNOTATIONS_BYTES_MAX));
        }
        for (String list : List.of("ownerReferences", "finalizers")) {
            if (metadata.path(list).size() > REFERENCES_MAX) {
                errors.add(FieldError.tooMany(
                        "metadata." + list, metadata.path(list).size(), REFERENCES_MAX));
            }
        }
        validateOwners(Metadata.ownerReferences(object), errors);
        validateFinalizers(old, Metadata.finalizers(object), errors);
        return errors;
    }

    private static void validateOwners(JsonNode owners, List<FieldError> errors) {
        var controllers = new ArrayList<String>();
        for (JsonNode owner : owners) {
            for (String field : List.of("apiVersion", "kind", "name", "uid")) {
                if (owner.path(field).asText("").isEmpty()) {
                    errors.add(FieldError.invalid("metadata.ownerReferences." + field, "", "must not be empty"));
                } else if (owner.path(field).asText().length() > REFERENCE_LENGTH_MAX) {
                    errors.add(FieldError.tooLong("metadata.ownerReferences." + field, REFERENCE_LENGTH_MAX));
                }
            }
            if (owner.path("controller").asBoolean()) {
                controllers.add(
                        owner.path("kind").asText() + "/" + owner.path("name").asText());
            }
        }
        if (controllers.size() > 1) {
            errors.add(FieldError.invalid(
                    "metadata.ownerReferences",
                    owners,
                    "Only one reference can have Controller set to true. Found \"true\" in references for "
                            + controllers.get(0) + " and " + controllers.get(1)));
        }
    }

    private static void validateFinalizers(@Nullable ObjectNode old, List<String> finalizers, List<FieldError> errors) {
        String field = "metadata.finalizers";
        finalizers.forEach(each -> add(errors, field, each, NameFormat.QUALIFIED_NAME.errors(each)));
        if (finalizers.contains(DeletionRules.ORPHAN) && finalizers.contains(DeletionRules.FOREGROUND)) {
            errors.add(FieldError.invalid(
                    field, finalizers, "finalizer orphan and foregroundDeletion cannot be both set"));
        }
        if (old != null && Metadata.isDeleting(old)) {
            var added = new TreeSet<>(finalizers);
            Metadata.finalizers(old).forEach(added::remove);
            if (!added.isEmpty()) {
                errors.add(FieldError.forbidden(
                        field,
                        "no new finalizers can be added if the object is being deleted, found new finalizers "
                                + added));
            }
        }
    }

    private static void add(List<FieldError> errors, String field, String value, List<String> problems) {
        problems.forEach(problem -> errors.add(FieldError.invalid(field, value, problem)));
    }
}
