package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The controllers' cache of the kinds that they read all the time, such as pods and nodes. It
/// holds the objects at one revision, in their stored versions and without `managedFields`. Callers
/// must not modify the objects.
///
/// A quota limits the memory of these kinds. All other kinds are read through [StoredObjects].
public final class ObjectCache {
    private final Set<ObjectKey> wholeKinds = new HashSet<>();

    private final NavigableMap<ObjectKey, ObjectNode> objects = new TreeMap<>();
    private final Map<String, SortedSet<ObjectKey>> byOwner = new HashMap<>();
    private final Map<String, SortedSet<ObjectKey>> byNode = new HashMap<>();
    private final Map<ObjectKey, SortedSet<ObjectKey>> uncontrolled = new HashMap<>();
    private final Map<String, ObjectKey> byUid = new HashMap<>();

    /// @param whole the kinds to cache
    public ObjectCache(Collection<ApiResource> whole) {
        whole.forEach(type -> wholeKinds.add(type.key("", "")));
    }

    public @Nullable ObjectNode get(ObjectKey key) {
        return objects.get(key);
    }

    /// Returns the key of the object with a `uid`, or null if there is none.
    public @Nullable ObjectKey keyOf(String uid) {
        return byUid.get(uid);
    }

    /// Returns the objects of a kind in all namespaces.
    public List<ObjectNode> list(ApiResource type) {
        return objectsOf(keys(type).toList());
    }

    public List<ObjectNode> list(ApiResource type, String namespace) {
        return objectsOf(keysFrom(type.key(namespace, "")).toList());
    }

    /// Returns the keys of a kind in all namespaces. The stream is lazy, so consume it before the
    /// cache changes.
    public Stream<ObjectKey> keys(ApiResource type) {
        return tail(type.key("", "")).takeWhile(type::isKindOf);
    }

    /// Returns the keys of the objects with a reference to this owner.
    public List<ObjectKey> dependents(String ownerUid) {
        return List.copyOf(byOwner.getOrDefault(ownerUid, Collections.emptySortedSet()));
    }

    /// Returns the objects of a kind in the owner's namespace that name it as their controller.
    public List<ObjectNode> controlledBy(JsonNode owner, ApiResource type) {
        String uid = Metadata.uid(owner);
        List<ObjectNode> owned = objectsOf(dependents(uid).stream()
                .filter(key -> type.isKindOf(key) && key.namespace().equals(Metadata.namespace(owner)))
                .toList());
        owned.removeIf(each -> !Owners.controllerOf(each).path("uid").asText().equals(uid));
        return owned;
    }

    /// Returns the objects in a namespace that have no controlling owner.
    public List<ObjectNode> withoutController(ApiResource type, String namespace) {
        return objectsOf(uncontrolled.getOrDefault(type.key(namespace, ""), Collections.emptySortedSet()));
    }

    /// Returns the pods that are bound to a node. For the empty name, it returns the pods that are
    /// not bound yet.
    public List<ObjectNode> podsOn(String node) {
        return objectsOf(byNode.getOrDefault(node, Collections.emptySortedSet()));
    }

    private Stream<ObjectKey> keysFrom(ObjectKey first) {
        return tail(first)
                .takeWhile(key -> key.namespace().equals(first.namespace())
                        && key.plural().equals(first.plural())
                        && key.group().equals(first.group()));
    }

    /// Returns the keys from `first` on. It does not stream a `tailMap`, because that would count
    /// all its keys first.
    private Stream<ObjectKey> tail(ObjectKey first) {
        return Stream.iterate(objects.ceilingKey(first), Objects::nonNull, objects::higherKey);
    }

    private List<ObjectNode> objectsOf(Collection<ObjectKey> keys) {
        List<ObjectNode> found = new ArrayList<>(keys.size());
        keys.forEach(key -> found.add(Objects.requireNonNull(get(key))));
        return found;
    }

    public Set<ObjectKey> allKeys() {
        return Collections.unmodifiableSet(objects.keySet());
    }

    /// Returns the cached kinds, as keys without a namespace and a name.
    SortedSet<ObjectKey> kinds() {
        return new TreeSet<>(wholeKinds);
    }

    boolean keeps(ObjectKey key) {
        return wholeKinds.contains(new ObjectKey(key.group(), key.plural(), "", ""));
    }

    /// Stores an object without copying it, and returns the object that it replaces. Only the
    /// controller framework and tests call this.
    ///
    /// @param object the new object; null to remove the key
    public @Nullable ObjectNode put(ObjectKey key, @Nullable ObjectNode object) {
        ObjectNode old = get(key);
        if (old != null) {
            byUid.remove(Metadata.uid(old));
            index(key, old, false);
        }
        if (object == null) {
            objects.remove(key);
            return old;
        }
        objects.put(key, object);
        byUid.put(Metadata.uid(object), key);
        index(key, object, true);
        return old;
    }

    private void index(ObjectKey key, ObjectNode object, boolean isAdded) {
        Metadata.ownerReferences(object)
                .forEach(owner -> index(byOwner, owner.path("uid").asText(), key, isAdded));
        if (Owners.controllerOf(object).isMissingNode()) {
            index(uncontrolled, new ObjectKey(key.group(), key.plural(), key.namespace(), ""), key, isAdded);
        }
        if (PODS.isKindOf(key)) {
            index(byNode, object.path("spec").path("nodeName").asText(), key, isAdded);
        }
    }

    private static <V> void index(Map<V, SortedSet<ObjectKey>> index, V value, ObjectKey key, boolean isAdded) {
        if (isAdded) {
            index.computeIfAbsent(value, _ -> new TreeSet<>()).add(key);
        } else {
            index.computeIfPresent(value, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        }
    }
}
