package io.althing.feature.kubernetes.controller;

import static io.althing.feature.kubernetes.state.ObjectTables.CATEGORIES;
import static io.althing.feature.kubernetes.state.ObjectTables.DEPENDENTS;
import static io.althing.feature.kubernetes.state.ObjectTables.LOST_OWNERS;
import static io.althing.feature.kubernetes.state.ObjectTables.OBJECTS;
import static io.althing.feature.kubernetes.state.ObjectTables.TAGS;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectScope;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectTables.Categorized;
import io.althing.feature.kubernetes.state.ObjectTables.Category;
import io.althing.feature.kubernetes.state.ObjectTables.Dependent;
import io.althing.feature.kubernetes.state.ObjectTables.Identity;
import io.althing.feature.kubernetes.state.ObjectTables.Tagged;
import io.althing.feature.kubernetes.state.PagedReads;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads objects of any kind from this member's latest state, through its indexes. That state
/// contains at least the changes that the reconcilers have been notified of, and may contain later
/// ones.
///
/// The streams are lazy. They read one page at a time, each from the latest state, so a stream may
/// be kept while the state changes.
public final class StoredObjects implements ObjectLookup {
    private static final int PAGE_KEYS = 128;

    private final ControllerContext platform;
    private final ObjectCache cache;

    StoredObjects(ControllerContext platform, ObjectCache cache) {
        this.platform = platform;
        this.cache = cache;
    }

    private <T> T read(Function<KeyspaceView, T> read) {
        return platform.read(ObjectState.MACHINE, read);
    }

    public static ObjectKey keyOf(StoredKey key) {
        return new ObjectKey(key.group(), key.plural(), key.namespace(), key.name());
    }

    private static ObjectKey keyOf(Dependent key) {
        return new ObjectKey(key.group(), key.plural(), key.namespace(), key.name());
    }

    private static ObjectKey keyOf(Categorized key) {
        return new ObjectKey(key.category().group(), key.category().plural(), key.namespace(), key.name());
    }

    private static ObjectKey keyOf(Tagged key) {
        return new ObjectKey(key.group(), key.plural(), key.namespace(), key.name());
    }

    @Override
    public @Nullable ObjectNode get(ObjectKey key) {
        return readObject(
                key,
                row -> cache.get(key, row.modRevision()) instanceof ObjectNode known
                        ? known
                        : cache.parse(ObjectFeed.versionOf(row)));
    }

    /// Returns the fields of an object that [ObjectReconciler#changed] gets for every kind, or null
    /// if the object does not exist.
    public @Nullable ObjectNode metadata(ObjectKey key) {
        return readObject(key, row -> ObjectFeed.parse(ObjectFeed.versionOf(row), false));
    }

    /// Returns the revision of an object's last change, or 0 if the object does not exist.
    long revision(ObjectKey key) {
        var slice = OBJECTS.where(key.group(), key.plural(), key.namespace(), key.name());
        return read(keys -> Optional.ofNullable(slice.first(keys)).map(Row::modRevision))
                .orElse(0L);
    }

    /// Finds the row of an object. Its value is read from the disk only if `parse` needs it.
    private @Nullable ObjectNode readObject(ObjectKey key, Function<Row<StoredKey, StoredObject>, ObjectNode> parse) {
        var slice = OBJECTS.where(key.group(), key.plural(), key.namespace(), key.name());
        return read(keys -> Optional.ofNullable(slice.first(keys)).map(parse)).orElse(null);
    }

    @Override
    public Stream<ObjectKey> keys(ApiResource type, @Nullable String namespace) {
        return keysOf(new ObjectScope(type.group(), type.plural(), namespace, null).in(OBJECTS, null))
                .map(StoredObjects::keyOf);
    }

    @Override
    public Stream<ObjectKey> tagged(ApiResource type, @Nullable String namespace, String tag) {
        var slice = namespace == null
                ? TAGS.where(type.group(), type.plural(), tag)
                : TAGS.where(type.group(), type.plural(), tag, namespace);
        return keysOf(slice).map(StoredObjects::keyOf);
    }

    @Override
    public Stream<ObjectKey> taggedWithPrefix(ApiResource type, String prefix) {
        return keysOf(TAGS.startingWith(type.group(), type.plural(), prefix)).map(StoredObjects::keyOf);
    }

    @Override
    public int countTagged(ApiResource type, String namespace, String tag) {
        return read(TAGS.where(type.group(), type.plural(), tag, namespace)::count);
    }

    @Override
    public long gatherBytesMax() {
        return platform.provided(ControllerSettings.class).gatherBytesMax();
    }

    /// Returns the key of the object with a `uid`, or null if there is none.
    public @Nullable ObjectKey keyOfUid(String uid) {
        return !uid.isEmpty() && identityOf(uid) instanceof Identity found ? keyOf(found.key()) : null;
    }

    /// Returns the object with a `uid`, or null if there is none.
    public @Nullable Identity identityOf(String uid) {
        return read(keys -> Optional.ofNullable(ObjectTables.identityOf(keys, uid)))
                .orElse(null);
    }

    public boolean isTerminating(String namespace) {
        var key = new Categorized(new Category(true, "", "namespaces", "v1"), "", namespace);
        return read(keys -> CATEGORIES.contains(keys, key));
    }

    /// Returns the objects that refer to an owner.
    ///
    /// @param namespace the owner's namespace; empty for a cluster-scoped owner
    public Stream<ObjectKey> dependents(String ownerUid, String namespace) {
        return Stream.concat(blockers(ownerUid, namespace), dependents(ownerUid, false, namespace));
    }

    /// Returns those [#dependents] for which a foreground deletion of the owner waits.
    public Stream<ObjectKey> blockers(String ownerUid, String namespace) {
        return dependents(ownerUid, true, namespace);
    }

    private Stream<ObjectKey> dependents(String ownerUid, boolean blocksOwner, String namespace) {
        var slice = namespace.isEmpty()
                ? DEPENDENTS.where(ownerUid, blocksOwner)
                : DEPENDENTS.where(ownerUid, blocksOwner, namespace);
        return keysOf(slice).map(StoredObjects::keyOf);
    }

    /// Returns the objects that refer to an owner which is absent or being deleted.
    public Stream<ObjectKey> dependentsOfLostOwners() {
        return this.<Dependent>paged(StoredObjects::lostDependentsAfter).map(StoredObjects::keyOf);
    }

    private static List<Dependent> lostDependentsAfter(KeyspaceView keys, @Nullable Dependent last) {
        if (last != null) {
            List<Dependent> rest = DEPENDENTS.where(last.ownerUid()).after(last).keys(keys, PAGE_KEYS);
            if (!rest.isEmpty()) {
                return rest;
            }
        }
        var owner = (last == null ? LOST_OWNERS.all() : LOST_OWNERS.all().after(last.ownerUid())).first(keys);
        return owner == null ? List.of() : DEPENDENTS.where(owner.key()).keys(keys, PAGE_KEYS);
    }

    /// Returns the objects of all kinds that are being deleted.
    public Stream<ObjectKey> deleting() {
        return keysOf(CATEGORIES.where(true)).map(StoredObjects::keyOf);
    }

    /// Returns the Namespaces that are being deleted, or those that are not.
    public Stream<ObjectKey> namespaces(boolean areDeleting) {
        return keysOf(CATEGORIES.where(areDeleting, "", "namespaces")).map(StoredObjects::keyOf);
    }

    /// Counts the objects of the selected categories. Categories without objects are left out.
    ///
    /// @param namespace the namespace to count in; null for all objects
    public Map<Category, Integer> counts(Predicate<Category> selected, @Nullable String namespace) {
        return read(keys -> {
            Map<Category, Integer> counts = new LinkedHashMap<>();
            for (Category each : categories(keys, selected)) {
                int count = slice(each, namespace).count(keys);
                if (count > 0) {
                    counts.put(each, count);
                }
            }
            return counts;
        });
    }

    /// Returns the first `limit` objects of the selected categories, in the order of their keys.
    ///
    /// @param namespace the namespace to search; null for all objects
    /// @param after if not null, only keys after this one are returned
    public List<ObjectKey> find(
            Predicate<Category> selected, @Nullable String namespace, @Nullable ObjectKey after, int limit) {
        return read(keys -> {
            var found = new TreeSet<ObjectKey>();
            for (Category each : categories(keys, selected)) {
                var slice = slice(each, namespace);
                if (after != null
                        && each.group().equals(after.group())
                        && each.plural().equals(after.plural())) {
                    slice = slice.after(new Categorized(each, after.namespace(), after.name()));
                } else if (after != null && new ObjectKey(each.group(), each.plural(), "", "").compareTo(after) < 0) {
                    continue;
                }
                slice.keys(keys, limit).forEach(key -> found.add(keyOf(key)));
                while (found.size() > limit) {
                    found.removeLast();
                }
            }
            return List.copyOf(found);
        });
    }

    private static Slice<Categorized, Empty> slice(Category category, @Nullable String namespace) {
        return namespace == null ? CATEGORIES.where(category) : CATEGORIES.where(category, namespace);
    }

    private static List<Category> categories(KeyspaceView keys, Predicate<Category> selected) {
        List<Category> found = new ArrayList<>();
        for (var row = CATEGORIES.all().first(keys); row != null; ) {
            Category category = row.key().category();
            if (selected.test(category)) {
                found.add(category);
            }
            row = CATEGORIES.all().after(category).first(keys);
        }
        return found;
    }

    private <K> Stream<K> keysOf(Slice<K, ?> slice) {
        return this.<K>paged((keys, last) -> (last == null ? slice : slice.after(last)).keys(keys, PAGE_KEYS));
    }

    private interface Pages<K> {
        /// Returns the page after a key, or the first page for null. The page after the last key is
        /// empty.
        List<K> after(KeyspaceView keys, @Nullable K last);
    }

    private <K> Stream<K> paged(Pages<K> pages) {
        return PagedReads.<K>stream(last -> read(keys -> pages.after(keys, last)));
    }
}
