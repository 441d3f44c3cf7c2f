package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.List;

/// The permissions and limits of one user, from all its roles.
public final class UserPermissions {
    static final UserPermissions NONE = new UserPermissions(false, List.of(), UserLimits.NONE, 0);

    private final boolean isRoot;
    private final KeyRangeSet reads;
    private final KeyRangeSet writes;
    private final UserLimits limits;
    private final long account;

    UserPermissions(boolean isRoot, List<RangePermission> rangePermissions, UserLimits limits, long account) {
        this.limits = isRoot ? UserLimits.NONE : limits;
        this.account = isRoot ? 0 : account;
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

    /// Returns the limits that apply to the user. For each limit, the user's own value counts;
    /// without one, the greatest value among the user's roles counts. A user with the role root has
    /// no limits.
    public UserLimits limits() {
        return limits;
    }

    /// Returns the [User#account] that the user's writes are charged to. Returns 0 for a user with
    /// the role root, which includes controllers.
    public long account() {
        return account;
    }

    /// Returns whether the user has at least the given permission, for its whole range.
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
