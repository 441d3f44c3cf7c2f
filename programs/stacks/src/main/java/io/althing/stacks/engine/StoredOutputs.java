package io.althing.stacks.engine;

import com.google.gson.JsonObject;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import java.util.Map;

/// The outputs of the root module, as a state has them.
public final class StoredOutputs {
    private StoredOutputs() {}

    /// Returns the value, marked if it is sensitive.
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
