package io.althing.store.auth;

import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.stream.Stream;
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
    private final @Nullable GrantedRanges frozen;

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
            UserPermissions known, GrantedRanges granted, List<UserRole> unresolved, @Nullable GrantedRanges frozen) {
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

    UserPermissions withoutWrites(@Nullable GrantedRanges names) {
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

    /// Returns whether the user has a permission that a request needs, for its whole range.
    public boolean includes(RangePermission needed) {
        return includes(needed.neededSpace(), needed.access(), needed.range());
    }

    /// Returns whether the user has all that a role would gain from a permission.
    public boolean covers(RangePermission granted) {
        return Stream.of(PermissionSpace.values())
                .allMatch(space ->
                        granted.rangesIn(space).stream().allMatch(range -> includes(space, granted.access(), range)));
    }

    private boolean includes(PermissionSpace space, RangePermission.Access access, KeyRange range) {
        return (!access.includesRead() || mayRead(space, range)) && (!access.includesWrite() || mayWrite(space, range));
    }

    /// Whether every name of the range may be read.
    public boolean mayRead(PermissionSpace space, KeyRange range) {
        return isRoot || ranges.reads(space).includes(range);
    }

    /// Whether at least one name of the range may be read. The range must not be empty.
    public boolean mayReadPartOf(PermissionSpace space, KeyRange range) {
        return isRoot || ranges.reads(space).overlaps(range);
    }

    /// Whether at least one name of the range may be written. The range must not be empty.
    public boolean mayWritePartOf(PermissionSpace space, KeyRange range) {
        return isRoot || ranges.writes(space).overlaps(range);
    }

    /// Whether every name of the range may be written.
    public boolean mayWrite(PermissionSpace space, KeyRange range) {
        return isRoot
                || ranges.writes(space).includes(range)
                        && (frozen == null
                                || range.isEmpty()
                                || !frozen.writes(space).overlaps(range));
    }

    /// Works like [#mayWrite] for [PermissionSpace#PREFIXED], but ignores that the names of a frozen
    /// team are read-only for now. The ordinary roles of a user count even if its derived roles are
    /// not loaded.
    public boolean isGrantedWrite(KeyRange range) {
        return isRoot
                || ranges.writes(PermissionSpace.PREFIXED).includes(range)
                || unresolved.stream()
                        .anyMatch(role -> GrantedRanges.of(role.rangePermissions())
                                .writes(PermissionSpace.PREFIXED)
                                .includes(range));
    }
}
