package io.althing.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.KvEntry;
import io.althing.format.json.JsonTrees;
import java.util.Base64;

/// Converts key-value entries into Consul's JSON.
final class KvJson {
    private KvJson() {}

    static ObjectNode of(KvEntry entry) {
        var json = JsonTrees.object().put("LockIndex", entry.lockIndex()).put("Key", entry.key());
        json.set("Flags", JsonTrees.of(ConsulCommands.unsigned(entry.flags())));
        byte[] value = entry.value().array();
        json.put("Value", value.length == 0 ? null : Base64.getEncoder().encodeToString(value));
        var session = entry.session();
        if (session != null) {
            json.put("Session", session.toString());
        }
        json.put("CreateIndex", entry.createRevision());
        json.put("ModifyIndex", entry.changeRevision());
        return json;
    }
}
