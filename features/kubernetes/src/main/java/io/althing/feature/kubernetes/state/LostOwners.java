package io.althing.feature.kubernetes.state;

import static io.althing.feature.kubernetes.state.ObjectTables.DEPENDENTS;
import static io.althing.feature.kubernetes.state.ObjectTables.LOST_OWNERS;

import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Keeps [ObjectTables#LOST_OWNERS] up to date. Its rows are charged to no user.
final class LostOwners {

    private LostOwners() {}

    /// Updates the table after an object has been written or removed.
    ///
    /// @param old the links before the change; null for a new object
    /// @param current the links after the change; null for a removed object
    static void update(Workspace keys, String namespace, @Nullable ObjectLinks old, @Nullable ObjectLinks current) {
        if (old != null && !old.equals(current)) {
            for (ObjectLinks.Owner owner : old.owners()) {
                if (LOST_OWNERS.contains(keys, owner.uid())
                        && DEPENDENTS.where(owner.uid()).isEmpty(keys)) {
                    LOST_OWNERS.delete(keys, owner.uid());
                }
            }
            if ((current == null || current.isDeleting())
                    && !DEPENDENTS.where(old.uid()).isEmpty(keys)) {
                add(keys, old.uid());
            }
        }
        if (current != null && !current.equals(old)) {
            for (ObjectLinks.Owner owner : current.owners()) {
                if (isLost(keys, owner.uid(), namespace)) {
                    add(keys, owner.uid());
                }
            }
        }
    }

    private static boolean isLost(KeyspaceView keys, String ownerUid, String namespace) {
        ObjectTables.Identity owner = ObjectTables.identityOf(keys, ownerUid);
        return owner == null || owner.isDeleting() || !owner.canOwnIn(namespace);
    }

    private static void add(Workspace keys, String uid) {
        if (!LOST_OWNERS.contains(keys, uid)) {
            keys.runOnAccount(0, () -> LOST_OWNERS.add(keys, uid));
        }
    }

    /// Checks that the table has each lost owner, and no owner without dependents.
    static void check(KeyspaceView keys) {
        DEPENDENTS.all().scan(keys).map(Row::key).forEach(each -> {
            if (isLost(keys, each.ownerUid(), each.namespace()) && !LOST_OWNERS.contains(keys, each.ownerUid())) {
                throw new IllegalStateException("the owner of " + each + " is lost, but is not listed");
            }
        });
        if (LOST_OWNERS
                .all()
                .scan(keys)
                .anyMatch(row -> DEPENDENTS.where(row.key()).isEmpty(keys))) {
            throw new IllegalStateException("a lost owner has no dependents");
        }
    }
}
