package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;

/// The state machine of the configuration.
public final class ConfigModule implements StateMachineModule {
    public static final int NUMBER = 5;

    /// Members send their own requests as root.
    private static final RangePermission ALL_KEYS = new RangePermission(Access.WRITE, new KeyRange(Bytes.EMPTY, null));

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "config";
    }

    @Override
    public ConfigResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        var request = ConfigCodec.decode(moduleRequest);
        var operations = request.operations();
        if (operations.size() > ConfigRequest.OPERATIONS_MAX) {
            return new ConfigResponse.Refused(
                    ConfigResponse.Reason.TOO_MANY, ConfigRequest.OPERATIONS_MAX, "operations");
        }
        long earlier = AppliedRequests.revision(keys, request.number());
        if (earlier != 0) {
            return new ConfigResponse.Done(earlier);
        }
        // An operation makes all its checks before it changes anything, so a single one needs none.
        var savepoint = operations.size() > 1 ? keys.savepoint() : null;
        var writer = new ConfigWriter(
                keys, request.note().at(keys.timeMillis(request.note().millis())));
        for (int i = 0; i < operations.size(); i++) {
            try {
                writer.execute(operations.get(i));
            } catch (RefusalException e) {
                if (savepoint != null) {
                    savepoint.run();
                }
                return e.response(i);
            }
        }
        AppliedRequests.add(keys, request.number());
        return new ConfigResponse.Done(keys.revision());
    }

    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        return ConfigCodec.decode(moduleRequest).operations().stream()
                .flatMap(ConfigModule::permissions)
                .distinct()
                .toList();
    }

    private static Stream<RangePermission> permissions(ConfigOperation operation) {
        return switch (operation) {
            case ConfigOperation.Publish publish -> release(publish.namespace());
            case ConfigOperation.RollBack rollBack -> release(rollBack.namespace());
            case ConfigOperation.Remove remove -> release(remove.namespace());
            case ConfigOperation.ReleaseDraft release -> release(release.namespace());
            case ConfigOperation.StartCanary start -> release(start.namespace());
            case ConfigOperation.ChangeCanaryRule change -> release(change.namespace());
            case ConfigOperation.EndCanary end -> release(end.namespace());
            case ConfigOperation.SaveDraft save -> of(Access.WRITE, ConfigPermission.DRAFT, save.namespace());
            case ConfigOperation.DeleteDraft delete -> of(Access.WRITE, ConfigPermission.DRAFT, delete.namespace());
            case ConfigOperation.ReviewDraft review -> of(Access.WRITE, ConfigPermission.REVIEW, review.namespace());
            case ConfigOperation.Report report -> of(Access.READ, ConfigPermission.RELEASES, report.namespace());
            case ConfigOperation.PutSettings(var id, var settings, var _) -> settings(id, settings);
            case ConfigOperation.PutDataKey _, ConfigOperation.RunDue _ -> Stream.of(ALL_KEYS);
        };
    }

    private static Stream<RangePermission> settings(NamespaceId id, NamespaceSettings settings) {
        var needed = Stream.<KeyRange>builder();
        needed.add(KeyRange.single(ConfigPermission.SETTINGS.key(id.inCluster(NamespaceId.DEFAULT))));
        if (settings.isPublic()) {
            // All applications get its items.
            needed.add(ConfigPermission.SETTINGS.allOf(id.organisation()));
        }
        var writes = needed.build().map(range -> new RangePermission(Access.WRITE, range));
        var parent = settings.parent();
        if (parent == null) {
            return writes;
        }
        // The items of the parent become readable, in each cluster.
        var inherited =
                ConfigPermission.RELEASES.allOf(parent.organisation(), parent.application(), parent.environment());
        return Stream.concat(writes, Stream.of(new RangePermission(Access.READ, inherited)));
    }

    private static Stream<RangePermission> release(NamespaceId namespace) {
        return of(Access.WRITE, ConfigPermission.RELEASES, namespace);
    }

    private static Stream<RangePermission> of(Access access, ConfigPermission permission, NamespaceId namespace) {
        return Stream.of(new RangePermission(access, KeyRange.single(permission.key(namespace))));
    }

    /// Only reports are attached to leases, and they need no permission to write.
    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return List.of();
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new ConfigInvariants(keys).check();
    }
}
