package io.althing.stacks.state;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.althing.stacks.StackException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// A state file in version 4 of Terraform's format.
///
/// @param serial the number that increases with each write; 0 for a state that was never written
/// @param outputs the outputs by name, each with `value`, `type` and possibly `sensitive`
public record StateFile(
        String lineage,
        long serial,
        SortedMap<String, JsonObject> outputs,
        SortedMap<ObjectAddress, StateObject> objects) {
    private static final int FORMAT = 4;

    /// The `terraform_version` that is written to state files. It is the last version that
    /// Terraform and OpenTofu have in common. `required_version` is checked against it.
    public static final String WRITER_VERSION = "1.5.7";

    public StateFile {
        outputs = Collections.unmodifiableSortedMap(new TreeMap<>(outputs));
        objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
    }

    public static StateFile empty() {
        return new StateFile(UUID.randomUUID().toString(), 0, new TreeMap<>(), new TreeMap<>());
    }

    /// Parses a state file.
    ///
    /// @throws StackException if the file is damaged, or if this engine cannot rewrite it without
    ///     losing data
    public static StateFile parse(byte[] bytes) {
        try {
            JsonObject root = JsonParser.parseString(new String(bytes, StandardCharsets.UTF_8))
                    .getAsJsonObject();
            if (root.has("encrypted_data")) {
                throw new StackException("OpenTofu has encrypted this state, so only OpenTofu can read it");
            }
            if (!new JsonPrimitive(FORMAT).equals(root.get("version"))) {
                throw new StackException("the state has format " + root.get("version") + ", and only format 4 is"
                        + " supported; run `tofu apply -refresh-only` to convert an older one");
            }
            SortedMap<String, JsonObject> outputs = new TreeMap<>();
            if (root.get("outputs") instanceof JsonObject all) {
                all.asMap().forEach((name, output) -> outputs.put(name, output.getAsJsonObject()));
            }
            SortedMap<ObjectAddress, StateObject> objects = new TreeMap<>();
            if (root.get("resources") instanceof JsonArray all) {
                all.forEach(resource -> read(resource.getAsJsonObject(), objects));
            }
            return new StateFile(
                    field(root, "lineage").getAsString(), field(root, "serial").getAsLong(), outputs, objects);
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            // Do not include the parser's message, because it can quote secrets from the state.
            throw new StackException("the state is damaged; restore an earlier version of it");
        }
    }

    private static JsonElement field(JsonObject object, String name) {
        if (!object.has(name)) {
            throw new StackException("the state lacks a field '" + name + "'; restore an earlier version of it");
        }
        return object.get(name);
    }

    private static void read(JsonObject resource, Map<ObjectAddress, StateObject> objects) {
        ResourceAddress address = ResourceAddress.parse(
                (resource.has("module") ? resource.get("module").getAsString() + "." : "")
                        + (field(resource, "mode").getAsString().equals("data") ? "data." : "")
                        + field(resource, "type").getAsString() + "."
                        + field(resource, "name").getAsString());
        for (JsonElement each : field(resource, "instances").getAsJsonArray()) {
            JsonObject instance = each.getAsJsonObject();
            ProviderAddress provider =
                    ProviderAddress.parse(field(instance.has("provider") ? instance : resource, "provider")
                            .getAsString());
            field(instance, "attributes");
            InstanceKey key = InstanceKey.NONE;
            if (instance.remove("index_key") instanceof JsonPrimitive given) {
                key = given.isNumber()
                        ? new InstanceKey.Index(given.getAsInt())
                        : new InstanceKey.Name(given.getAsString());
            }
            String deposed = instance.remove("deposed") instanceof JsonPrimitive given ? given.getAsString() : "";
            objects.put(new ObjectAddress(address.withKey(key), deposed), new StateObject(provider, instance));
        }
    }

    public byte[] toBytes() {
        JsonObject root = new JsonObject();
        root.addProperty("version", FORMAT);
        root.addProperty("terraform_version", WRITER_VERSION);
        root.addProperty("serial", serial);
        root.addProperty("lineage", lineage);
        JsonObject allOutputs = new JsonObject();
        outputs.forEach(allOutputs::add);
        root.add("outputs", allOutputs);
        Map<ResourceAddress, JsonObject> resources = new LinkedHashMap<>();
        objects.forEach((address, object) -> resources
                .computeIfAbsent(address.resource().withKey(InstanceKey.NONE), each -> resource(each, object))
                .getAsJsonArray("instances")
                .add(instance(address, object)));
        JsonArray all = new JsonArray();
        List.copyOf(resources.values()).forEach(all::add);
        root.add("resources", all);
        String text = new GsonBuilder()
                .serializeNulls()
                .disableHtmlEscaping()
                .setPrettyPrinting()
                .create()
                .toJson(root);
        return (text + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static JsonObject resource(ResourceAddress address, StateObject first) {
        JsonObject resource = new JsonObject();
        if (!address.module().isRoot()) {
            resource.addProperty("module", address.module().toString());
        }
        resource.addProperty("mode", address.isData() ? "data" : "managed");
        resource.addProperty("type", address.type());
        resource.addProperty("name", address.name());
        resource.addProperty("provider", first.provider().toString());
        resource.add("instances", new JsonArray());
        return resource;
    }

    private static JsonObject instance(ObjectAddress address, StateObject object) {
        JsonObject instance = new JsonObject();
        switch (address.resource().key()) {
            case InstanceKey.None _ -> {}
            case InstanceKey.Index(int index) -> instance.addProperty("index_key", index);
            case InstanceKey.Name(String name) -> instance.addProperty("index_key", name);
        }
        if (address.isDeposed()) {
            instance.addProperty("deposed", address.deposed());
        }
        object.json().asMap().forEach(instance::add);
        return instance;
    }

    /// Omits the outputs and objects, because they may be sensitive.
    @Override
    public String toString() {
        return "state " + lineage + " with serial " + serial;
    }
}
