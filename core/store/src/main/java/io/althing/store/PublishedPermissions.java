package io.althing.store;

import io.althing.store.auth.DerivedRoles;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.ModulePermissions;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;

/// Determines the permissions that requests to modules need, based on the published state. The
/// apply thread uses [ModuleApplier] instead, which looks at the pending state.
record PublishedPermissions(StateMachineModules modules, StoreView store)
        implements ModulePermissions, DerivedRoles.Source {
    @Override
    public List<RangePermission> permissionsOfRole(int module, String role) {
        var found = modules.find(module);
        return found == null ? List.of() : store.read(module, keys -> found.permissionsOfRole(role, keys));
    }

    @Override
    public List<RangePermission> of(Command.ModuleRequest moduleRequest) {
        var module = modules.find(moduleRequest.module());
        return module == null
                ? NONE.of(moduleRequest)
                : store.read(module.number(), keys -> module.permissions(moduleRequest, keys));
    }

    @Override
    public List<RangePermission> ofLease(long lease) {
        var needed = new ArrayList<RangePermission>();
        for (StateMachineModule module : modules.all()) {
            needed.addAll(
                    module.leaseSpace().writing(store.read(module.number(), keys -> module.namesOf(lease, keys))));
        }
        return needed;
    }

    @Override
    public boolean concealsLeases() {
        return store.membership().featureLevel() >= FeatureLevel.THIRD;
    }

    @Override
    public boolean isMember(String name) {
        return store.membership().hasMemberNamed(name);
    }

    @Override
    public boolean isGranted(int module, RangePermission needed, UserPermissions granted) {
        var found = modules.find(module);
        return found == null ? granted.includes(needed) : found.isGranted(needed, granted);
    }
}
