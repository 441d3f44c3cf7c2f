package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectTags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds objects in a map, and finds them by the tags that the store would index.
public final class ExampleStore implements ObjectLookup {
    public long gatherBytesMax = Long.MAX_VALUE;

    private final Map<ObjectKey, ObjectNode> objects = new TreeMap<>();

    /// Stores an object, or removes it for null. Returns the object that it replaces.
    public @Nullable ObjectNode put(ObjectKey key, @Nullable ObjectNode object) {
        return object == null ? objects.remove(key) : objects.put(key, object);
    }

    public List<ObjectNode> list(ApiResource type) {
        return load(keys(type, null)).toList();
    }

    @Override
    public @Nullable ObjectNode get(ObjectKey key) {
        return objects.get(key);
    }

    @Override
    public Stream<ObjectKey> keys(ApiResource type, @Nullable String namespace) {
        return List.copyOf(objects.keySet()).stream()
                .filter(key -> type.isKindOf(key) && (namespace == null || namespace.equals(key.namespace())));
    }

    private List<String> tagsOf(ObjectKey key) {
        return get(key) instanceof ObjectNode object ? ObjectTags.of(key, object) : List.of();
    }

    @Override
    public Stream<ObjectKey> tagged(ApiResource type, @Nullable String namespace, String tag) {
        return keys(type, namespace).filter(key -> tagsOf(key).contains(tag));
    }

    @Override
    public Stream<ObjectKey> taggedWithPrefix(ApiResource type, String prefix) {
        return keys(type, null)
                .flatMap(key -> tagsOf(key).stream()
                        .filter(tag -> tag.startsWith(prefix))
                        .map(tag -> Map.entry(tag, key)))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue);
    }

    @Override
    public int countTagged(ApiResource type, String namespace, String tag) {
        return (int) tagged(type, namespace, tag).count();
    }

    @Override
    public long gatherBytesMax() {
        return gatherBytesMax;
    }
}
