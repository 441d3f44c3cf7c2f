package io.althing.client.limits;

import io.althing.api.v1.LimitsGrpc;
import io.althing.api.v1.ListLimitsRequest;
import io.althing.api.v1.NamedLimits;
import io.althing.api.v1.SetLimitsRequest;
import io.althing.api.v1.SetLimitsResponse;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Manages the resource limits of users and roles. A limit that is set for a user takes precedence.
/// Otherwise the greatest limit among the user's roles applies. Users with the role `root` have no
/// limits, and with authentication enabled only they can call these methods.
/// [io.althing.client.admin.Maintenance#activity()] shows the current usage. See
/// docs/operate/access.md.
public final class Limits {
    /// The value that removes a limit.
    public static final long REMOVED = 0;

    /// The value that means "no limit". Unlike [#REMOVED], it overrides limits that a user would
    /// get from other roles.
    public static final long UNLIMITED = -1;

    /// The limits of a user or a role.
    ///
    /// @param own the limits that are set directly for this user or role
    /// @param inForce a user's effective limits, including those from roles; empty for a role
    public record Entry(String name, boolean isRole, Map<LimitKind, Long> own, Map<LimitKind, Long> inForce) {}

    private final Rpc rpc;

    public Limits(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Changes some limits of a user; completes with the store's revision. It is refused if the
    /// user does not exist, or is `root`.
    ///
    /// @param limits at least one; each above 0, [#REMOVED] or [#UNLIMITED]
    public Answer<Long> setForUser(String user, Map<LimitKind, Long> limits) {
        return set(SetLimitsRequest.newBuilder().setUser(user), limits);
    }

    /// Changes some limits of a role, like [#setForUser]. The limits apply to each user of the role
    /// separately.
    public Answer<Long> setForRole(String role, Map<LimitKind, Long> limits) {
        return set(SetLimitsRequest.newBuilder().setRole(role), limits);
    }

    /// Changes some limits of a team, like [#setForUser]. All users of the team share them.
    public Answer<Long> setForTeam(String team, Map<LimitKind, Long> limits) {
        return setForRole(team + ":team", limits);
    }

    private Answer<Long> set(SetLimitsRequest.Builder request, Map<LimitKind, Long> limits) {
        limits.forEach((kind, value) -> request.putLimits(kind.label(), value));
        return rpc.write(LimitsGrpc.getSetMethod(), request.build(), SetLimitsResponse::getRevision);
    }

    /// Returns all roles that have limits, followed by all users that have limits. Each group is
    /// sorted by name.
    public Answer<List<Entry>> list() {
        return rpc.read(
                LimitsGrpc.getListMethod(),
                ListLimitsRequest.getDefaultInstance(),
                wire -> Stream.concat(
                                wire.getRolesList().stream().map(each -> entry(each, true)),
                                wire.getUsersList().stream().map(each -> entry(each, false)))
                        .toList());
    }

    private static Entry entry(NamedLimits wire, boolean isRole) {
        return new Entry(
                wire.getName(), isRole, LimitKind.known(wire.getOwnMap()), LimitKind.known(wire.getInForceMap()));
    }
}
