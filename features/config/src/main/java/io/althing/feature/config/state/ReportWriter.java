package io.althing.feature.config.state;

import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Stores what clients report. A client that may read a namespace can report under any number of
/// names, so new reports replace the oldest ones.
final class ReportWriter {
    static final int CLIENTS_MAX = 10_000;

    /// So that the clients at one address cannot replace the reports of all others.
    static final int CLIENTS_AT_ADDRESS_MAX = 1_000;

    /// To look for the oldest takes long, so each search deletes one of a hundred.
    private static final int DELETED_SHARE = 100;

    private final Workspace keys;

    ReportWriter(Workspace keys) {
        this.keys = keys;
    }

    void put(ConfigOperation.Report operation) {
        var id = operation.namespace();
        var client = operation.report().client();
        var key = ConfigKeys.key(ConfigKeys.REPORT, id, client.id());
        putAddress(id, client, keys.get(key), operation.lease());
        keys.put(key, RecordCodec.encode(operation.report()), operation.lease());
    }

    private void putAddress(NamespaceId id, ConfigClient client, @Nullable KeyValue before, long lease) {
        var key = ConfigKeys.address(id, client);
        if (before != null) {
            ClientReport known = RecordCodec.report(before);
            var keyBefore = ConfigKeys.address(id, known.client());
            if (!keyBefore.equals(key)) {
                keys.delete(keyBefore);
            }
        }
        if (keys.get(key) == null) {
            deleteOldest(id, ConfigKeys.atAddress(id, client.ip()), CLIENTS_AT_ADDRESS_MAX);
            deleteOldest(id, ConfigKeys.range(ConfigKeys.ADDRESS, id), CLIENTS_MAX);
        }
        keys.put(key, Bytes.EMPTY, lease);
    }

    private void deleteOldest(NamespaceId id, KeyRange addresses, int max) {
        if (keys.count(addresses) < max) {
            return;
        }
        keys.rangeWithoutValues(addresses, Integer.MAX_VALUE).stream()
                .sorted(Comparator.comparingLong(KeyValue::modRevision))
                .limit(max / DELETED_SHARE)
                .forEach(oldest -> {
                    keys.delete(oldest.key());
                    keys.delete(ConfigKeys.key(ConfigKeys.REPORT, id, ConfigKeys.lastName(oldest.key())));
                });
    }
}
