package io.althing.feature.zookeeper.state;

import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to [ZooKeeperModule]. Each is one command of the log and has one [ZooKeeperResponse].
public sealed interface ZooKeeperRequest {
    /// The command that carries this request.
    default Command.ModuleRequest command() {
        return RequestCodec.command(this);
    }

    /// Creates a session. It is a lease with the same id, to be renewed like any other.
    ///
    /// @param password 16 random bytes; a client needs them to attach to the session again
    /// @param client address, for operators
    record CreateSession(Duration timeout, Bytes password, String client) implements ZooKeeperRequest {}

    /// Moves a session to another connection. Requests through the one before are refused from then
    /// on.
    record AttachSession(long session, Bytes password, String client) implements ZooKeeperRequest {}

    /// Ends a session and deletes its ephemeral nodes.
    record CloseSession(SessionAttachment session) implements ZooKeeperRequest {}

    /// Executes one operation, or several as a transaction: all or none of them.
    ///
    /// @param session may be [SessionAttachment#NONE], but not to create ephemeral nodes
    /// @param identities of the client, judged by the ACLs
    /// @param timeMillis since 1970, by the clock of the member that received the request
    /// @param isTransaction whether the response has a result for each operation
    record Write(
            SessionAttachment session,
            List<Identity> identities,
            long timeMillis,
            boolean isTransaction,
            List<TreeOperation> operations)
            implements ZooKeeperRequest {
        public Write {
            identities = List.copyOf(identities);
            operations = List.copyOf(operations);
        }
    }

    /// Begins the import of a tree: deletes up to 10,000 nodes, but not those of `/zookeeper`. To be
    /// repeated until the response has no results, which are the deleted nodes.
    ///
    /// @param lastZxid of that tree; all later changes have a greater one
    record BeginImport(long lastZxid) implements ZooKeeperRequest {}

    /// Creates or replaces nodes as they were in another tree. Fails if a parent does not exist yet.
    record ImportNodes(List<ImportedNode> nodes) implements ZooKeeperRequest {
        public ImportNodes {
            nodes = List.copyOf(nodes);
        }
    }

    /// Deletes nodes that the other tree does not have any more, children before their parents. Ignores
    /// missing ones. The Stat of a parent stays as it was imported.
    record DeleteImported(List<String> paths) implements ZooKeeperRequest {
        public DeleteImported {
            paths = List.copyOf(paths);
        }
    }

    /// A node that is not ephemeral, with all that ZooKeeper stores of it.
    ///
    /// @param ttlMillis of [NodeKind#TTL], else 0
    /// @param createdChildren how many children were ever created, which ZooKeeper stores as cversion
    record ImportedNode(
            String path,
            @Nullable Bytes data,
            List<AclEntry> acl,
            NodeKind kind,
            long ttlMillis,
            long czxid,
            long mzxid,
            long ctimeMillis,
            long mtimeMillis,
            int version,
            int aversion,
            int createdChildren,
            long pzxid) {
        public ImportedNode {
            acl = List.copyOf(acl);
            if (kind == NodeKind.EPHEMERAL) {
                throw new IllegalArgumentException("ephemeral node " + path + " cannot be imported: leave it out");
            }
        }
    }

    /// Deletes container and TTL nodes that are due, if that still holds when it is applied.
    record DeleteDue(long timeMillis, List<String> paths) implements ZooKeeperRequest {
        public DeleteDue {
            paths = List.copyOf(paths);
        }
    }
}
