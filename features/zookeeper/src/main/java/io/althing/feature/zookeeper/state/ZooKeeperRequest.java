package io.althing.feature.zookeeper.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to [ZooKeeperModule]. Each is one command of the log and has one [ZooKeeperResponse].
public sealed interface ZooKeeperRequest {
    /// The command that carries this request.
    default Command.ModuleRequest command() {
        return ZooKeeperModule.MACHINE.command(this);
    }

    /// Creates a session. It is a lease with the same id, to be renewed like any other.
    ///
    /// @param password 16 random bytes; a client needs them to attach to the session again
    /// @param client address, for operators
    record CreateSession(Duration timeout, Bytes password, String client) implements ZooKeeperRequest, Validated {
        @Override
        public void validate() {
            if (timeout.toMillis() < 1 || timeout.toMillis() > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("the timeout of a session must be 1 to 2^31 - 1 ms, not " + timeout);
            }
        }
    }

    /// Moves a session to another connection. Requests through the one before are refused from then
    /// on.
    record AttachSession(long session, Bytes password, String client) implements ZooKeeperRequest {}

    /// Ends a session and deletes its ephemeral nodes.
    record CloseSession(SessionAttachment session) implements ZooKeeperRequest {}

    /// Executes one operation, or several as a transaction: all or none of them.
    ///
    /// @param session may be [SessionAttachment#NONE], but not to create ephemeral nodes
    /// @param identities of the client, judged by the ACLs
    /// @param isTransaction whether the response has a result for each operation
    record Write(
            SessionAttachment session, List<Identity> identities, boolean isTransaction, List<TreeOperation> operations)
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
    /// @param source where the tree comes from, for the audit log
    record BeginImport(long lastZxid, String source) implements ZooKeeperRequest, Validated {
        /// Later changes get greater zxids, which must not overflow.
        @Override
        public void validate() {
            if (lastZxid > 1L << 62) {
                throw new IllegalArgumentException(
                        "the last zxid of an imported tree is at most 2^62, not " + lastZxid);
            }
        }
    }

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
            long pzxid)
            implements Validated {
        public ImportedNode {
            acl = List.copyOf(acl);
        }

        @Override
        public void validate() {
            if (kind == NodeKind.EPHEMERAL) {
                throw new IllegalArgumentException("ephemeral node " + path + " cannot be imported: leave it out");
            }
        }
    }

    /// Deletes up to 1,000 container and TTL nodes that are due.
    record DeleteDue() implements ZooKeeperRequest {}
}
