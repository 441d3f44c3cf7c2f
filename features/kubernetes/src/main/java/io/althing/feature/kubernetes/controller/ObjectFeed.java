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
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.state.Row;
import io.althing.store.watch.KeyEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Fills the cache from this member's state, and keeps it up to date.
final class ObjectFeed implements ChangeFeed.Listener {
    interface Listener {
        void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current);
    }

    private static final List<String> KEPT_AT_ROOT = List.of("apiVersion", "kind");
    private static final List<String> KEPT_METADATA =
            List.of("name", "namespace", "uid", "ownerReferences", "finalizers", "deletionTimestamp");

    private static final ObjectReader VALUES =
            ObjectJson.MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final ControllerContext platform;
    private final ObjectCache cache;
    private final CachedWrites writes;
    private final Listener listener;

    ObjectFeed(ControllerContext platform, ObjectCache cache, CachedWrites writes, Listener listener) {
        this.platform = platform;
        this.cache = cache;
        this.writes = writes;
        this.listener = listener;
    }

    void start() {
        platform.follow(ObjectState.MACHINE, ObjectTables.OBJECTS.all().range(), restart() + 1, this);
    }

    @Override
    public void changed(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            updateCache(
                    keyOf(ObjectTables.OBJECTS.keyOf(event.pair().key())),
                    event.isDelete() ? null : ObjectTables.OBJECTS.rowOf(event.pair()));
        }
        if (!events.isEmpty()) {
            writes.reached(events.getLast().pair().modRevision());
        }
    }

    /// Reloads all objects into the cache, and returns their revision. It does so in a single task,
    /// so that no reconciler sees a half-loaded cache.
    @Override
    public long restart() {
        long revision = platform.read(ObjectState.MACHINE, keys -> {
            Set<ObjectKey> gone = new TreeSet<>(cache.allKeys());
            ObjectTables.OBJECTS.all().scan(keys).forEach(row -> {
                gone.remove(keyOf(row.key()));
                updateCache(keyOf(row.key()), row);
            });
            gone.forEach(key -> updateCache(key, null));
            return keys.revision();
        });
        writes.reached(revision);
        return revision;
    }

    private static ObjectKey keyOf(StoredKey key) {
        return new ObjectKey(
                key.group().intern(), key.plural().intern(), key.namespace().intern(), key.name());
    }

    private void updateCache(ObjectKey key, @Nullable Row<StoredKey, StoredObject> row) {
        ObjectNode current = row == null ? null : parse(row, cache.keepsWhole(key));
        ObjectNode old = cache.put(key, current);
        if (old == null && current == null
                || old != null && current != null && Metadata.revision(old) == Metadata.revision(current)) {
            return;
        }
        if (old != null && current != null && !Metadata.uid(old).equals(Metadata.uid(current))) {
            listener.changed(key, old, null);
            listener.changed(key, null, current);
        } else {
            listener.changed(key, old, current);
        }
    }

    private static ObjectNode parse(Row<StoredKey, StoredObject> row, boolean isWhole) {
        ObjectNode object = keptFields(row.value().content().json().array(), isWhole);
        Metadata.of(object).put("resourceVersion", Long.toString(row.modRevision()));
        return object;
    }

    /// Parses only the fields that the cache keeps, and skips the others without building trees for
    /// them.
    static ObjectNode keptFields(byte[] json, boolean isWhole) {
        try (JsonParser parser = ObjectJson.MAPPER.createParser(json)) {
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
