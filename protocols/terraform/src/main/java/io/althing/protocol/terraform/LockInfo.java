package io.althing.protocol.terraform;

import com.fasterxml.jackson.core.JsonToken;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.platform.expansion.JsonText;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/// Terraform's description of a lock. It is the JSON body of `LOCK` and `UNLOCK` requests, and of
/// the responses that name the lock's holder.
record LockInfo(String id, String operation, String who) {
    /// Parses a request body. Missing fields become empty strings.
    ///
    /// @throws IllegalArgumentException if the body is neither empty nor a JSON object
    static LockInfo parse(String body) {
        Map<String, String> fields = new HashMap<>();
        if (!body.isBlank()) {
            try (var json = JsonDialect.LENIENT.tokens(JsonText.ofLimited(body))) {
                if (json.nextToken() != JsonToken.START_OBJECT) {
                    throw new IOException("an object is expected");
                }
                while (json.nextValue() != JsonToken.END_OBJECT) {
                    if (json.hasToken(JsonToken.VALUE_STRING)) {
                        fields.put(json.currentName(), json.getText());
                    }
                    json.skipChildren();
                }
            } catch (IOException e) {
                throw new IllegalArgumentException("the body must describe a lock in JSON, with its ID", e);
            }
        }
        return new LockInfo(
                fields.getOrDefault("ID", ""), fields.getOrDefault("Operation", ""), fields.getOrDefault("Who", ""));
    }

    /// Returns whether the request comes from `force-unlock`. For that command, Terraform sends no
    /// body and OpenTofu sends only the id. The holder of a lock repeats the full description that
    /// it sent with `LOCK`.
    boolean isForced() {
        return id.isEmpty() || (operation.isEmpty() && who.isEmpty());
    }

    String toJson(String stack, long sinceMillis, String remark) {
        var json = JsonTrees.object()
                .put("ID", id)
                .put("Operation", operation)
                .put("Info", remark)
                .put("Who", who)
                .put("Version", "")
                .put("Created", Instant.ofEpochMilli(sinceMillis).toString())
                .put("Path", stack);
        return JsonTrees.write(json) + "\n";
    }
}
