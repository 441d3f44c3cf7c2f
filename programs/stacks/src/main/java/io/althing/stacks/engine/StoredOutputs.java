package io.althing.stacks.engine;

import com.google.gson.JsonObject;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import java.util.Map;

/// Converts the outputs of the root module between values and their JSON form in a state file.
public final class StoredOutputs {
    private StoredOutputs() {}

    /// Decodes a stored output. The value is marked as sensitive if the output is.
    public static Value decode(JsonObject output) {
        return HclJson.decode(output.get("value"), HclJson.decodeType(output.get("type")))
                .sensitiveIf(output.has("sensitive") && output.get("sensitive").getAsBoolean());
    }

    /// Stores an output; a null value removes it.
    static void put(Map<String, JsonObject> outputs, String name, Value value) {
        if (value.isNull()) {
            outputs.remove(name);
            return;
        }
        JsonObject output = new JsonObject();
        output.add("value", HclJson.encode(value));
        output.add("type", HclJson.encodeType(value.type()));
        if (value.containsSensitive()) {
            output.addProperty("sensitive", true);
        }
        outputs.put(name, output);
    }
}
