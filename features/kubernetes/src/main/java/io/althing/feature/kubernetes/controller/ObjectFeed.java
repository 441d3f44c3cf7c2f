package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.PastObjects;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reports the changes of all objects in this member's state, each with the version that it
/// replaced.
record ObjectFeed(ControllerContext platform, ObjectCache cache, CachedWrites writes, Listener listener)
        implements ChangeFeed.Listener {
    interface Listener {
        void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current);

        /// Reports that objects may have changed without a call of `changed`.
        void missedChanges();
    }

    private static final List<String> KEPT_AT_ROOT = List.of("apiVersion", "kind");
    private static final List<String> KEPT_METADATA =
            List.of("name", "namespace", "uid", "labels", "ownerReferences", "finalizers", "deletionTimestamp");

    private static final ObjectReader VALUES =
            ObjectJson.MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    void start() {
        platform.follow(ObjectState.MACHINE, ObjectTables.OBJECTS.all().range(), restart() + 1, this);
    }

    @Override
    public void changed(List<KeyEvent> events) {
        boolean hasMissed = false;
        for (KeyEvent event : events) {
            hasMissed |= !report(event);
        }
        if (hasMissed) {
            listener.missedChanges();
        }
        if (!events.isEmpty()) {
            writes.reached(events.getLast().pair().modRevision());
        }
    }

    /// Reports one change. Returns false if it cannot, because the earlier version is no longer
    /// known.
    private boolean report(KeyEvent event) {
        ObjectKey key =
                StoredObjects.keyOf(ObjectTables.OBJECTS.keyOf(event.pair().key()));
        var row = event.isDelete() ? null : ObjectTables.OBJECTS.rowOf(event.pair());
        ObjectNode old = null;
        if (row == null || row.version() > 1) {
            old = row == null ? null : cache.get(key, row.value().previousRevision());
            if (old == null && previous(event, row) instanceof ObjectVersion version) {
                old = reported(key, version);
            }
            if (row == null) {
                cache.remove(key);
            }
            if (old == null) {
                return false;
            }
        }
        ObjectNode current = row == null ? null : reported(key, versionOf(row));
        if (old != null && current != null && !Metadata.uid(old).equals(Metadata.uid(current))) {
            listener.changed(key, old, null);
            listener.changed(key, null, current);
        } else {
            listener.changed(key, old, current);
        }
        return true;
    }

    private ObjectNode reported(ObjectKey key, ObjectVersion version) {
        return cache.keeps(key) ? cache.parse(version) : parse(version, false);
    }

    /// Returns the version that an event has replaced or deleted, or null if it is no longer known.
    private @Nullable ObjectVersion previous(KeyEvent event, @Nullable Row<StoredKey, StoredObject> row) {
        StoredKey key = ObjectTables.OBJECTS.keyOf(event.pair().key());
        return platform.read(ObjectState.MACHINE, keys -> {
                    try {
                        var past =
                                new PastObjects(keys, platform.member().store().compactedRevision(ObjectState.NUMBER));
                        long revision = event.pair().modRevision();
                        return Optional.ofNullable(
                                row == null
                                        ? past.at(key, revision - 1)
                                        : past.version(key, row.value().previousRevision(), revision));
                    } catch (RefusalException _) {
                        return Optional.<ObjectVersion>empty();
                    }
                })
                .orElse(null);
    }

    /// Continues at the latest revision. The reconcilers then search the state for their work.
    @Override
    public long restart() {
        long revision = platform.read(ObjectState.MACHINE, KeyspaceView::revision);
        listener.missedChanges();
        writes.reached(revision);
        return revision;
    }

    static ObjectVersion versionOf(Row<StoredKey, StoredObject> row) {
        return new ObjectVersion(row.key(), row.modRevision(), row.value());
    }

    static ObjectNode parse(ObjectVersion version, boolean isWhole) {
        ObjectNode object = keptFields(version.content().json().array(), isWhole);
        Metadata.of(object).put("resourceVersion", Long.toString(version.revision()));
        return object;
    }

    /// Parses only the fields that reconcilers get, and skips the others without building trees for
    /// them.
    static ObjectNode keptFields(byte[] json, boolean isWhole) {
        try (JsonParser parser = ObjectJson.MAPPER.createParser(JsonText.ofLimited(json))) {
            parser.nextToken();
            return fields(parser, isWhole, true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Parses the kept fields of an object's root or of its metadata. The two levels have separate
    /// lists of fields, because a custom object can have a `name` of any size at its root.
    private static ObjectNode fields(JsonParser parser, boolean isWhole, boolean isRoot) throws IOException {
        ObjectNode object = ObjectJson.object();
        List<String> kept = isRoot ? KEPT_AT_ROOT : KEPT_METADATA;
        while (parser.nextFieldName() instanceof String name) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            if (isRoot && isObject && name.equals("metadata")) {
                object.set(name, fields(parser, isWhole, false));
            } else if (isWhole ? !name.equals("managedFields") : kept.contains(name)) {
                object.set(name, VALUES.readTree(parser));
            } else {
                parser.skipChildren();
            }
        }
        return object;
    }
}
