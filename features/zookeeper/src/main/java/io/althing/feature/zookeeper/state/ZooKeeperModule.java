package io.althing.feature.zookeeper.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state machine of ZooKeeper's data model.
public final class ZooKeeperModule extends TypedStateMachine<ZooKeeperRequest> {
    public static final int NUMBER = 2;
    public static final ZooKeeperModule MACHINE = new ZooKeeperModule();

    /// ZooKeeper's usual `tickTime`.
    private static final long TICK_MILLIS = 2_000;

    /// The maximum number of nodes that one `BeginImport` request deletes. It bounds the work and
    /// the number of events of the request.
    private static final int CLEARED_MAX = 10_000;

    private ZooKeeperModule() {
        super(NUMBER, "zookeeper", ZooKeeperRequest.class, TreeTables.ALL);
    }

    @Override
    public KeyRange authoredKeys() {
        return TreeTables.NODES.all().range();
    }

    @Override
    public HistoryPolicy history() {
        return HistoryPolicy.FOR_PEOPLE;
    }

    @Override
    public boolean grantsSessions() {
        return true;
    }

    @Override
    protected ZooKeeperResponse execute(ZooKeeperRequest request, Workspace keys) {
        return switch (request) {
            case ZooKeeperRequest.CreateSession(var timeout, var password, var client) -> {
                long id = keys.grantLease(leaseTtl(timeout));
                yield attach(id, new SessionRecord(1, timeout.toMillis(), password, client), keys);
            }
            case ZooKeeperRequest.AttachSession(var id, var password, var client) -> {
                var record = TreeTables.SESSIONS.get(keys, id);
                yield record == null || !record.password().equals(password)
                        ? new ZooKeeperResponse.Failed(ZooKeeperError.SESSION_EXPIRED, 0)
                        : attach(id, record.attached(client), keys);
            }
            case ZooKeeperRequest.CloseSession(var session) -> {
                var error = errorOf(session, keys);
                if (error != ZooKeeperError.OK) {
                    yield new ZooKeeperResponse.Failed(error, 0);
                }
                keys.budget().withoutLimit(() -> deleteEphemerals(session.session(), keys));
                keys.endLease(session.session());
                yield new ZooKeeperResponse.Done(new ZnodeTree(keys).zxid(), List.of());
            }
            case ZooKeeperRequest.Write write -> write(write, keys);
            case ZooKeeperRequest.ForceRelease release -> forceRelease(release, keys);
            case ZooKeeperRequest.DeleteDue() -> {
                var tree = new TreeWriter(keys);
                yield deleted(tree, tree.deleteDue());
            }
            case ZooKeeperRequest.BeginImport begin -> {
                var tree = TreeWriter.after(begin.lastZxid(), keys);
                yield deleted(tree, tree.clear(CLEARED_MAX));
            }
            case ZooKeeperRequest.ImportNodes(var nodes) ->
                executeAll(nodes, TreeWriter::restore, new TreeWriter(keys));
            case ZooKeeperRequest.CopyNodes copy -> NodeCopy.execute(copy, keys);
            case ZooKeeperRequest.DeleteImported(var paths) ->
                executeAll(paths, TreeWriter::deleteImported, new TreeWriter(keys));
        };
    }

    /// Returns the TTL of a session's lease: the session timeout plus a margin of half the timeout,
    /// but at most one tick.
    ///
    /// The margin is needed because the timeout counts from the client's last request, while a
    /// member renews the lease up to a second later, or not at all if it fails first. The margin is
    /// at most one tick, as in ZooKeeper, because a client that replaces a failed client must wait
    /// until the old ephemeral nodes are deleted.
    private static Duration leaseTtl(Duration sessionTimeout) {
        return sessionTimeout.plusMillis(Math.min(sessionTimeout.toMillis() / 2, TICK_MILLIS));
    }

    private static ZooKeeperResponse attach(long id, SessionRecord record, Workspace keys) {
        TreeTables.SESSIONS.put(keys, id, record, id);
        return new ZooKeeperResponse.Attached(new SessionAttachment(id, record.attachment()), record.timeoutMillis());
    }

    private static ZooKeeperError errorOf(SessionAttachment session, KeyspaceView keys) {
        var record = TreeTables.SESSIONS.get(keys, session.session());
        if (record == null) {
            return ZooKeeperError.SESSION_EXPIRED;
        }
        return record.attachment() == session.attachment() ? ZooKeeperError.OK : ZooKeeperError.SESSION_MOVED;
    }

    private static ZooKeeperResponse write(ZooKeeperRequest.Write write, Workspace keys) {
        var error = write.session().equals(SessionAttachment.NONE) ? ZooKeeperError.OK : errorOf(write.session(), keys);
        if (error != ZooKeeperError.OK) {
            return new ZooKeeperResponse.Failed(error, 0);
        }
        long session = write.session().session();
        return executeAll(
                write.operations(),
                (tree, operation) -> tree.execute(operation, session, write.identities()),
                new TreeWriter(keys));
    }

    private static ZooKeeperResponse forceRelease(ZooKeeperRequest.ForceRelease release, Workspace keys) {
        var node = new ZnodeTree(keys).node(release.path());
        if (node == null || node.kind() != NodeKind.EPHEMERAL || node.czxid() != release.czxid()) {
            throw Refusal.Kind.ABORTED.because("the node of this holder no longer exists");
        }
        var tree = new TreeWriter(keys);
        tree.delete(release.path());
        return deleted(tree, List.of(release.path()));
    }

    private interface Step<T> {
        ZooKeeperResponse.OperationResult execute(TreeWriter tree, T operation);
    }

    /// Executes the operations in order. If one fails, returns a refusal, so that none of them
    /// takes effect.
    private static <T> ZooKeeperResponse executeAll(List<T> operations, Step<T> step, TreeWriter tree) {
        var results = new ArrayList<ZooKeeperResponse.OperationResult>(operations.size());
        try {
            for (T operation : operations) {
                results.add(step.execute(tree, operation));
            }
        } catch (TreeWriter.RefusedException e) {
            return new ZooKeeperResponse.Failed(e.error(), results.size());
        }
        return new ZooKeeperResponse.Done(tree.end(), results);
    }

    private static ZooKeeperResponse deleted(TreeWriter tree, List<String> paths) {
        var results = paths.stream()
                .map(path -> new ZooKeeperResponse.OperationResult(path, null))
                .toList();
        return new ZooKeeperResponse.Done(tree.end(), results);
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        deleteEphemerals(lease, keys);
    }

    private static void deleteEphemerals(long session, Workspace keys) {
        List<String> paths = new ZnodeTree(keys).ephemerals(session);
        if (!paths.isEmpty()) {
            var tree = new TreeWriter(keys);
            tree.deleteEphemerals(paths);
            tree.end();
        }
    }

    /// Returns the permissions that a request needs. Permissions refer to a node by its path: see
    /// [AclCheck#checkRoleToRead].
    @Override
    protected List<RangePermission> permissionsOf(ZooKeeperRequest request, KeyspaceView keys) {
        return switch (request) {
            case ZooKeeperRequest.Write write ->
                write.operations().stream().map(ZooKeeperModule::permission).toList();
            case ZooKeeperRequest.ForceRelease(var path, var _) ->
                List.of(permission(new TreeOperation.Delete(path, TreeOperation.ANY_VERSION)));
            case ZooKeeperRequest.BeginImport _,
                    ZooKeeperRequest.ImportNodes _,
                    ZooKeeperRequest.DeleteImported _,
                    ZooKeeperRequest.CopyNodes _ ->
                List.of(new RangePermission(
                        RangePermission.Access.WRITE, KeyRange.prefix(Bytes.utf8(ZnodePaths.ROOT))));
            case ZooKeeperRequest.CreateSession _, ZooKeeperRequest.AttachSession _, ZooKeeperRequest.CloseSession _ ->
                List.of();
            case ZooKeeperRequest.DeleteDue _ -> ONLY_CONTROLLERS;
        };
    }

    /// Returns the priority of a request. Creating, attaching and closing sessions get the highest
    /// priority. All other requests get the ordinary priority.
    @Override
    protected WorkClass workClassOf(ZooKeeperRequest request) {
        return switch (request) {
            case ZooKeeperRequest.CreateSession _, ZooKeeperRequest.AttachSession _, ZooKeeperRequest.CloseSession _ ->
                WorkClass.LIVENESS;
            default -> WorkClass.ORDINARY;
        };
    }

    @Override
    protected boolean isAlwaysOrdinary(Class<?> requestType) {
        return requestType == ZooKeeperRequest.Write.class;
    }

    @Override
    protected boolean takesSpace(ZooKeeperRequest request) {
        if (request instanceof ZooKeeperRequest.Write write) {
            for (TreeOperation each : write.operations()) {
                if (!(each instanceof TreeOperation.Delete || each instanceof TreeOperation.CheckVersion)) {
                    return true;
                }
            }
        }
        return request instanceof ZooKeeperRequest.ImportNodes || request instanceof ZooKeeperRequest.CopyNodes;
    }

    @Override
    protected @Nullable AuditAction auditOf(ZooKeeperRequest request) {
        if (request instanceof ZooKeeperRequest.BeginImport begin) {
            return new AuditAction("znode.import", ZnodePaths.ROOT, begin.source());
        }
        if (!(request instanceof ZooKeeperRequest.Write write)
                || write.operations().isEmpty()) {
            return null;
        }
        TreeOperation first = write.operations().getFirst();
        String type = switch (first) {
            case TreeOperation.Create _ -> "znode.create";
            case TreeOperation.Delete _ -> "znode.delete";
            case TreeOperation.SetData _, TreeOperation.SetAcl _, TreeOperation.CheckVersion _ -> "znode.set";
        };
        int others = write.operations().size() - 1;
        return new AuditAction(type, first.path(), others == 0 ? "" : "and " + others + " more");
    }

    @Override
    public boolean isGranted(RangePermission needed, UserPermissions granted) {
        var below = AclCheck.keysBelow(needed.range().from().toString());
        return granted.includes(needed)
                || needed.range().isSingle() && granted.includes(new RangePermission(needed.access(), below));
    }

    private static RangePermission permission(TreeOperation operation) {
        var path = Bytes.utf8(operation.path());
        boolean isSequential = operation instanceof TreeOperation.Create create && create.isSequential();
        return new RangePermission(
                operation instanceof TreeOperation.CheckVersion
                        ? RangePermission.Access.READ
                        : RangePermission.Access.WRITE,
                isSequential ? KeyRange.prefix(path) : KeyRange.single(path));
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return new ZnodeTree(keys).ephemerals(lease).stream().map(Bytes::utf8).toList();
    }

    @Override
    protected void check(KeyspaceView keys) {
        new TreeTables.Invariants(keys).check();
    }

    /// Returns how a team's nodes are restored.
    public static TeamRestore teamRestore() {
        return TeamRestore.of()
                .derived(TreeTables.DUE_NODES)
                .rewritten(
                        TreeTables.LARGE_DATA,
                        (keys, path, data) -> rewrite(keys, tree -> tree.rewriteLarge(path, data)))
                .rewritten(TreeTables.NODES, (keys, key, node) -> rewrite(keys, tree -> tree.rewrite(key.path(), node)))
                .rewritten(
                        TreeTables.CHILD_COUNTS,
                        (keys, path, counts) -> rewrite(keys, tree -> tree.rewriteCounts(path, counts)));
    }

    private static void rewrite(Workspace keys, Consumer<NodeRestore> change) {
        var writer = new TreeWriter(keys);
        change.accept(new NodeRestore(keys, new ZnodeTree(keys), writer));
        // All teams share the row with the events.
        keys.runOnAccount(0, writer::end);
    }

    /// Restores the nodes of a team.
    private record NodeRestore(Workspace keys, ZnodeTree tree, TreeWriter writer) {
        /// Gives a node its earlier ACL and data, or deletes it. Versions and zxids grow, and
        /// watchers are notified. Large data must have been restored before.
        void rewrite(String path, @Nullable NodeRecord wanted) {
            var node = tree.node(path);
            if (wanted == null) {
                TeamRestore.require(!TreeWriter.parent(path).equals(ZnodePaths.ROOT), "the team's own node stays");
                TeamRestore.require(
                        tree.childCounts(path, writer.existing(path)).current() == 0, "the node has live children");
                writer.delete(path);
                return;
            }
            Bytes data = wanted.content().isLarge()
                    ? TreeTables.LARGE_DATA.get(keys, path)
                    : wanted.content().inline();
            TeamRestore.require(
                    ZnodePaths.isValidPath(path)
                            && wanted.kind() != NodeKind.EPHEMERAL
                            && wanted.dataLength() == (data == null ? 0 : data.length()),
                    "the node is malformed, or lacks its data");
            if (node == null) {
                String parentPath = TreeWriter.parent(path);
                var parent = tree.node(parentPath);
                TeamRestore.require(
                        parent != null && parent.kind() != NodeKind.EPHEMERAL,
                        "the parent is missing, or is ephemeral now");
                var siblings = tree.childCounts(parentPath, writer.existing(parentPath));
                var content = NodeRecord.Content.of(
                        writer.zxid,
                        keys.time().dates().startOf(wanted.ttlMillis()),
                        wanted.content().version(),
                        data);
                var created = new NodeRecord(
                                writer.zxid,
                                wanted.ctimeMillis(),
                                wanted.kind(),
                                wanted.ttlMillis(),
                                0,
                                wanted.aversion(),
                                wanted.ownAcl(),
                                content)
                        .timed(keys.time());
                writer.putWithData(path, created, data);
                writer.schedule(
                        path, TreeWriter.NEVER, TreeWriter.dueMillis(created, new ChildCounts(0, 0, writer.zxid)));
                writer.putChildCounts(
                        parentPath,
                        writer.existing(parentPath),
                        siblings,
                        writer.afterLostWrites(siblings).afterCreation(writer.zxid));
                writer.events.add(new TreeEvent(TreeEvent.Type.CREATED, path));
                writer.quotas.add(path, created.dataLength(), 1);
                return;
            }
            if (!node.acl().equals(wanted.acl())) {
                writer.put(
                        path,
                        node.withAcl(TreeWriter.nextVersion(node.aversion(), TreeOperation.ANY_VERSION), wanted.acl()));
            }
            if (!Objects.equals(tree.data(path, node), data)) {
                writer.replaceData(path, writer.existing(path), data, TreeOperation.ANY_VERSION);
            }
        }

        /// Restores the large data of a node, which may not exist yet.
        void rewriteLarge(String path, @Nullable Bytes data) {
            var node = tree.node(path);
            TeamRestore.require(node == null || node.kind() != NodeKind.EPHEMERAL, "the node is ephemeral now");
            if (node == null) {
                TeamRestore.copy(TreeTables.LARGE_DATA, keys, path, data);
            } else if (data != null) {
                writer.replaceData(path, node, data, TreeOperation.ANY_VERSION);
            }
        }

        /// Raises the number of a node's next sequential child. It never goes back.
        void rewriteCounts(String path, @Nullable ChildCounts wanted) {
            if (wanted != null && tree.node(path) instanceof NodeRecord node) {
                var counts = tree.childCounts(path, node);
                if (wanted.created() > counts.created()) {
                    writer.putChildCounts(
                            path, node, counts, new ChildCounts(wanted.created(), counts.current(), counts.pzxid()));
                }
            }
        }
    }
}
