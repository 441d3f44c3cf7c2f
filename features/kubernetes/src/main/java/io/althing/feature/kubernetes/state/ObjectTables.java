package io.althing.feature.kubernetes.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of the state machine `kubernetes`.
public final class ObjectTables {
    public record Expiry(long dueMillis, StoredKey key) implements Timer {}

    record DeletionOrder(long revision, StoredKey key) {}

    /// Finds an object by its `uid`.
    public record Identity(String uid, boolean isDeleting, StoredKey key) {

        /// Returns whether this object can be the owner of an object in a namespace. An owner in
        /// another namespace does not count, so that one tenant cannot block the deletions of
        /// another.
        public boolean canOwnIn(String namespace) {
            return key.namespace().isEmpty() || key.namespace().equals(namespace);
        }
    }

    /// Finds the objects that refer to an owner.
    public record Dependent(
            String ownerUid, boolean blocksOwner, String namespace, String group, String plural, String name) {}

    /// The objects of one kind that are stored in the same API version, and that are either all
    /// being deleted or all not being deleted.
    public record Category(boolean isDeleting, String group, String plural, String apiVersion) {}

    /// Finds and counts the objects that a controller still has to delete or to migrate.
    public record Categorized(Category category, String namespace, String name) {}

    /// Finds the objects of a kind that have a tag, such as the pods on one node.
    public record Tagged(String group, String plural, String tag, String namespace, String name) {}

    public static final Table<Tagged, Empty> TAGS = Table.ofKeys(11, "tags", Tagged.class);
    public static final Table<Identity, Empty> IDENTITIES = Table.ofKeys(7, "identities", Identity.class);
    public static final Table<Dependent, Empty> DEPENDENTS = Table.ofKeys(8, "dependents", Dependent.class);
    public static final Table<Categorized, Empty> CATEGORIES = Table.ofKeys(9, "categories", Categorized.class);

    /// The `uid`s of the owners that still have dependents, but are absent or being deleted. A new
    /// leader's garbage collector finds its work here, without reading all objects.
    public static final Table<String, Empty> LOST_OWNERS = Table.ofKeys(10, "lost_owners", String.class)
            .retention(Retention.automatic("The garbage collector has dealt with the owner's last dependent."));

    public static final Table<Expiry, Empty> EXPIRIES = Table.ofKeys(2, "expiries", Expiry.class);
    public static final Table<String, Empty> CLAIMS = Table.ofKeys(3, "claims", String.class);

    public static final Table<StoredKey, StoredObject> OBJECTS = Table.of(
                    1, "objects", StoredKey.class, StoredObject.class)
            .indexedBy(
                    EXPIRIES,
                    (key, object) ->
                            object.expiryMillis() == 0 ? List.of() : List.of(new Expiry(object.expiryMillis(), key)))
            // An object that names a value twice still holds it once.
            .indexedBy(
                    CLAIMS,
                    (_, object) -> object.content().claims().stream().distinct().toList())
            .indexedBy(
                    IDENTITIES,
                    (key, object) -> List.of(identity(key, object.content().links())))
            .indexedBy(
                    DEPENDENTS,
                    (key, object) -> dependents(key, object.content().links()))
            .indexedBy(CATEGORIES, (key, object) -> List.of(categorized(key, object.content())))
            .indexedBy(TAGS, (key, object) -> tagged(key, object.content().links()))
            .retention(Retention.ownedByUsers(
                    "A user or a controller deletes the object. An Event expires after an hour."));

    static final Table<DeletionOrder, Empty> DELETION_ORDER = Table.ofKeys(5, "deletion_order", DeletionOrder.class);

    /// The records of recent deletions, for objects that have not been created again.
    static final Table<StoredKey, ObjectDeletion> DELETIONS = Table.of(
                    4, "deletions", StoredKey.class, ObjectDeletion.class)
            .indexedBy(DELETION_ORDER, (key, deletion) -> List.of(new DeletionOrder(deletion.revision(), key)))
            .retention(Retention.limitedTo(
                            ObjectState.DELETIONS_MAX,
                            "New deletions also remove the deletions that are older than 7 days.")
                    .harmlessBecause(
                            "A list that would miss a forgotten deletion expires, and its client lists again."));

    static final Table<ObjectMark, Long> MARKS = Table.of(6, "marks", ObjectMark.class, Long.class)
            .retention(Retention.fixedRows(ObjectMark.values().length));

    private ObjectTables() {}

    /// Returns the object with a `uid`, or null if there is none.
    public static @Nullable Identity identityOf(KeyspaceView keys, String uid) {
        var row = IDENTITIES.where(ObjectLinks.shorten(uid)).first(keys);
        return row == null ? null : row.key();
    }

    private static Identity identity(StoredKey key, ObjectLinks links) {
        return new Identity(links.uid(), links.isDeleting(), key);
    }

    private static List<Dependent> dependents(StoredKey key, ObjectLinks links) {
        return links.owners().stream()
                .map(owner -> new Dependent(
                        owner.uid(), owner.isBlocked(), key.namespace(), key.group(), key.plural(), key.name()))
                .toList();
    }

    private static List<Tagged> tagged(StoredKey key, ObjectLinks links) {
        return links.tags().stream()
                .map(tag -> new Tagged(key.group(), key.plural(), tag, key.namespace(), key.name()))
                .toList();
    }

    private static Categorized categorized(StoredKey key, ObjectContent content) {
        var category = new Category(content.links().isDeleting(), key.group(), key.plural(), content.apiVersion());
        return new Categorized(category, key.namespace(), key.name());
    }
}
