package io.althing.protocol.consul.session;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.Versioned;
import java.time.Duration;

/// Converts sessions into Consul's JSON.
final class SessionJson {
    private SessionJson() {}

    static JsonObject of(Versioned<ConsulSession> versioned) {
        var session = versioned.value();
        var json = new JsonObject();
        json.addProperty("ID", session.id().toString());
        json.addProperty("Name", session.name());
        json.addProperty("Node", session.node());
        json.addProperty("LockDelay", session.lockDelay().toNanos());
        json.addProperty("Behavior", session.deletesKeys() ? "delete" : "release");
        json.addProperty("TTL", text(session.ttl()));
        var nodeChecks = new JsonArray();
        session.checks().forEach(nodeChecks::add);
        json.add("NodeChecks", nodeChecks);
        var serviceChecks = new JsonArray();
        for (String check : session.serviceChecks()) {
            var serviceCheck = new JsonObject();
            serviceCheck.addProperty("ID", check);
            serviceCheck.addProperty("Namespace", "");
            serviceChecks.add(serviceCheck);
        }
        json.add("ServiceChecks", serviceChecks.isEmpty() ? JsonNull.INSTANCE : serviceChecks);
        json.addProperty("CreateIndex", versioned.createRevision());
        json.addProperty("ModifyIndex", versioned.changeRevision());
        return json;
    }

    /// Formats a TTL as clients write it, such as `15s`. Returns an empty string if there is no
    /// TTL.
    private static String text(Duration ttl) {
        if (ttl.isZero()) {
            return "";
        }
        return ttl.toMillisPart() == 0 ? ttl.toSeconds() + "s" : ttl.toMillis() + "ms";
    }
}
