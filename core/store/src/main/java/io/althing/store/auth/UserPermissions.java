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

    /// The limits in force: the user's own value, else the greatest that one of its roles sets. A user
    /// with the role root has none.
    public UserLimits limits() {
        return limits;
    }

    /// See [User#account]; 0 for a user with the role root, as which controllers act, too.
    public long account() {
        return account;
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
