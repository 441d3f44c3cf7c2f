package io.althing.feature.kubernetes.rbac;

import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Set;

/// Checks requests against the key permissions of the cluster's own roles. The key of an object is
/// `kubernetes/NAMESPACE/PLURAL.GROUP/NAME`, with `_cluster` as the namespace of a cluster-scoped
/// kind.
final class KeyPermissions {
    private static final String ALL = "kubernetes/";
    private static final String NO_NAMESPACE = "_cluster";

    /// Verbs that give more rights than access to the named object. They need permission for the
    /// whole namespace.
    private static final Set<String> POWERFUL_VERBS = Set.of("*", "bind", "escalate", "impersonate");

    private KeyPermissions() {}

    /// Returns whether the user's key permissions allow a request. A write also needs the read
    /// permission, because its response contains the object.
    ///
    /// @param hasNoNamespaces whether the kind is known to be cluster-scoped
    static boolean allows(Authorizer authorizer, String user, AccessRequest request, boolean hasNoNamespaces) {
        return allows(authorizer, user, request, range(request, request.namespace()))
                || hasNoNamespaces
                        && !POWERFUL_VERBS.contains(request.verb())
                        && allows(authorizer, user, request, range(request, NO_NAMESPACE));
    }

    private static boolean allows(Authorizer authorizer, String user, AccessRequest request, KeyRange range) {
        Caller caller = Caller.of(user);
        return authorizer.checkRead(caller, range) == null
                && (request.isRead() || authorizer.checkWrite(caller, range) == null);
    }

    private static KeyRange range(AccessRequest request, String namespace) {
        // A header or a review can name any namespace. One with a slash, such as shop/pods, must not match a
        // narrower key range.
        if (namespace.isEmpty() || namespace.contains("/")) {
            return KeyRange.prefix(Bytes.utf8(ALL));
        }
        String scope = ALL + namespace + "/";
        if (POWERFUL_VERBS.contains(request.verb())
                || request.group().equals("*")
                || request.plural().equals("*")) {
            return KeyRange.prefix(Bytes.utf8(scope));
        }
        String kind = scope + request.plural() + (request.group().isEmpty() ? "" : "." + request.group()) + "/";
        return request.name().isEmpty()
                ? KeyRange.prefix(Bytes.utf8(kind))
                : KeyRange.single(Bytes.utf8(kind + request.name()));
    }
}
