package io.althing.store.command;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import java.util.List;

/// Tells the [Authorizer] which permissions the state machine modules require. The answers can
/// depend on the current content of the modules' keyspaces.
public interface ModulePermissions {
    /// An instance that consults no module. Use it only to check operations on the keys of clients.
    ModulePermissions NONE = new ModulePermissions() {
        @Override
        public List<RangePermission> of(Command.ModuleRequest moduleRequest) {
            return RangePermission.writing(moduleRequest.names());
        }

        @Override
        public List<RangePermission> ofLease(long lease) {
            return List.of();
        }
    };

    /// The permissions that a request needs.
    List<RangePermission> of(Command.ModuleRequest moduleRequest);

    /// Returns whether a user's permissions satisfy one needed permission, by the rules of the
    /// given module.
    default boolean isGranted(int module, RangePermission needed, UserPermissions granted) {
        return granted.includes(needed);
    }

    /// Returns the permissions, from all modules, that a caller needs to end the lease.
    List<RangePermission> ofLease(long lease);

    /// Returns whether [io.althing.store.auth.DerivedNames] applies. It does not apply to commands
    /// at feature level 1.
    default boolean knowsDerivedNames() {
        return true;
    }

    /// Returns whether [Authorizer#isLeaseConcealed] applies, which it does from feature level 3 on.
    default boolean concealsLeases() {
        return false;
    }

    /// Returns whether a member of the cluster has this name.
    default boolean isMember(String name) {
        return false;
    }

    /// Returns all permissions of a user, including those of roles that a module derives.
    default UserPermissions ofUser(AuthState auth, String user) {
        return auth.allPermissions(user);
    }
}
