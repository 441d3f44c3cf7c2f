package io.althing.feature.zookeeper.state;

import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to [ZooKeeperModule]. Each is one command of the log and has one [ZooKeeperResponse].
public sealed interface ZooKeeperRequest {
    /// Returns the log command that carries this request.
    default Command.ModuleRequest command() {
        return ZooKeeperModule.MACHINE.command(this);
    }

    /// Creates a session and a lease with the same id. Renewing the lease keeps the session alive.
    ///
    /// @param password 16 random bytes, which the client needs to attach to the session again
    /// @param client the client's address, which is shown to operators
    record CreateSession(Duration timeout, Bytes password, String client) implements ZooKeeperRequest, Validated {
        @Override
        public void validate() {
            if (timeout.toMillis() < 1 || timeout.toMillis() > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("the timeout of a session must be 1 to 2^31 - 1 ms, not " + timeout);
            }
        }
    }

    /// Moves a session to a new connection. From then on, requests on the previous connection are
    /// rejected.
    record AttachSession(long session, Bytes password, String client) implements ZooKeeperRequest {}

    /// Ends a session and deletes its ephemeral nodes.
    record CloseSession(SessionAttachment session) implements ZooKeeperRequest {}

    /// Executes one operation, or several operations as a transaction. Either all of them take
    /// effect, or none.
    ///
    /// @param session the client's session; may be [SessionAttachment#NONE] unless an ephemeral
    ///     node is created
    /// @param identities the client's identities, which are checked against the ACLs
    /// @param isTransaction whether the client expects a result for each operation
    record Write(
            SessionAttachment session, List<Identity> identities, boolean isTransaction, List<TreeOperation> operations)
            implements ZooKeeperRequest {
        public Write {
            identities = List.copyOf(identities);
            operations = List.copyOf(operations);
        }
    }

    /// Deletes an ephemeral node for an operator who releases a lock by force. The member that
    /// proposes this request has checked the ACLs.
    ///
    /// @param czxid the zxid that created the node. A later node with the same path stays
    @Since(3)
    record ForceRelease(String path, long czxid) implements ZooKeeperRequest {}

    /// Prepares the import of a tree by deleting up to 10,000 existing nodes. `/zookeeper` and the
    /// nodes below it are kept. The results in the response are the deleted nodes. Repeat the
    /// request until the response has no results.
    ///
    /// @param lastZxid the highest zxid of the imported tree; all later changes get a greater zxid
    /// @param source where the tree comes from, for the audit log
    record BeginImport(long lastZxid, String source) implements ZooKeeperRequest, Validated {
        /// Rejects a `lastZxid` that is so large that the zxids of later changes could overflow.
        @Override
        public void validate() {
            if (lastZxid > 1L << 62) {
                throw new IllegalArgumentException(
                        "the last zxid of an imported tree is at most 2^62, not " + lastZxid);
            }
        }
    }

    /// Creates or replaces nodes with the data and metadata that they have in the source tree.
    /// Fails if a parent does not exist yet.
    record ImportNodes(List<ImportedNode> nodes) implements ZooKeeperRequest {
        public ImportNodes {
            nodes = List.copyOf(nodes);
        }
    }

    /// Deletes imported nodes that no longer exist in the source tree. Children must be listed
    /// before their parents. Nodes that do not exist are ignored. The parents keep their imported
    /// `pzxid`.
    record DeleteImported(List<String> paths) implements ZooKeeperRequest {
        public DeleteImported {
            paths = List.copyOf(paths);
        }
    }

    /// A node to import, with everything that ZooKeeper stores for it. Ephemeral nodes cannot be
    /// imported.
    ///
    /// @param ttlMillis the time to live of a TTL node; 0 for all other kinds of node
    /// @param createdChildren how many children were ever created; ZooKeeper stores this number as
    ///     `Stat.cversion`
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

    /// Deletes up to 1,000 empty containers and expired TTL nodes.
    record DeleteDue() implements ZooKeeperRequest {}

    /// Copies nodes for a live migration. The results in the response are the nodes that must be
    /// copied again later: those whose parent is missing, and those that still have children.
    ///
    /// @param lastZxid this change and all later ones get greater zxids
    /// @param lease the lease of the migration's stand-ins
    /// @param deleted the nodes to delete first, children before their parents
    /// @param released the nodes to delete if they are stand-ins
    /// @param nodes the nodes to write, parents before their children
    /// @param standIns the nodes to write last, as ephemeral nodes of the lease
    /// @param held the ephemeral nodes whose data is replaced, and which keep their session
    record CopyNodes(
            long lastZxid,
            long lease,
            List<String> deleted,
            List<String> released,
            List<ImportedNode> nodes,
            List<ImportedNode> standIns,
            List<ImportedNode> held)
            implements ZooKeeperRequest, Validated {
        @Override
        public void validate() {
            new BeginImport(lastZxid, "").validate();
        }
    }
}
