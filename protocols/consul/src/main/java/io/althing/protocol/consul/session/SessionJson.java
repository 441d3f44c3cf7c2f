package io.althing.protocol.consul.session;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.Versioned;
import io.althing.format.json.JsonTrees;
import java.time.Duration;

/// Converts sessions into Consul's JSON.
final class SessionJson {
    private SessionJson() {}

    static ObjectNode of(Versioned<ConsulSession> versioned) {
        var session = versioned.value();
        var json = JsonTrees.object()
                .put("ID", session.id().toString())
                .put("Name", session.name())
                .put("Node", session.node())
                .put("LockDelay", session.lockDelay().toNanos())
                .put("Behavior", session.deletesKeys() ? "delete" : "release")
                .put("TTL", text(session.ttl()));
        json.set("NodeChecks", JsonTrees.array(session.checks()));
        var serviceChecks = JsonTrees.array();
        for (String check : session.serviceChecks()) {
            serviceChecks.addObject().put("ID", check).put("Namespace", "");
        }
        json.set("ServiceChecks", serviceChecks.isEmpty() ? NullNode.instance : serviceChecks);
        json.put("CreateIndex", versioned.createRevision());
        json.put("ModifyIndex", versioned.changeRevision());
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
