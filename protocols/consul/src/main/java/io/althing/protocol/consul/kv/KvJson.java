package io.althing.protocol.consul.kv;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.althing.feature.consul.state.KvEntry;
import java.util.Base64;

/// Converts key-value entries into Consul's JSON.
final class KvJson {
    private KvJson() {}

    static JsonObject of(KvEntry entry) {
        var json = new JsonObject();
        json.addProperty("LockIndex", entry.lockIndex());
        json.addProperty("Key", entry.key());
        json.addProperty("Flags", ConsulCommands.unsigned(entry.flags()));
        json.add(
                "Value",
                entry.value().isEmpty()
                        ? JsonNull.INSTANCE
                        : new JsonPrimitive(
                                Base64.getEncoder().encodeToString(entry.value().array())));
        var session = entry.session();
        if (session != null) {
            json.addProperty("Session", session.toString());
        }
        json.addProperty("CreateIndex", entry.createRevision());
        json.addProperty("ModifyIndex", entry.changeRevision());
        return json;
    }
}
