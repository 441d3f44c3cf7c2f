package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The sessions with which a follower locks keys in Consul. They have no TTL, and belong to a node
/// of their own that has no health checks. Thread-safe.
///
/// A lock that is held in Althing gets a locked copy in Consul, its *stand-in*. Each stand-in has a
/// *dedicated* session, because only the end of a session frees a key without writing its value. An
/// unlock writes the value again, and is conditional only in a transaction, into which a large value
/// does not fit. A value can grow while it is locked, so small ones get a dedicated session too.
///
/// One *shared* session locks and unlocks free keys, to raise their `LockIndex`. It also holds all
/// stand-ins that a follower of version 1.1 has written.
///
/// A dedicated session is left without its key if a write fails, or if a client of Consul deletes
/// the stand-in. Its name has the key, so that the next follower can find that out, and end it.
final class StandInSessions {
    private final ConsulHttp servers;
    private final String node;
    private final String dedicatedPrefix;

    /// The sessions at one moment.
    ///
    /// @param shared the id of the shared session; empty if there is none
    /// @param dedicated the keys of the dedicated sessions, by their ids
    record Existing(String shared, Map<String, String> dedicated) {
        static final Existing NONE = new Existing("", Map.of());

        boolean contains(String session) {
            return !session.isEmpty() && (session.equals(shared) || dedicated.containsKey(session));
        }
    }

    StandInSessions(ConsulHttp servers, String migration) {
        this.servers = servers;
        this.node = MigrationSource.OWN_NAME + "-" + migration;
        this.dedicatedPrefix = node + " holds ";
    }

    Existing list() throws IOException {
        List<ObjectNode> all = servers.list("session/node/" + node + "?consistent");
        return new Existing(
                all.stream()
                        .filter(each -> text(each, "Name").equals(node))
                        .map(each -> text(each, "ID"))
                        .sorted()
                        .findFirst()
                        .orElse(""),
                all.stream()
                        .filter(each -> text(each, "Name").startsWith(dedicatedPrefix))
                        .collect(Collectors.toUnmodifiableMap(
                                each -> text(each, "ID"),
                                each -> text(each, "Name").substring(dedicatedPrefix.length()))));
    }

    /// Lists the sessions, after it has created the node and the shared session if they are missing.
    Existing prepare() throws IOException {
        Existing existing = list();
        if (!existing.shared().isEmpty()) {
            return existing;
        }
        servers.send(
                "PUT", "catalog/register", JsonTrees.object().put("Node", node).put("Address", "127.0.0.1"));
        create(node);
        return list();
    }

    /// Creates the dedicated session for a key, and returns its id. [#prepare] must have been called before.
    String createDedicated(String key) throws IOException {
        return create(dedicatedPrefix + key);
    }

    /// Without a lock delay, a waiting client can take a lock as soon as it sees that the lock is free.
    private String create(String name) throws IOException {
        ObjectNode session =
                JsonTrees.object().put("Name", name).put("Node", node).put("LockDelay", "0s");
        session.putArray("Checks");
        session.putArray("NodeChecks");
        return text(servers.send("PUT", "session/create", session), "ID");
    }

    /// Ends dedicated sessions, and so frees the keys that they hold.
    void end(Collection<String> ids) throws IOException {
        Waits.each(ids, ConsulHttp.REQUESTS_MAX, id -> servers.send("PUT", "session/destroy/" + id, ""));
    }

    /// Removes the node, and with it all sessions.
    void endAll() throws IOException {
        servers.send("PUT", "catalog/deregister", JsonTrees.object().put("Node", node));
    }
}
