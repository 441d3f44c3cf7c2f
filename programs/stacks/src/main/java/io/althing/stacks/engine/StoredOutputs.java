package io.althing.stacks.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import java.util.Map;

/// Converts the outputs of the root module between values and their JSON form in a state file.
public final class StoredOutputs {
    private StoredOutputs() {}

    /// Decodes a stored output. The value is marked as sensitive if the output is.
    public static Value decode(ObjectNode output) {
        return HclJson.decode(output.get("value"), HclJson.decodeType(output.get("type")))
                .sensitiveIf(output.has("sensitive") && JsonTrees.asBoolean(output.get("sensitive")));
    }

    /// Stores an output; a null value removes it.
    static void put(Map<String, ObjectNode> outputs, String name, Value value) {
        if (value.isNull()) {
            outputs.remove(name);
            return;
        }
        ObjectNode output = JsonTrees.object();
        output.set("value", HclJson.encode(value));
        output.set("type", HclJson.encodeType(value.type()));
        if (value.containsSensitive()) {
            output.put("sensitive", true);
        }
        outputs.put(name, output);
    }
}
