package io.althing.store.command;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.data.Bytes;
import java.util.List;

/// What state machine modules require of callers, in one state of their keyspaces.
public interface ModulePermissions {
    /// For operations on clients' keys only.
    ModulePermissions NONE = new ModulePermissions() {
        @Override
        public List<RangePermission> of(Command.ModuleRequest moduleRequest) {
            return RangePermission.writing(moduleRequest.names());
        }

        @Override
        public List<Bytes> namesOf(long lease) {
            return List.of();
        }
    };

    /// The permissions that a request needs.
    List<RangePermission> of(Command.ModuleRequest moduleRequest);

    /// Whether a user has one of these permissions, as the module with this number judges it.
    default boolean isGranted(int module, RangePermission needed, UserPermissions granted) {
        return granted.includes(needed);
    }

    /// The names in all modules that a caller must be allowed to write to end a lease.
    List<Bytes> namesOf(long lease);
}
