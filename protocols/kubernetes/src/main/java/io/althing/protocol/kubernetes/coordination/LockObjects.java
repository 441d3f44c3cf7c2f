package io.althing.protocol.kubernetes.coordination;

import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceUsage;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.state.Row;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.objects.CollectionReads;
import io.althing.protocol.kubernetes.objects.ObjectSource;
import io.althing.protocol.kubernetes.objects.ObjectView;
import io.althing.protocol.kubernetes.objects.ResourceRoutes;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lists and watches the locks or elections for one request. The user sees only those whose names
/// the cluster's own roles let it read. RBAC bindings and tokens of service accounts grant no
/// access to them.
public final class LockObjects implements ObjectSource {
    public static final List<Resource> KINDS = List.copyOf(LockKind.ALL);

    private static final int PART_OBJECTS = 200;
    private static final Pattern NAME = Pattern.compile("metadata\\.name==?([^,]*)");

    final LockKind kind;
    final StateAccess<CoordinationRequest> access;
    final Caller caller;
    private final ProtocolContext context;
    private final Caller named;
    private final LabelSelector labels;
    private final @Nullable Bytes onlyName;

    private LockObjects(ProtocolContext context, LockKind kind, KubernetesCall call, ResourcePath path) {
        this.context = context;
        this.kind = kind;
        this.access = context.access(CoordinationModule.MACHINE);
        this.caller = call.user().caller();
        this.named = Caller.of(call.user().name());
        this.labels = LabelSelector.parse(call.parameter("labelSelector"));
        String fields = call.parameter("fieldSelector");
        Matcher name = NAME.matcher(fields);
        if (!fields.isEmpty() && !name.matches()) {
            throw ApiStatusException.badRequest("field label not supported: only metadata.name=NAME selects "
                    + kind.type().plural());
        }
        this.onlyName = !path.name().isEmpty()
                ? LockKind.lockName(path.name())
                : fields.isEmpty() ? null : LockKind.lockName(name.group(1));
    }

    public static List<ResourceHandler> handlers(ProtocolContext context, CollectionReads reads) {
        return LockKind.ALL.stream()
                .map(kind -> new ResourceHandler(
                        kind.type(), "", kind.type(), List.of("get", "list", "watch"), (call, path) -> {
                            var objects = new LockObjects(context, kind, call, path);
                            if (ResourceRoutes.accessOf(call, path).verb().equals("get")) {
                                var view = new ObjectView(
                                        call, kind, true, context.member().majorityClock());
                                call.respond(
                                        200,
                                        view.format(),
                                        view.one(objects.list(ListOptions.ALL).join().items().stream()
                                                .findFirst()
                                                .orElseThrow(
                                                        () -> ApiStatusException.notFound(kind.type(), path.name()))
                                                .tree()));
                            } else {
                                reads.serve(call, path, objects);
                            }
                        }))
                .toList();
    }

    @Override
    public Resource resource() {
        return kind;
    }

    boolean isVisible(ResourceId id) {
        ReadPermission permission = ReadPermission.of(PermissionSpace.COORDINATION, id.name());
        return id.resourceType() == kind.resourceType()
                && (onlyName == null || onlyName.equals(id.name()))
                && labels.selects(ObjectJson.object())
                && access.mayRead(caller, permission)
                && access.mayRead(named, permission);
    }

    /// Lists the locks. Each chunk shows the latest state, but reports the revision of the first
    /// chunk, so that a watch from that revision misses no change.
    @Override
    public CompletableFuture<ListPart> list(ListOptions options) {
        if (options.resourceVersionMatch().equals("Exact")) {
            throw ApiStatusException.badRequest(kind.type().plural() + " cannot be listed at an earlier revision");
        }
        String[] token = (options.continueToken().isEmpty() ? "0:" : options.continueToken()).split(":", 2);
        return part(
                Long.parseLong(token[0]),
                token[token.length - 1],
                options.limit() > 0 ? options.limit() : Long.MAX_VALUE);
    }

    private CompletableFuture<ListPart> part(long firstRevision, String token, long left) {
        return access.read(caller, ReadPermission.ANY_USER, keys -> {
            long revision = firstRevision > 0 ? firstRevision : keys.revision();
            var rows = onlyName == null
                    ? RESOURCES.where(kind.resourceType())
                    : RESOURCES.where(kind.resourceType(), onlyName);
            var page = rows.afterToken(keys, token)
                    .page(keys, (int) Math.min(left, PART_OBJECTS), row -> isVisible(row.key()));
            List<EncodedObject> items = page.rows().stream()
                    .map(row -> describe(keys, row, lastChange(keys, row)))
                    .toList();
            String next = page.token();
            if (next.isEmpty() || items.size() == left) {
                return new ListPart(revision, items, next.isEmpty() ? "" : revision + ":" + next, 0, null);
            }
            return new ListPart(revision, items, "", 0, () -> part(revision, next, left - items.size()));
        });
    }

    /// Returns the revision of a lock's last change. The row of the first holder counts too,
    /// because a leader's new value changes only that row.
    private static long lastChange(KeyspaceView keys, Row<ResourceId, ResourceUsage> row) {
        var hold = HOLDS.where(row.key()).first(keys);
        return Math.max(row.modRevision(), hold == null ? 0 : hold.modRevision());
    }

    EncodedObject describe(KeyspaceView keys, Row<ResourceId, ResourceUsage> row, long revision) {
        long createdMillis = context.revisionTimes().firstSeenMillis(row.createRevision(), System.currentTimeMillis());
        return new EncodedObject(kind.describe(keys, row.key().name(), revision, createdMillis));
    }

    @Override
    public CompletableFuture<ObjectWatch> watch(ListOptions options) {
        boolean isFromLatest =
                options.resourceVersion().isEmpty() || options.resourceVersion().equals("0");
        boolean isStreamedList = Boolean.TRUE.equals(options.sendInitialEvents());
        if (!isFromLatest && !isStreamedList) {
            var none = new ListPart(Long.parseLong(options.resourceVersion()), List.of(), "", 0, null);
            return CompletableFuture.completedFuture(new LockWatch(this, context.blockingExecutor(), none, false));
        }
        return list(ListOptions.ALL)
                .thenApply(first -> new LockWatch(
                        this,
                        context.blockingExecutor(),
                        Boolean.FALSE.equals(options.sendInitialEvents())
                                ? new ListPart(first.revision(), List.of(), "", 0, null)
                                : first,
                        isStreamedList));
    }
}
