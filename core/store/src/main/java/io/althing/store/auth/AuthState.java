package io.althing.store.auth;

import io.althing.store.data.Bytes;
import io.althing.store.share.FairShares;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The users and roles at one position of the log, and whether authentication is enabled.
/// Immutable.
///
/// As in etcd, this state has its own revision, which grows with every change of users or roles.
public final class AuthState {
    /// The initial state: there are no users, authentication is off, and every request is allowed.
    public static final AuthState OFF = new AuthState(false, 1, Bytes.EMPTY, new TreeMap<>(), new TreeMap<>());

    private final boolean isEnabled;
    private final long revision;
    private final Bytes tokenKey;
    private final long personDeletedMillis;
    private final DeletedNames deletedNames;
    private final SortedMap<String, User> users;
    private final SortedMap<String, UserRole> userRoles;

    private final DerivedRoles derivedRoles;
    private final boolean hasTeams;
    private final boolean hasFrozenTeams;

    /// A cache of each user's combined permissions, filled on first use.
    private final Map<String, UserPermissions> rights = new ConcurrentHashMap<>();

    /// The users by the ids of their tokens, built on first use.
    private volatile @Nullable Map<Long, User> tokenHolders;

    public AuthState(
            boolean isEnabled,
            long revision,
            Bytes tokenKey,
            SortedMap<String, User> users,
            SortedMap<String, UserRole> userRoles) {
        this(isEnabled, revision, tokenKey, users, userRoles, DerivedRoles.NONE, 0, DeletedNames.NONE);
    }

    private AuthState(
            boolean isEnabled,
            long revision,
            Bytes tokenKey,
            SortedMap<String, User> users,
            SortedMap<String, UserRole> userRoles,
            DerivedRoles derivedRoles,
            long personDeletedMillis,
            DeletedNames deletedNames) {
        this.deletedNames = deletedNames;
        this.personDeletedMillis = personDeletedMillis;
        this.derivedRoles = derivedRoles;
        this.isEnabled = isEnabled;
        this.revision = revision;
        this.tokenKey = tokenKey;
        this.users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
        this.userRoles = Collections.unmodifiableSortedMap(new TreeMap<>(userRoles));
        this.hasTeams = userRoles.keySet().stream().anyMatch(role -> role.endsWith(Team.OWN_ROLE));
        this.hasFrozenTeams = userRoles.keySet().stream().anyMatch(role -> role.endsWith(Team.FROZEN_ROLE));
    }

    /// Returns this state with the cache of the store to which it belongs. All states that follow
    /// from it share that cache.
    public AuthState using(DerivedRoles cache) {
        return new AuthState(isEnabled, revision, tokenKey, users, userRoles, cache, personDeletedMillis, deletedNames);
    }

    public DerivedRoles derivedRoles() {
        return derivedRoles;
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    public long revision() {
        return revision;
    }

    /// Returns the secret with which members sign tokens. A new secret is chosen each time
    /// authentication is enabled.
    public Bytes tokenKey() {
        return tokenKey;
    }

    public SortedMap<String, User> users() {
        return users;
    }

    public SortedMap<String, UserRole> roles() {
        return userRoles;
    }

    public @Nullable User user(String name) {
        return users.get(name);
    }

    /// Returns whether a caller's login is still valid: its user is the one who has logged in, and
    /// still has the same password or token. This is the only check of that, for all protocols.
    public boolean knows(Caller caller) {
        return caller.user() instanceof String name
                && users.get(name) instanceof User user
                && caller.proof().holdsFor(user);
    }

    /// Returns whether only a new password has ended a caller's login.
    public boolean hasNewPassword(Caller caller) {
        return caller.user() instanceof String name
                && users.get(name) instanceof User user
                && caller.proof().isOf(user)
                && !knows(caller);
    }

    /// Returns the caller for a client whose name is proved by something else than a secret of the
    /// user, such as a certificate. Its access ends when the user is deleted.
    public Caller vouchedFor(String name) {
        return users.get(name) instanceof User user
                ? Caller.of(name, new LoginProof(user.identity().id(), LoginProof.ANY, 0))
                : Caller.of(name);
    }

    /// Works like [#vouchedFor(String)] for a proof with a [stamp][DeletedNames]. The caller has no
    /// access if that proof was meant for an earlier user of the name.
    public Caller vouchedFor(String name, long stamp) {
        return stamp < DeletedNames.stampOf(this, name) ? Caller.of(name, LoginProof.OUTDATED) : vouchedFor(name);
    }

    /// Returns the logins of a user from single sign-on. If the user does not exist, they revoke
    /// the ID tokens from before the last deletion of such a user, which may have been this one.
    public UserLogins loginsOfPerson(String name) {
        return users.get(name) instanceof User user
                ? user.logins()
                : new UserLogins(List.of(), "", 0, personDeletedMillis);
    }

    /// Returns when root last deleted a user from single sign-on, or 0.
    public long personDeletedMillis() {
        return personDeletedMillis;
    }

    public AuthState withPersonDeletedAt(long millis) {
        return new AuthState(isEnabled, revision, tokenKey, users, userRoles, derivedRoles, millis, deletedNames);
    }

    public DeletedNames deletedNames() {
        return deletedNames;
    }

    /// Returns the user who has the token with this [AccessToken#id], or null if there is none.
    public @Nullable User holderOf(long token) {
        Map<Long, User> holders = tokenHolders;
        if (holders == null) {
            holders = new TreeMap<>();
            for (User user : users.values()) {
                for (AccessToken each : user.logins().tokens()) {
                    holders.put(each.id(), user);
                }
            }
            tokenHolders = holders;
        }
        return holders.get(token);
    }

    public @Nullable UserRole role(String name) {
        return userRoles.get(name);
    }

    /// Returns those of the named roles that can be granted.
    public SortedSet<String> existingRoles(List<String> names) {
        var existing = new TreeSet<>(names);
        existing.removeIf(name -> !name.equals(UserRole.ROOT) && !userRoles.containsKey(name));
        return existing;
    }

    /// Returns the combined limits and permissions of a user's roles, without waiting for the disk.
    /// A user that does not exist has no permissions. If the user has a derived role, the result
    /// grants no keys: use [#allPermissions] to check keys.
    public UserPermissions permissions(String name) {
        User user = users.get(name);
        return user == null
                ? UserPermissions.NONE
                : rights.computeIfAbsent(name, any -> gather(user).withoutWrites(frozenNames()));
    }

    /// Returns the combined permissions of all roles of a user. For a user with a derived role, it
    /// may read the published state from the disk.
    public UserPermissions allPermissions(String name) {
        return allPermissions(name, derivedRoles.published());
    }

    /// Works like [#allPermissions(String)], but reads derived roles from `source`.
    public UserPermissions allPermissions(String name, DerivedRoles.Source source) {
        UserPermissions known = permissions(name);
        return known.unresolved.isEmpty() ? known : known.resolved(derivedRoles.rangesOf(known.unresolved, source));
    }

    private UserPermissions gather(User user) {
        List<UserRole> roles = user.roles().stream()
                .map(userRoles::get)
                .filter(Objects::nonNull)
                .toList();
        Team team = teams().paying(user);
        UserLimits ofRoles = roles.stream().map(UserRole::limits).reduce(UserLimits.NONE, UserLimits::greatest);
        boolean isDerived = roles.stream().anyMatch(role -> role.derivation() != null);
        return new UserPermissions(
                user.roles().contains(UserRole.ROOT),
                isDerived
                        ? GrantedRanges.NONE
                        : GrantedRanges.of(roles.stream()
                                .flatMap(role -> role.rangePermissions().stream())
                                .toList()),
                team == null ? ofRoles.with(user.limits()) : limitsOfPayer(team.ownRole()),
                team == null ? user.name() : team.ownRole(),
                isDerived ? roles : List.of());
    }

    private @Nullable GrantedRanges frozenNames() {
        return hasFrozenTeams ? teams().frozenNames() : null;
    }

    public boolean hasFrozenTeams() {
        return hasFrozenTeams;
    }

    public boolean hasTeams() {
        return hasTeams;
    }

    public TeamRules teams() {
        return new TeamRules(this);
    }

    /// Returns the name under which a user's stored bytes, rates and fair shares are counted. That
    /// is [Team#ownRole] for a member of a team, and otherwise the given name.
    public String payerOf(String user) {
        return hasTeams && users.containsKey(user) ? permissions(user).payer() : user;
    }

    /// Returns the owner whose share pays for the work on a name such as `shop` or `shop-orders`.
    /// That is the name of a team, or [FairShares#NO_OWNER].
    public String ownerOfName(String name) {
        return hasTeams && teams().ofName(name) instanceof Team team ? team.name() : FairShares.NO_OWNER;
    }

    /// Returns the owner whose share pays for the work on a row with this [User#account]. In a
    /// cluster without teams, that is always [FairShares#NO_OWNER].
    public String ownerOfAccount(long account) {
        return hasTeams && account != 0 ? Long.toHexString(account) : FairShares.NO_OWNER;
    }

    /// Returns the names of all teams and of all users who pay for themselves; see [#payerOf].
    public SortedSet<String> payers() {
        SortedSet<String> payers = new TreeSet<>();
        users.keySet().forEach(user -> payers.add(payerOf(user)));
        teams().all().forEach(team -> payers.add(team.ownRole()));
        return payers;
    }

    /// Returns the limits of a team or a user, by the name from [#payerOf].
    public UserLimits limitsOfPayer(String payer) {
        return payer.endsWith(Team.OWN_ROLE) && userRoles.get(payer) instanceof UserRole role
                ? role.limits()
                : permissions(payer).limits();
    }

    public AuthState enabled(Bytes key) {
        return new AuthState(true, revision, key, users, userRoles, derivedRoles, personDeletedMillis, deletedNames);
    }

    public AuthState disabled() {
        return new AuthState(
                false, revision + 1, Bytes.EMPTY, users, userRoles, derivedRoles, personDeletedMillis, deletedNames);
    }

    public AuthState with(DeletedNames next) {
        return new AuthState(isEnabled, revision, tokenKey, users, userRoles, derivedRoles, personDeletedMillis, next);
    }

    public AuthState with(User user) {
        TreeMap<String, User> next = new TreeMap<>(users);
        next.put(user.name(), user);
        return changed(next, userRoles);
    }

    /// Returns the state with other tokens of existing users. The revision stays, because a new
    /// revision makes all clients with JSON Web Tokens log in again.
    public AuthState withLoginsOf(List<User> changed) {
        TreeMap<String, User> next = new TreeMap<>(users);
        changed.forEach(user -> next.put(user.name(), user));
        return new AuthState(
                isEnabled, revision, tokenKey, next, userRoles, derivedRoles, personDeletedMillis, deletedNames);
    }

    public AuthState withoutUser(String name) {
        TreeMap<String, User> next = new TreeMap<>(users);
        next.remove(name);
        return changed(next, userRoles);
    }

    public AuthState with(UserRole userRole) {
        TreeMap<String, UserRole> next = new TreeMap<>(userRoles);
        next.put(userRole.name(), userRole);
        return changed(users, next);
    }

    /// Returns the state without this role. The role is also revoked from all users.
    public AuthState withoutRole(String name) {
        TreeMap<String, UserRole> fewer = new TreeMap<>(userRoles);
        fewer.remove(name);
        TreeMap<String, User> without = new TreeMap<>(users);
        without.replaceAll((any, user) -> user.roles().contains(name) ? user.withoutRole(name) : user);
        return changed(without, fewer);
    }

    public AuthState changed(SortedMap<String, User> nextUsers, SortedMap<String, UserRole> nextRoles) {
        return new AuthState(
                isEnabled,
                revision + 1,
                tokenKey,
                nextUsers,
                nextRoles,
                derivedRoles,
                personDeletedMillis,
                deletedNames);
    }
}
