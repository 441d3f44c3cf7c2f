package io.althing.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.store.data.Bytes;
import org.jspecify.annotations.Nullable;

/// One operation of a transaction.
sealed interface TransactionStep {
    record OnKeys(KvOperation operation) implements TransactionStep {}

    /// An operation on a node, a service instance or a check.
    ///
    /// @param change the change to make, or null if the operation only reads
    /// @param subject describes the target in error messages, such as `node "a"`
    /// @param result looks up the value that the operation returns
    record OnRegistry(@Nullable RegistryOperation change, String subject, Result result) implements TransactionStep {}

    /// An operation with a verb that this version does not know. It makes the transaction fail.
    record Unknown(String error) implements TransactionStep {}

    /// Finds the result of an operation.
    interface Result {
        Result NONE = _ -> null;

        /// Returns the result in this state of the registry, or null if there is none.
        @Nullable
        Found in(RegistryPreview registry);
    }

    /// The result of an operation.
    ///
    /// @param name the key for which the caller needs read permission to see the result
    record Found(Bytes name, ObjectNode json) {}
}
