package io.althing.feature.zookeeper.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a [ZooKeeperRequest].
public sealed interface ZooKeeperResponse extends ModuleResponse {
    /// The session exists, and is now attached to the connection that sent the request.
    record Attached(SessionAttachment session, long timeoutMillis) implements ZooKeeperResponse {}

    /// All operations took effect.
    ///
    /// @param zxid the zxid of this change, or of the latest change if the tree did not change
    /// @param results one result for each operation
    record Done(long zxid, List<OperationResult> results) implements ZooKeeperResponse {
        public Done {
            results = List.copyOf(results);
        }
    }

    /// The request failed, and nothing took effect.
    ///
    /// @param operation the position of the operation that failed, counted from 0
    record Failed(ZooKeeperError error, int operation) implements ZooKeeperResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// The result of one successful operation.
    ///
    /// @param path the path of the node, including the number that was appended for a sequential
    ///     node
    /// @param stat the node's metadata after the operation; null for a deletion or a version check
    record OperationResult(String path, @Nullable NodeStat stat) {}
}
