package io.althing.feature.zookeeper.state;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DeletedNames;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks whether ZooKeeper's ACLs and the cluster's roles allow a client to access a node.
public final class AclCheck {
    private static final String WORLD = "world";
    private static final String ANYONE = "anyone";
    private static final String AUTH = "auth";
    private static final String IP = "ip";
    private static final String DIGEST = "digest";
    private static final String X509 = "x509";
    private static final String SASL = "sasl";
    private static final String SUPER = "super";
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|[,+])CN=((?:[^\\\\,+]|\\\\.)++)");

    /// The suffix that replaces the password hash in the `digest` identity of a cluster user. No
    /// real hash looks like this. See [#ofUser].
    private static final String ANY_HASH = ":*";

    /// The length of an ACL is limited because every access to the node checks its entries. The
    /// limit also applies after each `auth` entry has been replaced by the identities of the
    /// client.
    @Limit(of = "entries in the ACL of a ZooKeeper node", per = Limit.Per.REQUEST)
    private static final int ENTRIES_MAX = 1_000;

    /// The cost, in steps of the work budget, of comparing one ACL entry with one identity. The
    /// comparison may have to parse two IP addresses.
    private static final int ACL_MATCH_STEPS = 4;

    private AclCheck() {}

    /// Returns the maximum cost of [#isAllowed] for these arguments, in steps of the work budget.
    static long steps(List<AclEntry> acl, List<Identity> identities) {
        return (long) ACL_MATCH_STEPS * acl.size() * identities.size();
    }

    /// Returns whether the ACL grants the permission to any of the identities. The superuser is
    /// always allowed.
    ///
    /// @param permission one of the permission bits in [AclEntry], such as [AclEntry#READ]
    public static boolean isAllowed(List<AclEntry> acl, int permission, List<Identity> identities, AuthState auth) {
        for (AclEntry entry : acl) {
            if ((entry.permissions() & permission) != 0 && matches(entry, identities) && !isOutdated(entry, auth)) {
                return true;
            }
        }
        return isSuper(identities);
    }

    /// Returns whether an entry was written for a deleted user whose name now has another user.
    private static boolean isOutdated(AclEntry entry, AuthState auth) {
        return userOf(entry) instanceof String user
                && auth.deletedNames().isOutdated(user, entry.stamp())
                && auth.user(user) != null;
    }

    /// Binds the entries of a new ACL to the current users of the names in them.
    static List<AclEntry> stamped(List<AclEntry> acl, AuthState auth) {
        return acl.stream()
                .map(entry -> userOf(entry) instanceof String user
                        ? new AclEntry(
                                entry.permissions(), entry.scheme(), entry.id(), DeletedNames.stampOf(auth, user))
                        : entry)
                .toList();
    }

    private static @Nullable String userOf(AclEntry entry) {
        return switch (entry.scheme()) {
            case SASL -> entry.id();
            case DIGEST -> entry.id().split(":", 2)[0];
            case X509 ->
                COMMON_NAME.matcher(entry.id()) instanceof Matcher name && name.find()
                        ? name.group(1).replace("\\", "")
                        : null;
            default -> null;
        };
    }

    /// Checks whether the caller's roles allow reading a node. Returns null if they do, and the
    /// failure otherwise.
    ///
    /// A role covers a node if it covers the node's path, or all paths below it. For example, a
    /// role for the prefix `/app/` covers `/app` but not `/apple`. Clients that use `/app` as their
    /// namespace need this, because they read and create that node.
    public static @Nullable Failure checkRoleToRead(Authorizer authorizer, Caller caller, String path) {
        return authorizer.checkRead(caller, KeyRange.single(Bytes.utf8(path))) == null
                ? null
                : authorizer.checkRead(caller, keysBelow(path));
    }

    /// Returns whether the caller's roles allow reading at least one path below this path.
    public static boolean hasRoleBelow(Authorizer authorizer, Caller caller, String path) {
        return authorizer.checkReadPartOf(caller, keysBelow(path)) == null;
    }

    static KeyRange keysBelow(String path) {
        return KeyRange.prefix(Bytes.utf8(path.equals(ZnodePaths.ROOT) ? path : path + "/"));
    }

    private static boolean isSuper(List<Identity> identities) {
        for (Identity identity : identities) {
            if (identity.scheme().equals(SUPER)) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(AclEntry entry, List<Identity> identities) {
        if (isWorld(entry)) {
            return true;
        }
        for (Identity identity : identities) {
            if (identity.scheme().equals(entry.scheme())
                    && (identity.id().equals(entry.id())
                            || entry.scheme().equals(DIGEST) && isOfUser(entry.id(), identity.id())
                            || entry.scheme().equals(IP) && IpNetwork.contains(entry.id(), identity.id()))) {
                return true;
            }
        }
        return false;
    }

    /// Returns the identity of a client whose password the cluster has verified. This identity
    /// matches every `digest` entry with the user's name, whatever its hash. Therefore the unsalted
    /// hash of the password never has to be written to the log or to an ACL.
    public static Identity ofUser(String user) {
        return new Identity(DIGEST, user + ANY_HASH);
    }

    private static boolean isOfUser(String entry, String identity) {
        return identity.endsWith(ANY_HASH) && entry.regionMatches(0, identity, 0, identity.length() - 1);
    }

    /// Returns the entry with the password hash of a `digest` id replaced by `x`. This form is
    /// shown to clients that may not see the hash.
    public static AclEntry withoutHash(AclEntry entry) {
        int colon = entry.id().indexOf(':');
        return entry.scheme().equals(DIGEST) && colon >= 0
                ? new AclEntry(entry.permissions(), DIGEST, entry.id().substring(0, colon) + ":x")
                : entry;
    }

    private static boolean isWorld(AclEntry entry) {
        return entry.scheme().equals(WORLD) && entry.id().equals(ANYONE);
    }

    static @Nullable List<AclEntry> resolve(List<AclEntry> acl, List<Identity> identities, Workspace keys) {
        long entries = Math.min(acl.size(), ENTRIES_MAX);
        keys.budget().step(entries * (entries + identities.size()));
        return resolve(acl, identities) instanceof List<AclEntry> resolved ? stamped(resolved, keys.auth()) : null;
    }

    /// Returns the ACL in the form in which it is stored: duplicates are removed, and each `auth`
    /// entry is replaced by the identities of the client.
    ///
    /// @return the resolved ACL, or null if the ACL is invalid or too long
    static @Nullable List<AclEntry> resolve(List<AclEntry> acl, List<Identity> identities) {
        if (acl.size() > ENTRIES_MAX) {
            return null;
        }
        var resolved = new ArrayList<AclEntry>(acl.size());
        for (int i = 0; i < acl.size(); i++) {
            var entry = acl.get(i);
            if (acl.indexOf(entry) < i) {
                continue;
            }
            int before = resolved.size();
            if (entry.scheme().equals(AUTH)) {
                addIdentities(entry.permissions(), identities, resolved);
            } else if (isValid(entry)) {
                resolved.add(entry);
            }
            if (resolved.size() == before || resolved.size() > ENTRIES_MAX) {
                return null;
            }
        }
        return resolved.isEmpty() ? null : resolved;
    }

    private static void addIdentities(int permissions, List<Identity> identities, List<AclEntry> to) {
        for (Identity identity : identities) {
            switch (identity.scheme()) {
                case DIGEST, X509, SASL -> to.add(new AclEntry(permissions, identity.scheme(), identity.id()));
                default -> {
                    // Other schemes, such as `ip`, do not authenticate the client.
                }
            }
        }
    }

    private static boolean isValid(AclEntry entry) {
        String id = entry.id();
        return switch (entry.scheme()) {
            case WORLD -> id.equals(ANYONE);
            case DIGEST -> id.indexOf(':') >= 0 && id.indexOf(':') == id.lastIndexOf(':') && !id.endsWith(":");
            case IP -> IpNetwork.isValid(id);
            case X509 -> id.indexOf('=') > 0;
            case SASL -> !id.isEmpty();
            default -> false;
        };
    }
}
