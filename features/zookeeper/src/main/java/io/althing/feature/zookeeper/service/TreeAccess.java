package io.althing.feature.zookeeper.service;

import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.store.StoreView;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import java.util.List;

/// Decides which nodes a caller of the native API may access. Root acts as ZooKeeper's superuser.
/// Any other user needs a role that covers the node, and the node's ACL must also allow the access.
/// The ACL treats the user like a ZooKeeper client that has logged in with the user's password.
record TreeAccess(AuthState auth, Caller caller, List<Identity> identities) {
    private static final List<Identity> SUPER = List.of(new Identity("super", ""));

    static TreeAccess of(StoreView store, Caller caller) {
        AuthState auth = store.auth();
        if (Authorizer.forReads(auth).checkRoot(caller) == null) {
            return new TreeAccess(auth, caller, SUPER);
        }
        String user = caller.user();
        if (user == null) {
            return new TreeAccess(auth, caller, List.of());
        }
        return new TreeAccess(auth, caller, List.of(AclCheck.ofUser(user), new Identity("sasl", user)));
    }

    boolean hasRole(String path) {
        return AclCheck.checkRoleToRead(Authorizer.forReads(auth), caller, path) == null;
    }

    boolean isInAcl(Znode node) {
        return isInAcl(node.acl());
    }

    boolean isInAcl(List<AclEntry> acl) {
        return AclCheck.isAllowed(acl, AclEntry.READ, identities, auth);
    }

    void requireAcl(String path, Znode node) {
        if (!isInAcl(node)) {
            throw ZnodesService.error(ZooKeeperError.NO_AUTH, path);
        }
    }

    /// Converts a node into its message for a response. Password hashes in the ACL are hidden from
    /// everyone except root.
    io.althing.api.v1.Znode shown(String path, Znode node, boolean isStatOnly) {
        List<AclEntry> acl = identities.equals(SUPER)
                ? node.acl()
                : node.acl().stream().map(AclCheck::withoutHash).toList();
        return ZnodeMessages.node(path, node, acl, isStatOnly);
    }
}
