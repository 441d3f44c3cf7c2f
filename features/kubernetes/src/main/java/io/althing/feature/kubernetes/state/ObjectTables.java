package io.althing.feature.kubernetes.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import java.util.List;

/// The tables of the state machine `kubernetes`.
public final class ObjectTables {
    public record Expiry(long dueMillis, StoredKey key) implements Timer {}

    record DeletionOrder(long revision, StoredKey key) {}

    public static final Table<Expiry, Empty> EXPIRIES = Table.ofKeys(2, "expiries", Expiry.class);
    public static final Table<String, Empty> CLAIMS = Table.ofKeys(3, "claims", String.class);

    public static final Table<StoredKey, StoredObject> OBJECTS = Table.of(
                    1, "objects", StoredKey.class, StoredObject.class)
            .indexedBy(
                    EXPIRIES,
                    (key, object) ->
                            object.expiryMillis() == 0 ? List.of() : List.of(new Expiry(object.expiryMillis(), key)))
            .indexedBy(CLAIMS, (_, object) -> object.content().claims());

    static final Table<DeletionOrder, Empty> DELETION_ORDER = Table.ofKeys(5, "deletion_order", DeletionOrder.class);

    /// The records of recent deletions, for objects that have not been created again.
    static final Table<StoredKey, ObjectDeletion> DELETIONS = Table.of(
                    4, "deletions", StoredKey.class, ObjectDeletion.class)
            .indexedBy(DELETION_ORDER, (key, deletion) -> List.of(new DeletionOrder(deletion.revision(), key)));

    static final Table<ObjectMark, Long> MARKS = Table.of(6, "marks", ObjectMark.class, Long.class);

    private ObjectTables() {}
}
