package io.althing.feature.kubernetes.simulation;

import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.time.Duration;
import java.util.List;

/// Creates and deletes an object with a new name, and leaves an Event to expire.
final class KubernetesVisitor implements Visitor {
    private boolean hasNamespace;

    @Override
    public void visit(Visit visit) {

        var namespace = new StoredKey("", "namespaces", "", "shop");
        if (!hasNamespace) {
            hasNamespace = true;
            put(visit, namespace, 0);
        }
        var key = new StoredKey("", "configmaps", "shop", visit.name("build"));
        put(visit, key, 0);
        put(
                visit,
                new StoredKey("", "events", "shop", visit.name("built")),
                Duration.ofHours(1).toMillis());
        visit.write(
                ObjectState.MACHINE,
                new ObjectOperation.Remove(
                        key,
                        new ObjectOperation.Condition(
                                visit.read(ObjectState.NUMBER, keys -> revisionOf(key, keys)), 0, 0),
                        "ann"));
    }

    private static long revisionOf(StoredKey key, KeyspaceView keys) {
        var row = ObjectTables.OBJECTS.row(keys, key);
        return row == null ? 0 : row.modRevision();
    }

    private static void put(Visit visit, StoredKey key, long lifeMillis) {
        String json = "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\"}}"
                .formatted(key.name(), key.namespace(), key.name());
        var content = new ObjectContent(
                "v1",
                Bytes.utf8(json),
                null,
                false,
                List.of(),
                new ObjectLinks(key.name(), false, List.of(), List.of()));
        visit.write(
                ObjectState.MACHINE,
                new ObjectOperation.Put(key, new ObjectOperation.Condition(0, 0, 0), "ann", content, lifeMillis, null));
    }
}
