package io.althing.stacks.state;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

/// One object in a state file.
///
/// @param json an element of the file's `instances` array, without `index_key` and `deposed`. It
///     must not be modified. It is kept as JSON so that fields from newer versions of Terraform are
///     preserved
public record StateObject(ProviderAddress provider, JsonObject json) {
    private static final String DEPENDENCIES = "dependencies";
    private static final String CREATE_FIRST = "create_before_destroy";

    public static StateObject empty(ProviderAddress provider) {
        return new StateObject(provider, new JsonObject());
    }

    public long schemaVersion() {
        return json.has("schema_version") ? json.get("schema_version").getAsLong() : 0;
    }

    public JsonElement attributes() {
        return json.get("attributes");
    }

    /// Returns the paths of sensitive values, in the form of the state file.
    public JsonArray sensitivePaths() {
        return json.get("sensitive_attributes") instanceof JsonArray paths ? paths : new JsonArray();
    }

    /// Returns the opaque data that the provider has stored with the object.
    public byte[] privateData() {
        return json.has("private")
                ? Base64.getDecoder().decode(json.get("private").getAsString())
                : new byte[0];
    }

    /// Returns whether the object's creation failed halfway, so that it must be replaced.
    public boolean isTainted() {
        return json.has("status") && json.get("status").getAsString().equals("tainted");
    }

    public boolean isCreateBeforeDestroy() {
        return json.has(CREATE_FIRST) && json.get(CREATE_FIRST).getAsBoolean();
    }

    /// Returns the blocks that the object depended on when it was last applied.
    public List<String> dependencies() {
        return json.get(DEPENDENCIES) instanceof JsonArray all
                ? all.asList().stream().map(JsonElement::getAsString).toList()
                : List.of();
    }

    public StateObject withValue(long schemaVersion, JsonElement attributes, JsonArray sensitive, byte[] privateData) {
        JsonObject copy = copy();
        copy.addProperty("schema_version", schemaVersion);
        copy.add("attributes", attributes);
        copy.add("sensitive_attributes", sensitive);
        copy.remove("private");
        if (privateData.length > 0) {
            copy.addProperty("private", Base64.getEncoder().encodeToString(privateData));
        }
        return new StateObject(provider, copy);
    }

    public StateObject withOrder(Collection<String> dependencies, boolean isCreateBeforeDestroy) {
        JsonObject copy = copy();
        JsonArray sorted = new JsonArray();
        dependencies.stream().sorted().forEach(sorted::add);
        copy.remove(DEPENDENCIES);
        copy.remove(CREATE_FIRST);
        if (!sorted.isEmpty()) {
            copy.add(DEPENDENCIES, sorted);
        }
        if (isCreateBeforeDestroy) {
            copy.addProperty(CREATE_FIRST, true);
        }
        return new StateObject(provider, copy);
    }

    public StateObject withProvider(ProviderAddress other) {
        return new StateObject(other, json);
    }

    public StateObject tainted() {
        JsonObject copy = copy();
        copy.addProperty("status", "tainted");
        return new StateObject(provider, copy);
    }

    private JsonObject copy() {
        JsonObject copy = new JsonObject();
        json.asMap().forEach(copy::add);
        return copy;
    }

    /// Omits the attributes, because they may be sensitive.
    @Override
    public String toString() {
        return "an object of " + provider;
    }
}
