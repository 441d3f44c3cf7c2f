package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.RequestLimits.RefusedException;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.List;

/// The state machine of the service registry.
public final class RegistryModule implements StateMachineModule {
    public static final int NUMBER = 3;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "registry";
    }

    /// Every call of a client can look instances up.
    @Override
    public KeyspaceOptions keyspaceOptions() {
        return KeyspaceOptions.RESIDENT;
    }

    @Override
    public RegistryResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        var operations = RegistryCodec.decode(moduleRequest).operations();
        if (operations.size() > RegistryRequest.OPERATIONS_MAX) {
            return new RegistryResponse.Refused(RegistryResponse.Reason.TOO_LARGE, RegistryRequest.OPERATIONS_MAX, "");
        }
        // An operation makes all its checks before it changes anything, so a single one needs none.
        var savepoint = operations.size() > 1 ? keys.savepoint() : null;
        var writer = new RegistryWriter(keys);
        for (int i = 0; i < operations.size(); i++) {
            try {
                writer.execute(operations.get(i));
            } catch (RefusedException e) {
                if (savepoint != null) {
                    savepoint.run();
                }
                return e.response(i);
            }
        }
        SpellingIndex.complete(keys);
        return new RegistryResponse.Done(keys.revision());
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        new RegistryWriter(keys).leaseEnded(lease, isExpiry);
    }

    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        var names = new RegistryNames(keys);
        RegistryCodec.decode(moduleRequest).operations().forEach(names::add);
        return names.permissions();
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        var names = new RegistryNames(keys);
        keys.leaseKeys(lease).forEach(names::addOfKey);
        return names.all();
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new RegistryInvariants(keys, true).check();
    }

    /// As [#checkInvariants], for the copy of another cluster's registry, which has no timers.
    public static void checkInvariantsOfCopy(KeyspaceView keys) {
        new RegistryInvariants(keys, false).check();
    }
}
