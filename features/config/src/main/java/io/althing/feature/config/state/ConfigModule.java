package io.althing.feature.config.state;

import io.althing.feature.config.state.model.ChangeNote;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of the configuration.
public final class ConfigModule extends TypedStateMachine<ConfigRequest> {
    public static final int NUMBER = 5;
    public static final ConfigModule MACHINE = new ConfigModule();

    private ConfigModule() {
        super(NUMBER, "config", ConfigRequest.class, ConfigTables.ALL);
    }

    @Override
    public KeyRange authoredKeys() {
        return ConfigTables.RELEASES.all().range();
    }

    @Override
    protected ModuleResponse execute(ConfigRequest request, Workspace keys) {
        if (request.operations().size() > ConfigRequest.OPERATIONS_MAX) {
            throw ConfigRefusal.tooMany();
        }
        if (AppliedRequests.find(keys, keys.team(), request.number()) instanceof AppliedRequests.Applied earlier) {
            return request.fingerprint() != null && earlier.fingerprint() instanceof ConfigRequest.Fingerprint first
                    ? new ConfigRequest.NumberKnown(earlier.revision(), first)
                    : new ConfigChanged(earlier.revision());
        }
        var writer = new ConfigWriter(keys, new ChangeNote(request.user(), keys.calendarMillis(), request.reason()));
        request.operations().forEach(writer::execute);
        AppliedRequests.add(keys, request.number(), request.fingerprint());
        return writer.deferred().isEmpty()
                ? new ConfigChanged(keys.revision())
                : new NamespaceCopy.Deferred(writer.deferred());
    }

    @Override
    protected boolean takesSpace(ConfigRequest request) {
        return request.operations().stream()
                .anyMatch(operation -> operation instanceof ConfigOperation.Publish
                        || operation instanceof ConfigOperation.RollBack
                        || operation instanceof ConfigOperation.SaveDraft
                        || operation instanceof ConfigOperation.StartCanary
                        || operation instanceof ConfigOperation.CopyNamespaces
                        || operation instanceof ConfigOperation.PutSettings);
    }

    @Override
    protected boolean isAlwaysOrdinary(Class<?> operationType) {
        return true;
    }

    @Override
    protected @Nullable AuditAction auditOf(ConfigRequest request) {
        return ConfigAudit.of(request);
    }

    @Override
    protected List<RangePermission> permissionsOf(ConfigRequest request, KeyspaceView keys) {
        return request.operations().stream()
                .flatMap(ConfigModule::needed)
                .distinct()
                .toList();
    }

    private static Stream<RangePermission> needed(ConfigOperation operation) {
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
            case ConfigOperation.PutDataKey _,
                    ConfigOperation.CopyNamespaces _,
                    ConfigOperation.RunDue _,
                    ConfigOperation.DeleteEmpty _ -> ONLY_CONTROLLERS.stream();
        };
    }

    private static Stream<RangePermission> settings(NamespaceId id, NamespaceSettings settings) {
        var needed = Stream.<KeyRange>builder();
        needed.add(KeyRange.single(ConfigPermission.SETTINGS.environmentKey(id.inCluster(NamespaceId.DEFAULT))));
        if (settings.isPublic()) {
            // A public namespace affects all applications, so this needs the permission for all of them.
            needed.add(ConfigPermission.SETTINGS.allInEnvironment(id.environment(), id.organisation()));
        }
        var writes = needed.build().map(range -> new RangePermission(Access.WRITE, range));
        var parent = settings.parent();
        if (parent == null) {
            return writes;
        }
        // Inheriting reveals the parent's items in every cluster, so the caller must be allowed to read them.
        var inherited = ConfigPermission.RELEASES.allInEnvironment(
                parent.environment(), parent.organisation(), parent.application(), parent.environment());
        return Stream.concat(writes, Stream.of(new RangePermission(Access.READ, inherited)));
    }

    private static Stream<RangePermission> release(NamespaceId namespace) {
        return of(Access.WRITE, ConfigPermission.RELEASES, namespace);
    }

    private static Stream<RangePermission> of(Access access, ConfigPermission permission, NamespaceId namespace) {
        return Stream.of(new RangePermission(access, KeyRange.single(permission.environmentKey(namespace))));
    }

    /// Accepts both keys of a permission; see [ConfigPermission].
    @Override
    public boolean isGranted(RangePermission needed, UserPermissions granted) {
        return granted.includes(needed)
                || granted.includes(new RangePermission(needed.access(), ConfigPermission.byPath(needed.range())));
    }

    /// Returns no names. Only reports are attached to leases, and reports need no write permission.
    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return List.of();
    }

    @Override
    protected void check(KeyspaceView keys) {
        new ConfigInvariants(keys).check();
    }
}
