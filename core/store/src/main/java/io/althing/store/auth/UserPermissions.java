package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The permissions and limits of one user, from all its roles.
public final class UserPermissions {
    static final UserPermissions NONE = new UserPermissions(false, GrantedRanges.NONE, UserLimits.NONE, "", List.of());

    private final boolean isRoot;
    private final GrantedRanges ranges;
    private final UserLimits limits;
    private final String payer;
    private final long account;

    /// The names of frozen teams, which only root may write; null if no team is frozen.
    private final @Nullable KeyRangeSet frozen;

    /// All roles of the user if one of them is derived and `ranges` is still empty. Otherwise the
    /// list is empty.
    final List<UserRole> unresolved;

    UserPermissions(boolean isRoot, GrantedRanges ranges, UserLimits limits, String payer, List<UserRole> unresolved) {
        this.limits = isRoot ? UserLimits.NONE : limits;
        this.payer = payer;
        this.account = isRoot || payer.isEmpty() ? 0 : User.account(payer);
        this.isRoot = isRoot;
        this.ranges = ranges;
        this.unresolved = unresolved;
        this.frozen = null;
    }

    private UserPermissions(
            UserPermissions known, GrantedRanges granted, List<UserRole> unresolved, @Nullable KeyRangeSet frozen) {
        this.isRoot = known.isRoot;
        this.limits = known.limits;
        this.payer = known.payer;
        this.account = known.account;
        this.ranges = granted;
        this.unresolved = unresolved;
        this.frozen = frozen;
    }

    UserPermissions resolved(GrantedRanges granted) {
        return new UserPermissions(this, granted, List.of(), frozen);
    }

    UserPermissions withoutWrites(@Nullable KeyRangeSet names) {
        return names == null ? this : new UserPermissions(this, ranges, unresolved, names);
    }

    String payer() {
        return payer;
    }

    public boolean isRoot() {
        return isRoot;
    }

    /// Returns the limits that apply to the user. For each limit, the user's own value counts;
    /// without one, the greatest value among the user's roles counts. A user with the role root has
    /// no limits. For a member of a team, only the limits of the team count.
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
        return isRoot || ranges.reads().includes(range);
    }

    /// Whether at least one key of the range may be read. The range must not be empty.
    public boolean mayReadPartOf(KeyRange range) {
        return isRoot || ranges.reads().overlaps(range);
    }

    /// Whether at least one key of the range may be written. The range must not be empty.
    public boolean mayWritePartOf(KeyRange range) {
        return isRoot || ranges.writes().overlaps(range);
    }

    /// Whether every key of the range may be written.
    public boolean mayWrite(KeyRange range) {
        return isRoot
                || ranges.writes().includes(range) && (frozen == null || range.isEmpty() || !frozen.overlaps(range));
    }

    /// Works like [#mayWrite], but ignores that the names of a frozen team are read-only for now.
    /// The ordinary roles of a user count even if its derived roles are not loaded.
    public boolean isGrantedWrite(KeyRange range) {
        return isRoot
                || ranges.writes().includes(range)
                || unresolved.stream()
                        .anyMatch(role -> GrantedRanges.of(role.rangePermissions())
                                .writes()
                                .includes(range));
    }
}
