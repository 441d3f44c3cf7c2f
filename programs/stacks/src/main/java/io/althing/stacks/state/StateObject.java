package io.althing.stacks.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

/// One object in a state file.
///
/// @param json an element of the file's `instances` array, without `index_key` and `deposed`. It
///     must not be modified. It is kept as JSON so that fields from newer versions of Terraform are
///     preserved
public record StateObject(ProviderAddress provider, ObjectNode json) {
    private static final String DEPENDENCIES = "dependencies";
    private static final String CREATE_FIRST = "create_before_destroy";

    public static StateObject empty(ProviderAddress provider) {
        return new StateObject(provider, JsonTrees.object());
    }

    public long schemaVersion() {
        return json.has("schema_version") ? JsonTrees.asLong(json.get("schema_version")) : 0;
    }

    public JsonNode attributes() {
        return json.get("attributes");
    }

    /// Returns the paths of sensitive values, in the form of the state file.
    public ArrayNode sensitivePaths() {
        return json.get("sensitive_attributes") instanceof ArrayNode paths ? paths : JsonTrees.array();
    }

    /// Returns the opaque data that the provider has stored with the object.
    public byte[] privateData() {
        return json.has("private") ? Base64.getDecoder().decode(JsonTrees.asText(json.get("private"))) : new byte[0];
    }

    /// Returns whether the object's creation failed halfway, so that it must be replaced.
    public boolean isTainted() {
        return json.has("status") && JsonTrees.asText(json.get("status")).equals("tainted");
    }

    public boolean isCreateBeforeDestroy() {
        return json.has(CREATE_FIRST) && JsonTrees.asBoolean(json.get(CREATE_FIRST));
    }

    /// Returns the blocks that the object depended on when it was last applied.
    public List<String> dependencies() {
        return json.get(DEPENDENCIES) instanceof ArrayNode all
                ? all.valueStream().map(JsonTrees::asText).toList()
                : List.of();
    }

    public StateObject withValue(long schemaVersion, JsonNode attributes, ArrayNode sensitive, byte[] privateData) {
        ObjectNode copy = copy();
        copy.set("schema_version", JsonTrees.of(schemaVersion));
        copy.set("attributes", attributes);
        copy.set("sensitive_attributes", sensitive);
        copy.remove("private");
        if (privateData.length > 0) {
            copy.put("private", Base64.getEncoder().encodeToString(privateData));
        }
        return new StateObject(provider, copy);
    }

    public StateObject withOrder(Collection<String> dependencies, boolean isCreateBeforeDestroy) {
        ObjectNode copy = copy();
        ArrayNode sorted = JsonTrees.array();
        dependencies.stream().sorted().forEach(sorted::add);
        copy.remove(DEPENDENCIES);
        copy.remove(CREATE_FIRST);
        if (!sorted.isEmpty()) {
            copy.set(DEPENDENCIES, sorted);
        }
        if (isCreateBeforeDestroy) {
            copy.put(CREATE_FIRST, true);
        }
        return new StateObject(provider, copy);
    }

    public StateObject withProvider(ProviderAddress other) {
        return new StateObject(other, json);
    }

    public StateObject tainted() {
        ObjectNode copy = copy();
        copy.put("status", "tainted");
        return new StateObject(provider, copy);
    }

    private ObjectNode copy() {
        return JsonTrees.object().setAll(json);
    }

    /// Omits the attributes, because they may be sensitive.
    @Override
    public String toString() {
        return "an object of " + provider;
    }
}
