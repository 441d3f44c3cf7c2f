package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Follows a change of the master key: encrypts the data keys of a namespace with the new one, and
/// adds a data key for its next secrets. The old ones stay, so that the history is readable.
record KeyRotation(Secrets secrets) {
    /// What to write for a namespace; nothing if all is done. May block.
    ///
    /// @param keys all data keys of the namespace
    List<ConfigOperation> next(NamespaceId namespace, List<DataKey> keys) throws IOException {
        String masterKey = secrets.masterKeys().current();
        var operations = new ArrayList<ConfigOperation>();
        for (DataKey key : keys) {
            if (!key.masterKey().equals(masterKey)) {
                operations.add(new ConfigOperation.PutDataKey(namespace, secrets.rewrap(key), ConfigOperation.ANY));
            }
        }
        if (!operations.isEmpty()) {
            long number = keys.getLast().number() + 1;
            // Refuses all of them if another member was faster.
            operations.add(new ConfigOperation.PutDataKey(namespace, secrets.newKey(number), 0));
        }
        return operations;
    }
}
