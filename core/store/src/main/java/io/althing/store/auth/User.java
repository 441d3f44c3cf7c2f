package io.althing.store.auth;

import io.althing.store.data.ByteReader;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// A user of the cluster, with password, roles and limits. Immutable.
///
/// @param passwordHash empty for a user without a password, who can authenticate only with a
///     certificate or a token
/// @param passwordRevision the revision of [AuthState] at which the password was set. Tokens that
///     were issued for an earlier revision are invalid
/// @param limits the user's own limits, without those of its roles
public record User(
        String name,
        String passwordHash,
        long passwordRevision,
        SortedSet<String> roles,
        UserLimits limits,
        UserLogins logins,
        UserIdentity identity) {
    /// The user that must exist before authentication can be enabled.
    public static final String ROOT = "root";

    /// The prefix of the users that stand in for clients without a login. The prefix is followed by
    /// the name of the client's protocol.
    public static final String ANONYMOUS_PREFIX = "anonymous@";

    /// The prefix of the users that single sign-on creates. No other user can be added with it, so
    /// that nothing that a provider says can name a local user such as root.
    public static final String PROVIDER_PREFIX = "sso.";

    /// The account of root, computed once because every lease of a state machine module is charged
    /// to it.
    private static final long ROOT_ACCOUNT = accountOf(ROOT);

    public User {
        roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
    }

    /// Creates a user without limits of its own.
    public User(String name, String passwordHash, long passwordRevision, SortedSet<String> roles) {
        this(name, passwordHash, passwordRevision, roles, UserLimits.NONE);
    }

    /// Creates a local user without tokens.
    public User(String name, String passwordHash, long passwordRevision, SortedSet<String> roles, UserLimits limits) {
        this(
                name,
                passwordHash,
                passwordRevision,
                roles,
                limits,
                UserLogins.NONE,
                UserIdentity.implied(passwordRevision));
    }

    /// Returns the account number of a user, which is never 0. The store marks each key with the
    /// account that pays for it. The number is a hash of the name, so it has a fixed length and
    /// needs no lookup table.
    public static long account(String name) {
        return name.equals(ROOT) ? ROOT_ACCOUNT : accountOf(name);
    }

    private static long accountOf(String name) {
        return digest(name.getBytes(StandardCharsets.UTF_8)) | 1;
    }

    /// Returns the first eight bytes of the SHA-256 hash.
    static long digest(byte[] bytes) {
        return new ByteReader(Digests.sha256().digest(bytes)).readLong();
    }

    public User withLimits(UserLimits next) {
        return new User(name, passwordHash, passwordRevision, roles, next, logins, identity);
    }

    public User withLogins(UserLogins next) {
        return new User(name, passwordHash, passwordRevision, roles, limits, next, identity);
    }

    public User withIdentity(UserIdentity next) {
        return new User(name, passwordHash, passwordRevision, roles, limits, logins, next);
    }

    public User withRoles(SortedSet<String> next) {
        return new User(name, passwordHash, passwordRevision, next, limits, logins, identity);
    }

    public boolean hasPassword() {
        return !passwordHash.isEmpty();
    }

    public User withRole(String role) {
        TreeSet<String> more = new TreeSet<>(roles);
        more.add(role);
        return withRoles(more);
    }

    public User withoutRole(String role) {
        TreeSet<String> fewer = new TreeSet<>(roles);
        fewer.remove(role);
        return withRoles(fewer);
    }

    /// Returns this user with a new password. That ends its sessions, but not its tokens for
    /// programs.
    public User withPassword(String hash, long revision, long generation) {
        return new User(
                name,
                hash,
                revision,
                roles,
                limits,
                logins.without(token -> token.kind().isOfPerson()),
                new UserIdentity(identity.id(), generation));
    }
}
