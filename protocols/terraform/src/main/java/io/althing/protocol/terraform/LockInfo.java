package io.althing.protocol.terraform;

import com.google.gson.JsonObject;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/// How Terraform describes a lock, in the bodies of `LOCK` and `UNLOCK` and of their refusals.
record LockInfo(String id, String operation, String who) {
    /// @throws IllegalArgumentException if the body is neither empty nor a JSON object
    static LockInfo parse(String body) {
        Map<String, String> fields = new HashMap<>();
        if (!body.isBlank()) {
            try (var json = new JsonReader(new StringReader(body))) {
                json.beginObject();
                while (json.hasNext()) {
                    String key = json.nextName();
                    if (json.peek() == JsonToken.STRING) {
                        fields.put(key, json.nextString());
                    } else {
                        json.skipValue();
                    }
                }
                json.endObject();
            } catch (IOException | IllegalStateException e) {
                throw new IllegalArgumentException("the body must describe a lock in JSON, with its ID", e);
            }
        }
        return new LockInfo(
                fields.getOrDefault("ID", ""), fields.getOrDefault("Operation", ""), fields.getOrDefault("Who", ""));
    }

    /// Returns whether this is from `force-unlock`. Terraform sends no body then, and OpenTofu the id
    /// alone, whereas a holder sends what it has sent with `LOCK`.
    boolean isForced() {
        return id.isEmpty() || (operation.isEmpty() && who.isEmpty());
    }

    String toJson(String stack, long sinceMillis, String remark) {
        var json = new JsonObject();
        json.addProperty("ID", id);
        json.addProperty("Operation", operation);
        json.addProperty("Info", remark);
        json.addProperty("Who", who);
        json.addProperty("Version", "");
        json.addProperty("Created", Instant.ofEpochMilli(sinceMillis).toString());
        json.addProperty("Path", stack);
        return json + "\n";
    }
}
