package io.althing.store.command;

import io.althing.store.auth.AccessToken;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.KeyRange;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Describes administrative commands for the audit log. The descriptions never contain passwords,
/// password hashes or token keys.
final class AuditActions {
    private AuditActions() {}

    /// Returns the description of a command, or null if the command is not audited. Changes of
    /// data, and commands that members propose by themselves, are not audited.
    static @Nullable AuditAction of(Command command) {
        return switch (command) {
            case AuthChange auth -> of(auth);
            case MembershipChange member -> of(member);
            case Command.Compact(var revision, var _) -> new AuditAction("compact", "revision " + revision, "");
            case Command.RaiseAlarm(var memberAlarm) ->
                new AuditAction("alarm.raise", member(memberAlarm.memberId()), name(memberAlarm));
            case Command.ClearAlarm(var memberAlarm) ->
                new AuditAction("alarm.clear", member(memberAlarm.memberId()), name(memberAlarm));
            case Command.MoveLeader(var target) -> new AuditAction("leader.move", "to " + member(target), "");
            case Command.AcceptClockJump(var millis) -> new AuditAction("clock.accept", "up to " + millis + " ms", "");
            case Command.RecordAudit(var auditAction) -> auditAction;
            case SiteChange.Promote promote ->
                new AuditAction(promote.mayLoseWrites() ? "standby.promote" : "standby.switch", "", "");
            case SiteChange _ -> null;
            case Command.Put _,
                    Command.DeleteRange _,
                    Command.Transaction _,
                    Command.GrantLease _,
                    Command.RevokeLease _,
                    Command.ExpireLeases _,
                    Command.CheckState _,
                    Command.RaiseFeatureLevel _,
                    Command.ModuleRequest _,
                    Command.Batch _,
                    Command.Authenticated _,
                    Command.Audited _ -> null;
        };
    }

    private static @Nullable AuditAction of(AuthChange command) {
        return switch (command) {
            case AuthChange.OfLogins change -> ofLogins(change);
            case AuthChange.Enable _ -> new AuditAction("auth.enable", "", "");
            case AuthChange.Disable _ -> new AuditAction("auth.disable", "", "");
            case AuthChange.AddUser(var name, var hash) ->
                new AuditAction("user.add", name, hash.isEmpty() ? "without a password" : "");
            case AuthChange.DeleteUser(var name) -> new AuditAction("user.delete", name, "");
            case AuthChange.ChangePassword(var name, var _) -> new AuditAction("user.password", name, "");
            case AuthChange.GrantRole(var user, var role) -> new AuditAction("user.grant", user, "role " + role);
            case AuthChange.RevokeRole(var user, var role) -> new AuditAction("user.revoke", user, "role " + role);
            case AuthChange.AddRole(var name) -> new AuditAction("role.add", name, "");
            case AuthChange.DeleteRole(var name) -> new AuditAction("role.delete", name, "");
            case AuthChange.GrantPermission(var role, var rangePermission) ->
                new AuditAction(
                        "role.grant",
                        role,
                        access(rangePermission) + " " + range(rangePermission.range()) + features(rangePermission));
            case AuthChange.RevokePermission(var role, var range) -> new AuditAction("role.revoke", role, range(range));
            case AuthChange.LimitUser(var name, var change) -> new AuditAction("user.limit", name, limits(change));
            case AuthChange.LimitRole(var name, var change) -> new AuditAction("role.limit", name, limits(change));
            case AuthChange.PutTeam team -> new AuditAction(team.isNew() ? "team.add" : "team.update", team.name(), "");
            case AuthChange.NarrowTeam team ->
                new AuditAction("team.update", team.name(), "permissions restricted to their features");
            case AuthChange.DeleteTeam(var name) -> new AuditAction("team.delete", name, "");
        };
    }

    private static @Nullable AuditAction ofLogins(AuthChange.OfLogins command) {
        return switch (command) {
            case AuthChange.ChangeOwnPassword change -> new AuditAction("user.password", change.name(), "");
            case AuthChange.AddToken(var user, var token) -> new AuditAction("token.create", user, token(token));
            case AuthChange.RotateToken rotate -> new AuditAction("token.rotate", rotate.user(), token(rotate.token()));
            case AuthChange.RevokeToken(var user, var name) -> new AuditAction("token.revoke", user, name);
            case AuthChange.SignIn(var name, var _, var roles, var session) ->
                new AuditAction("user.sign-in", name, token(session) + ", roles " + roles);
            case AuthChange.ExpireTokens _ -> null;
        };
    }

    private static String token(AccessToken token) {
        var until = LocalDateTime.ofEpochSecond(token.expiresMillis() / 1_000, 0, ZoneOffset.UTC);
        return token.name() + " until " + DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(until) + "Z";
    }

    private static String limits(UserLimits change) {
        var parts = new StringJoiner(", ");
        change.values()
                .forEach((limit, value) -> parts.add(limit.label() + " "
                        + (value == 0 ? "removed" : value == UserLimits.UNLIMITED ? "unlimited" : value.toString())));
        return parts.toString();
    }

    private static @Nullable AuditAction of(MembershipChange command) {
        String subject = member(command.id());
        return switch (command) {
            case MembershipChange.Add add ->
                new AuditAction(
                        "member.add", subject, (add.isLearner() ? "as a learner, at " : "at ") + urls(add.peerUrls()));
            case MembershipChange.Remove _ -> new AuditAction("member.remove", subject, "");
            case MembershipChange.Replace(var _, var successor, var urls) ->
                new AuditAction("member.replace", subject, "by " + Long.toHexString(successor) + " at " + urls(urls));
            case MembershipChange.Update(var _, var urls) ->
                new AuditAction("member.update", subject, "to " + urls(urls));
            case MembershipChange.Promote _ -> new AuditAction("member.promote", subject, "");
            case MembershipChange.CancelPromotion _ ->
                new AuditAction("member.hold", subject, "it did not catch up in time");
            case MembershipChange.Publish _ -> null;
        };
    }

    private static String member(long id) {
        return id == 0 ? "all members" : "member " + Long.toHexString(id);
    }

    private static String name(MemberAlarm memberAlarm) {
        return memberAlarm.kind().name();
    }

    private static String features(RangePermission permission) {
        return permission.features().isEmpty() ? "" : " in " + String.join(", ", permission.features());
    }

    private static String access(RangePermission rangePermission) {
        return rangePermission.access().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String urls(List<String> urls) {
        return String.join(", ", urls);
    }

    /// Formats a range for people to read. A prefix appears as a range whose end is the prefix with
    /// its last byte increased by one.
    private static String range(KeyRange range) {
        var from = range.from();
        var to = range.to();
        if (to == null) {
            return "all keys from \"" + from + "\" on";
        }
        if (range.isSingle()) {
            return "the key \"" + from + "\"";
        }
        return "\"" + from + "\" to before \"" + to + "\"";
    }
}
