package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryView;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Subspace;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;

/// The state machine that stores the copies of other clusters' registries. Each copy is a subspace
/// with the tables and rules of [RegistryModule]. The leader fetches the changes from each source
/// and proposes them.
public final class DatacentersModule extends TypedStateMachine<DatacenterRequest> {
    public static final int NUMBER = 6;

    /// The maximum number of other data centres. Each takes a connection, and memory on every
    /// member.
    @Limit(of = "other data centres", per = Limit.Per.CLUSTER, unshared = "only root can add them")
    public static final int DATACENTERS_MAX = 64;

    static final Table<String, Datacenter> DATACENTERS = Table.of(1, "datacenters", String.class, Datacenter.class)
            .retention(
                    Retention.automatic("The data centre is no longer configured, and was not followed for an hour."));
    private static final Table<String, Subspace.Rows> COPIES = Table.ofSubspaces(2, "registries", String.class)
            .retention(
                    Retention.automatic("The data centre is no longer configured, and was not followed for an hour."));

    public static final DatacentersModule MACHINE = new DatacentersModule();

    private DatacentersModule() {
        super(NUMBER, "datacenters", DatacenterRequest.class, List.of(DATACENTERS, COPIES));
    }

    static Subspace copyOf(String datacenter) {
        return new Subspace(COPIES, datacenter);
    }

    @Override
    protected RegistryResponse execute(DatacenterRequest request, Workspace keys) {
        return switch (request) {
            case DatacenterRequest.Update update -> update(update, keys);
            case DatacenterRequest.Forget(var name, var ifRevision) -> forget(name, ifRevision, keys);
        };
    }

    private static RegistryResponse update(DatacenterRequest.Update update, Workspace keys) {
        String name = update.datacenter().name();
        if (!name.matches("[a-z0-9_-]{1,63}")) {
            return refused(Reason.INVALID, name);
        }
        var known = DATACENTERS.row(keys, name);
        if ((known == null ? 0 : known.modRevision()) != update.ifRevision()) {
            return refused(Reason.CHANGED, name);
        }
        if (known == null && DATACENTERS.all().count(keys) >= DATACENTERS_MAX) {
            return refused(Reason.TOO_LARGE, name);
        }
        DATACENTERS.put(keys, name, update.datacenter());
        return RegistryModule.COPY.execute(
                new RegistryRequest(update.operations()), copyOf(name).in(keys));
    }

    private static RegistryResponse forget(String name, long ifRevision, Workspace keys) {
        var known = DATACENTERS.row(keys, name);
        if (known == null || known.modRevision() != ifRevision) {
            return refused(Reason.CHANGED, name);
        }
        Workspace copy = copyOf(name).in(keys);
        if (new RegistryView(copy).totals().nodes() > 0) {
            return refused(Reason.TOO_LARGE, name);
        }
        // A registry without nodes still has rows that record its latest changes.
        RegistryModule.COPY.tables().stream()
                .filter(table -> table.existsAt(keys.featureLevel()))
                .forEach(table -> table.all().delete(copy, Integer.MAX_VALUE));
        DATACENTERS.delete(keys, name);
        return new RegistryResponse.Done(keys.revision());
    }

    private static RegistryResponse refused(Reason reason, String name) {
        return new RegistryResponse.Refused(reason, 0, name);
    }

    @Override
    protected boolean takesSpace(DatacenterRequest request) {
        return request instanceof DatacenterRequest.Update update
                && new RegistryRequest(update.operations()).takesSpace();
    }

    @Override
    protected List<RangePermission> permissionsOf(DatacenterRequest request, KeyspaceView keys) {
        return ONLY_CONTROLLERS;
    }

    @Override
    protected void check(KeyspaceView keys) {
        List<String> names = DATACENTERS.all().keys(keys, DATACENTERS_MAX);
        names.forEach(name -> RegistryModule.COPY.checkInvariants(copyOf(name).in(keys)));
        if (names.stream().mapToInt(name -> COPIES.where(name).count(keys)).sum()
                != COPIES.all().count(keys)) {
            throw new IllegalStateException("does not hold: each copy is of a known data centre");
        }
    }
}
