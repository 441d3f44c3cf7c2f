package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.List;

/// The permissions of one user, from all its roles.
public final class UserPermissions {
    static final UserPermissions NONE = new UserPermissions(false, List.of());

    private final boolean isRoot;
    private final KeyRangeSet reads;
    private final KeyRangeSet writes;

    UserPermissions(boolean isRoot, List<RangePermission> rangePermissions) {
        this.isRoot = isRoot;
        this.reads = new KeyRangeSet(rangePermissions.stream()
                .filter(each -> each.access().includesRead())
                .map(RangePermission::range)
                .toList());
        this.writes = new KeyRangeSet(rangePermissions.stream()
                .filter(each -> each.access().includesWrite())
                .map(RangePermission::range)
                .toList());
    }

    public boolean isRoot() {
        return isRoot;
    }

    /// Whether everything that this permission covers is allowed.
    public boolean includes(RangePermission permission) {
        return (!permission.access().includesRead() || mayRead(permission.range()))
                && (!permission.access().includesWrite() || mayWrite(permission.range()));
    }

    /// Whether every key of the range may be read.
    public boolean mayRead(KeyRange range) {
        return isRoot || reads.includes(range);
    }

    /// Whether at least one key of the range may be read. The range must not be empty.
    public boolean mayReadPartOf(KeyRange range) {
        return isRoot || reads.overlaps(range);
    }

    /// Whether every key of the range may be written.
    public boolean mayWrite(KeyRange range) {
        return isRoot || writes.includes(range);
    }
}
