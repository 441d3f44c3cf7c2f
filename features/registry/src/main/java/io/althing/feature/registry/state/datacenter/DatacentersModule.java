package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.Command;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.List;

/// The state machine of the copies: each is a registry with the rules of [RegistryModule], in a part
/// of this module's keyspace. The leader brings the changes of its source.
public final class DatacentersModule implements StateMachineModule {
    public static final int NUMBER = 6;

    /// Each takes a connection and memory of all members.
    public static final int DATACENTERS_MAX = 64;

    private static final int NAME_LENGTH_MAX = 63;

    /// A registry without nodes still has the keys of its last changes.
    private static final int REVISIONS_MAX = 16;

    private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

    private final RegistryModule registry = new RegistryModule();

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "datacenters";
    }

    /// Every call of a client can look instances up.
    @Override
    public KeyspaceOptions keyspaceOptions() {
        return KeyspaceOptions.RESIDENT;
    }

    @Override
    public RegistryResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        return switch (DatacenterRequest.decode(moduleRequest)) {
            case DatacenterRequest.Update update -> update(update, keys);
            case DatacenterRequest.Forget(var name, var ifRevision) -> {
                var pair = keys.get(DatacenterKeys.datacenter(name));
                if (pair == null || pair.modRevision() != ifRevision) {
                    yield refused(Reason.CHANGED, name);
                }
                if (new CopyKeys(DatacenterKeys.copy(name), keys).count(ALL_KEYS) > REVISIONS_MAX) {
                    yield refused(Reason.TOO_LARGE, name);
                }
                deleteAll(keys, DatacenterKeys.copy(name));
                keys.delete(pair.key());
                yield new RegistryResponse.Done(keys.revision());
            }
        };
    }

    private static void deleteAll(Workspace keys, KeyPrefix prefix) {
        for (KeyValue pair : keys.range(KeyRange.prefix(prefix.bytes()), Integer.MAX_VALUE)) {
            keys.delete(pair.key());
        }
    }

    private RegistryResponse update(DatacenterRequest.Update update, Workspace keys) {
        var datacenter = update.datacenter();
        String name = datacenter.name();
        if (!name.matches("[a-z0-9_-]{1," + NAME_LENGTH_MAX + "}")) {
            return refused(Reason.INVALID, name);
        }
        var key = DatacenterKeys.datacenter(name);
        var pair = keys.get(key);
        if ((pair == null ? 0 : pair.modRevision()) != update.ifRevision()) {
            return refused(Reason.CHANGED, name);
        }
        if (pair == null && keys.count(DatacenterKeys.DATACENTERS) >= DATACENTERS_MAX) {
            return refused(Reason.TOO_LARGE, name);
        }
        if (!update.operations().isEmpty()) {
            var changes = new RegistryRequest(update.operations()).command();
            var response = registry.apply(changes, new CopyWorkspace(DatacenterKeys.copy(name), keys));
            if (response.isRefusal()) {
                return response;
            }
        }
        var out = new ByteWriter(64);
        DatacenterKeys.write(out, datacenter);
        keys.put(key, Bytes.wrap(out.toByteArray()));
        return new RegistryResponse.Done(keys.revision());
    }

    private static RegistryResponse refused(Reason reason, String name) {
        return new RegistryResponse.Refused(reason, 0, name);
    }

    /// Members send their requests as root.
    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        return List.of(new RangePermission(RangePermission.Access.WRITE, ALL_KEYS));
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new DatacentersView(keys)
                .all()
                .forEach(each -> RegistryModule.checkInvariantsOfCopy(
                        new CopyKeys(DatacenterKeys.copy(each.value().name()), keys)));
    }
}
