package io.althing.feature.kubernetes.rbac;

import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.Set;

/// Translates requests into ranges of keys, which the cluster's roles grant. The key of an object
/// is `kubernetes/NAMESPACE/PLURAL.GROUP/NAME`, with `_cluster` for a kind without namespaces.
final class KeyPermissions {
    private static final String ALL = "kubernetes/";
    private static final String NO_NAMESPACE = "_cluster";

    /// These lead to other rights than those on the object that they name.
    private static final Set<String> POWERFUL_VERBS = Set.of("*", "bind", "escalate", "impersonate");

    private KeyPermissions() {}

    /// A write needs the permission to read, too, because its response has the object.
    ///
    /// @param hasNoNamespaces whether the kind is known to have none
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
        // A header or a review can name any namespace, such as shop/pods.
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
