package io.althing.simulation.check;

import io.althing.store.StoreView;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The rules of `docs/operate/teams.md` for users, roles, keys and stored bytes, without any of the
/// store's logic. All ranges are prefixes, and all permissions include reading.
final class TeamModel {
    /// One name begins with the other, so a comparison that forgets the separator fails.
    static final List<String> TEAMS = List.of("shop", "shopeu");

    private static final int BYTES_PER_KEY = 96;

    enum Verdict {
        DONE,
        DENIED,
        OVER_LIMIT,
        /// The user or role is missing, or exists already.
        INVALID
    }

    private final Map<String, Set<String>> users = new TreeMap<>();
    private final Map<String, Map<String, Access>> roles = new TreeMap<>();
    private final Map<String, Long> limits = new TreeMap<>();
    private final Map<String, String> values = new TreeMap<>();
    private final Map<String, String> payers = new TreeMap<>();

    /// Describes a store as [#toString] describes the model.
    static String describe(StoreView store) {
        var seen = new TeamModel();
        store.auth().users().forEach((name, user) -> seen.users.put(name, user.roles()));
        store.auth().roles().forEach((name, role) -> seen.roles.put(name, byPrefix(role.rangePermissions())));
        store.rangeUnchecked(RangeQuery.of(new KeyRange(Bytes.EMPTY, null)))
                .pairs()
                .forEach(pair ->
                        seen.values.put(pair.key().toString(), pair.value().toString()));
        return seen.describe(TEAMS.stream().map(team -> store.account(User.account(team + ":team")).storedBytes));
    }

    private String describe(Stream<Long> storedBytes) {
        return "users %s, roles %s, keys %s, bytes %s".formatted(users, roles, values, storedBytes.toList());
    }

    @Override
    public String toString() {
        return describe(TEAMS.stream().map(this::storedBytes));
    }

    private static Map<String, Access> byPrefix(List<RangePermission> permissions) {
        Map<String, Access> all = new TreeMap<>();
        permissions.forEach(each -> all.put(prefix(each.range()), each.access()));
        return all;
    }

    static String prefix(KeyRange range) {
        return range.from().toString();
    }

    /// Returns the values under a prefix, or [Verdict#DENIED].
    Object read(String user, String prefix) {
        return allows(rolesOf(user), prefix, Access.READ)
                ? values.keySet().stream()
                        .filter(key -> key.startsWith(prefix))
                        .map(values::get)
                        .toList()
                : Verdict.DENIED;
    }

    Verdict write(String user, Command command) {
        if (!isPermitted(user, command)) {
            return Verdict.DENIED;
        }
        return switch (command) {
            case Command.Put put ->
                put(payer(user), put.key().toString(), put.value().toString());
            case Command.DeleteRange delete -> {
                values.keySet().removeIf(key -> key.startsWith(prefix(delete.range())));
                payers.keySet().retainAll(values.keySet());
                yield Verdict.DONE;
            }
            default -> change(user.equals(User.ROOT), command) ? Verdict.DONE : Verdict.INVALID;
        };
    }

    boolean isPermitted(String user, Command command) {
        return user.equals(User.ROOT)
                || switch (command) {
                    case Command.Put put -> mayWrite(user, put.key().toString());
                    case Command.DeleteRange delete -> mayWrite(user, prefix(delete.range()));
                    case AuthChange.AddUser(var name, var _) -> administers(user, name);
                    case AuthChange.DeleteUser(var name) -> manages(user, name);
                    case AuthChange.ChangePassword(var name, var _) -> manages(user, name);
                    case AuthChange.GrantRole(var name, var role) -> mayAssign(user, name, role);
                    case AuthChange.RevokeRole(var name, var role) -> mayAssign(user, name, role);
                    case AuthChange.AddRole(var role) -> mayEdit(user, role);
                    case AuthChange.DeleteRole(var role) -> mayEdit(user, role);
                    case AuthChange.RevokePermission(var role, var _) -> mayEdit(user, role);
                    case AuthChange.GrantPermission(var role, var permission) ->
                        mayEdit(user, role)
                                && allows(ranks(teamOf(role)), prefix(permission.range()), permission.access());
                    default -> false;
                };
    }

    private static String teamOf(String name) {
        return name.split("[-:/]", 2)[0];
    }

    private static List<String> ranks(String team) {
        return List.of(team + ":admin", team + ":writer", team + ":reader");
    }

    private boolean exists(String team) {
        return roles.containsKey(team + ":team");
    }

    private Set<String> rolesOf(String user) {
        return users.getOrDefault(user, new TreeSet<>());
    }

    private boolean administers(String user, String name) {
        return rolesOf(user).contains(teamOf(name) + ":admin");
    }

    private boolean manages(String user, String other) {
        return !rolesOf(other).isEmpty() && rolesOf(other).stream().allMatch(role -> administers(user, role));
    }

    private boolean mayAssign(String user, String other, String role) {
        return administers(user, role)
                && !role.endsWith(":team")
                && rolesOf(other).stream().map(TeamModel::teamOf).anyMatch(teamOf(role)::equals);
    }

    private boolean mayEdit(String user, String role) {
        return administers(user, role) && !role.matches(".*:(admin|writer|reader|team|frozen)");
    }

    private Stream<String> granted(Collection<String> names, Access access) {
        return names.stream()
                .flatMap(role -> roles.getOrDefault(role, Map.of()).entrySet().stream())
                .filter(each -> access == Access.READ || each.getValue() == access)
                .map(Map.Entry::getKey);
    }

    private boolean allows(Collection<String> names, String prefix, Access access) {
        return granted(names, access).anyMatch(prefix::startsWith);
    }

    private boolean mayWrite(String user, String prefix) {
        String owner = teamOf(prefix);
        boolean isFrozen = roles.containsKey(owner + ":frozen")
                && granted(ranks(owner), Access.READ_WRITE)
                        .anyMatch(each -> prefix.startsWith(each) || each.startsWith(prefix));
        return !isFrozen && allows(rolesOf(user), prefix, Access.READ_WRITE);
    }

    private String payer(String user) {
        return Stream.concat(
                        rolesOf(user).stream().filter(role -> !role.matches(".*:(reader|team)")),
                        rolesOf(user).stream())
                .map(TeamModel::teamOf)
                .filter(this::exists)
                .findFirst()
                .orElse(user);
    }

    private long bytes(String key) {
        return values.containsKey(key)
                ? BYTES_PER_KEY + key.length() + values.get(key).length()
                : 0;
    }

    private long storedBytes(String team) {
        return payers.keySet().stream()
                .filter(key -> payers.get(key).equals(team))
                .mapToLong(this::bytes)
                .sum();
    }

    private Verdict put(String payer, String key, String value) {
        long bytes = BYTES_PER_KEY + key.length() + value.length();
        long growth = bytes - (payer.equals(payers.get(key)) ? bytes(key) : 0);
        if (bytes >= bytes(key)
                && growth > 0
                && storedBytes(payer) + growth > limits.getOrDefault(payer, Long.MAX_VALUE)) {
            return Verdict.OVER_LIMIT;
        }
        values.put(key, value);
        payers.put(key, payer);
        return Verdict.DONE;
    }

    private boolean change(boolean isRoot, Command command) {
        return switch (command) {
            case AuthChange.Enable _ -> true;
            case AuthChange.AddUser(var name, var _) ->
                users.putIfAbsent(name, new TreeSet<>(isRoot ? List.<String>of() : List.of(teamOf(name) + ":team")))
                        == null;
            case AuthChange.DeleteUser(var name) -> users.remove(name) != null;
            case AuthChange.ChangePassword(var name, var _) -> users.containsKey(name);
            case AuthChange.GrantRole(var name, var role) ->
                users.containsKey(name)
                        && (roles.containsKey(role) || role.equals(User.ROOT))
                        && (rolesOf(name).contains(role) || rolesOf(name).add(role));
            case AuthChange.RevokeRole(var name, var role) -> revoke(isRoot, rolesOf(name), role);
            case AuthChange.AddRole(var role) -> roles.putIfAbsent(role, new TreeMap<>()) == null;
            case AuthChange.DeleteRole(var role) -> {
                users.values().forEach(held -> revoke(isRoot, held, role));
                yield roles.remove(role) != null;
            }
            case AuthChange.GrantPermission(var role, var permission) ->
                edit(role, () -> roles.get(role).put(prefix(permission.range()), permission.access()));
            case AuthChange.RevokePermission(var role, var range) ->
                roles.getOrDefault(role, Map.of()).containsKey(prefix(range))
                        && edit(role, () -> roles.get(role).remove(prefix(range)));
            case AuthChange.LimitRole(var role, var limit) ->
                edit(role, () -> limits.put(teamOf(role), limit.get(UserLimit.STORED_BYTES)));
            case AuthChange.PutTeam team -> putTeam(team);
            case AuthChange.DeleteTeam(var team) -> exists(team) && deleteTeam(team);
            default -> throw new IllegalArgumentException("the model lacks " + command);
        };
    }

    private static boolean revoke(boolean isRoot, Set<String> held, String role) {
        if (!isRoot && held.equals(Set.of(role))) {
            held.add(teamOf(role) + ":team");
        }
        return held.remove(role);
    }

    /// Changes a role if it exists. No role keeps a permission that its team lacks.
    private boolean edit(String role, Runnable change) {
        if (!roles.containsKey(role)) {
            return false;
        }
        change.run();
        roles.forEach((name, permissions) ->
                permissions.entrySet().removeIf(each -> !allows(ranks(teamOf(name)), each.getKey(), each.getValue())));
        return true;
    }

    private boolean putTeam(AuthChange.PutTeam put) {
        String team = put.name();
        if (put.isNew() ? roles.keySet().stream().map(TeamModel::teamOf).anyMatch(team::equals) : !exists(team)) {
            return false;
        }
        Map.of(
                        ":team",
                        List.<RangePermission>of(),
                        ":admin",
                        put.ofAdmins(),
                        ":writer",
                        put.ofWriters(),
                        ":reader",
                        put.ofReaders())
                .forEach((rank, permissions) -> byPrefix(permissions)
                        .forEach(roles.computeIfAbsent(team + rank, _ -> new TreeMap<>())::putIfAbsent));
        return true;
    }

    private boolean deleteTeam(String team) {
        limits.remove(team);
        users.values().removeIf(held -> held.removeIf(role -> teamOf(role).equals(team)) && held.isEmpty());
        return roles.keySet().removeIf(role -> teamOf(role).equals(team));
    }
}
