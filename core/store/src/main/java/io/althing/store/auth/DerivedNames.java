package io.althing.store.auth;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks the permissions for names that begin with the name of one team, but belong to another
/// owner. Without this class, the team `shop` would get these names by their prefix:
///
/// - A Kubernetes Service `shop-gw` in the namespace `bank` appears in the registry as a service
///   and a node, which are both named `shop-gw.bank.svc`. They belong to the team `bank`.
/// - A member named `shop-1` appears as a node. That node and its sessions belong to the whole
///   cluster.
///
/// Nothing changes for a user who is in no team.
public final class DerivedNames {
    private static final KeyRange SERVICE = KeyRange.prefix(Bytes.utf8("service/"));
    private static final KeyRange NODE = KeyRange.prefix(Bytes.utf8("node/"));
    private static final KeyRange SESSION = KeyRange.prefix(Bytes.utf8("session/"));
    private static final Pattern KUBERNETES =
            Pattern.compile("(service|node)/([a-z0-9-]++)\\.([a-z0-9-]++)\\.svc", Pattern.CASE_INSENSITIVE);

    private DerivedNames() {}

    /// Returns a key that begins with the name of the owner, such as `service/bank-svc/shop-gw` for
    /// `service/shop-gw.bank.svc`. Keys that are not those of a Kubernetes Service stay as they
    /// are.
    public static Bytes ownerFirst(Bytes key) {
        Matcher parts = KUBERNETES.matcher(key.toString());
        return parts.matches() ? Bytes.utf8(parts.replaceFirst("$1/$3-svc/$2").toLowerCase(Locale.ROOT)) : key;
    }

    /// Returns whether a user has a permission for a range.
    ///
    /// @param isMember tests whether a member of the cluster has a name
    /// @param isGranted tests whether the user's roles grant the permission for a range
    public static boolean allows(
            AuthState auth, String user, KeyRange range, Predicate<String> isMember, Predicate<KeyRange> isGranted) {
        Bytes key = range.from();
        if (!(SERVICE.contains(key) || NODE.contains(key) || SESSION.contains(key)) || !range.isSingle()) {
            return isGranted.test(range);
        }
        String[] kindAndName = key.toString().split("/", 2);
        Bytes ofOwner = !SERVICE.contains(key) && isMember.test(kindAndName[1])
                ? Bytes.utf8(kindAndName[0] + "/")
                : ownerFirst(key);
        if (ofOwner.equals(key) || auth.teams().ofUser(user).isEmpty()) {
            return isGranted.test(range);
        }
        // A grant of the key itself counts too, unless it may be only the prefix of the user's team.
        boolean looksOwn = auth.teams().ofName(kindAndName[1]) instanceof Team team
                && auth.teams().ofUser(user).contains(team);
        return isGranted.test(KeyRange.single(ofOwner)) || !looksOwn && isGranted.test(range);
    }
}
