package io.althing.protocol.consul.kv;

import com.google.gson.JsonObject;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.store.data.Bytes;
import org.jspecify.annotations.Nullable;

/// One operation of a transaction.
sealed interface TransactionStep {
    record OnKeys(KvOperation operation) implements TransactionStep {}

    /// On a node, a service instance or a check.
    ///
    /// @param change null if it only reads
    /// @param subject for errors, such as `node "a"`
    /// @param result after the operation
    record OnRegistry(@Nullable RegistryOperation change, String subject, Result result) implements TransactionStep {}

    /// Finds the result of an operation.
    interface Result {
        Result NONE = _ -> null;

        /// Returns null if there is none.
        @Nullable
        Found in(RegistryView view);
    }

    /// @param name that the caller must be allowed to read
    record Found(Bytes name, JsonObject json) {}
}
