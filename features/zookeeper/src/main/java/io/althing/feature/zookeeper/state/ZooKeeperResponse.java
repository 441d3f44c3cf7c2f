package io.althing.feature.zookeeper.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a [ZooKeeperRequest].
public sealed interface ZooKeeperResponse extends ModuleResponse {
    /// The session exists and is attached to the connection that asked.
    record Attached(SessionAttachment session, long timeoutMillis) implements ZooKeeperResponse {}

    /// All operations took effect.
    ///
    /// @param zxid of the change
    /// @param results one for each operation
    record Done(long zxid, List<OperationResult> results) implements ZooKeeperResponse {
        public Done {
            results = List.copyOf(results);
        }
    }

    /// Nothing took effect.
    ///
    /// @param operation the position of the operation that failed
    record Failed(ZooKeeperError error, int operation) implements ZooKeeperResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// @param path of the node, with the number that was appended
    /// @param stat null after a deletion and a check
    record OperationResult(String path, @Nullable NodeStat stat) {}
}
