package io.althing.stacks.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.StackException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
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
        SortedMap<String, ObjectNode> outputs,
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
            ObjectNode root = JsonTrees.asObject(JsonDialect.LENIENT.parse(new String(bytes, StandardCharsets.UTF_8)));
            if (root.has("encrypted_data")) {
                throw new StackException("OpenTofu has encrypted this state, so only OpenTofu can read it");
            }
            if (!JsonTrees.of(FORMAT).equals(root.get("version"))) {
                throw new StackException(
                        "the state has format " + JsonTrees.write(root.get("version")) + ", and only format 4 is"
                                + " supported; run `tofu apply -refresh-only` to convert an older one");
            }
            SortedMap<String, ObjectNode> outputs = new TreeMap<>();
            if (root.get("outputs") instanceof ObjectNode all) {
                all.forEachEntry((name, output) -> outputs.put(name, JsonTrees.asObject(output)));
            }
            SortedMap<ObjectAddress, StateObject> objects = new TreeMap<>();
            if (root.get("resources") instanceof ArrayNode all) {
                all.forEach(resource -> read(JsonTrees.asObject(resource), objects));
            }
            return new StateFile(
                    JsonTrees.asText(field(root, "lineage")),
                    JsonTrees.asLong(field(root, "serial")),
                    outputs,
                    objects);
        } catch (IllegalStateException | NumberFormatException e) {
            // Do not include the parser's message, because it can quote secrets from the state.
            throw new StackException("the state is damaged; restore an earlier version of it");
        }
    }

    private static JsonNode field(ObjectNode object, String name) {
        if (!object.has(name)) {
            throw new StackException("the state lacks a field '" + name + "'; restore an earlier version of it");
        }
        return object.get(name);
    }

    private static void read(ObjectNode resource, Map<ObjectAddress, StateObject> objects) {
        ResourceAddress address =
                ResourceAddress.parse((resource.has("module") ? JsonTrees.asText(resource.get("module")) + "." : "")
                        + (JsonTrees.asText(field(resource, "mode")).equals("data") ? "data." : "")
                        + JsonTrees.asText(field(resource, "type")) + "."
                        + JsonTrees.asText(field(resource, "name")));
        for (JsonNode each : JsonTrees.asArray(field(resource, "instances"))) {
            ObjectNode instance = JsonTrees.asObject(each);
            ProviderAddress provider = ProviderAddress.parse(
                    JsonTrees.asText(field(instance.has("provider") ? instance : resource, "provider")));
            field(instance, "attributes");
            InstanceKey key = InstanceKey.NONE;
            if (instance.remove("index_key") instanceof JsonNode given && JsonTrees.isScalar(given)) {
                key = given.isNumber() ? new InstanceKey.Index(given.asInt()) : new InstanceKey.Name(given.asText());
            }
            String deposed = instance.remove("deposed") instanceof JsonNode given && JsonTrees.isScalar(given)
                    ? given.asText()
                    : "";
            objects.put(new ObjectAddress(address.withKey(key), deposed), new StateObject(provider, instance));
        }
    }

    public byte[] toBytes() {
        ObjectNode root = JsonTrees.object()
                .put("version", FORMAT)
                .put("terraform_version", WRITER_VERSION)
                .put("serial", serial)
                .put("lineage", lineage);
        root.set("outputs", JsonTrees.object(outputs));
        Map<ResourceAddress, ObjectNode> resources = new LinkedHashMap<>();
        objects.forEach((address, object) -> JsonTrees.asArray(resources
                        .computeIfAbsent(address.resource().withKey(InstanceKey.NONE), each -> resource(each, object))
                        .get("instances"))
                .add(instance(address, object)));
        root.putArray("resources").addAll(resources.values());
        String text = JsonTrees.write(root, true);
        return (text + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static ObjectNode resource(ResourceAddress address, StateObject first) {
        ObjectNode resource = JsonTrees.object();
        if (!address.module().isRoot()) {
            resource.put("module", address.module().toString());
        }
        resource.put("mode", address.isData() ? "data" : "managed");
        resource.put("type", address.type());
        resource.put("name", address.name());
        resource.put("provider", first.provider().toString());
        resource.set("instances", JsonTrees.array());
        return resource;
    }

    private static ObjectNode instance(ObjectAddress address, StateObject object) {
        ObjectNode instance = JsonTrees.object();
        switch (address.resource().key()) {
            case InstanceKey.None _ -> {}
            case InstanceKey.Index(int index) -> instance.put("index_key", index);
            case InstanceKey.Name(String name) -> instance.put("index_key", name);
        }
        if (address.isDeposed()) {
            instance.put("deposed", address.deposed());
        }
        object.json().forEachEntry(instance::set);
        return instance;
    }

    /// Omits the outputs and objects, because they may be sensitive.
    @Override
    public String toString() {
        return "state " + lineage + " with serial " + serial;
    }
}
