package io.althing.feature.zookeeper.state;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserPermissions;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The state machine of ZooKeeper's data model.
public final class ZooKeeperModule implements StateMachineModule {
    public static final int NUMBER = 2;

    /// ZooKeeper's usual `tickTime`.
    private static final long TICK_MILLIS = 2_000;

    /// Bounds the work and the events of one request.
    private static final int CLEARED_MAX = 10_000;

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "zookeeper";
    }

    /// Each request reads several small values. ZooKeeper keeps its tree in memory, too.
    @Override
    public KeyspaceOptions keyspaceOptions() {
        return KeyspaceOptions.RESIDENT;
    }

    @Override
    public ZooKeeperResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        return switch (RequestCodec.decode(moduleRequest)) {
            case ZooKeeperRequest.CreateSession(var timeout, var password, var client) -> {
                long id = keys.grantLease(leaseTtl(timeout));
                yield attach(id, new SessionRecord(1, timeout.toMillis(), password, client), keys);
            }
            case ZooKeeperRequest.AttachSession(var id, var password, var client) -> {
                var pair = keys.get(TreeKeys.session(id));
                var record = pair == null ? null : SessionRecord.decode(pair.value());
                yield record == null || !record.password().equals(password)
                        ? new ZooKeeperResponse.Failed(ZooKeeperError.SESSION_EXPIRED, 0)
                        : attach(id, record.attached(client), keys);
            }
            case ZooKeeperRequest.CloseSession(var session) -> {
                var error = check(session, keys);
                if (error != ZooKeeperError.OK) {
                    yield new ZooKeeperResponse.Failed(error, 0);
                }
                deleteEphemerals(session.session(), keys);
                keys.endLease(session.session());
                yield new ZooKeeperResponse.Done(new ZnodeTree(keys).zxid(), List.of());
            }
            case ZooKeeperRequest.Write write -> write(write, keys);
            case ZooKeeperRequest.DeleteDue(var timeMillis, var paths) -> {
                // A leader that another has replaced may be ahead.
                var tree = new TreeWriter(keys, Math.min(timeMillis, keys.timeMillis(timeMillis)));
                yield deleted(tree, paths.stream().filter(tree::deleteDue).toList());
            }
            case ZooKeeperRequest.BeginImport(var lastZxid) -> {
                var tree = new TreeWriter(keys, 0, lastZxid);
                yield deleted(tree, tree.clear(CLEARED_MAX));
            }
            case ZooKeeperRequest.ImportNodes(var nodes) ->
                execute(nodes, TreeWriter::restore, new TreeWriter(keys, 0), keys);
            case ZooKeeperRequest.DeleteImported(var paths) ->
                execute(paths, TreeWriter::deleteImported, new TreeWriter(keys, 0), keys);
        };
    }

    /// Longer than the timeout, which counts from the last request. Members renew leases up to a
    /// second later, and not at all if they fail before. ZooKeeper is late by up to a tick, too, and
    /// by no more: clients that replace a failed one wait for its ephemeral nodes that long.
    private static Duration leaseTtl(Duration sessionTimeout) {
        return sessionTimeout.plusMillis(Math.min(sessionTimeout.toMillis() / 2, TICK_MILLIS));
    }

    private static ZooKeeperResponse attach(long id, SessionRecord record, Workspace keys) {
        keys.put(TreeKeys.session(id), record.encode(), id);
        return new ZooKeeperResponse.Attached(new SessionAttachment(id, record.attachment()), record.timeoutMillis());
    }

    private static ZooKeeperError check(SessionAttachment session, KeyspaceView keys) {
        var pair = keys.get(TreeKeys.session(session.session()));
        if (pair == null) {
            return ZooKeeperError.SESSION_EXPIRED;
        }
        return SessionRecord.attachment(pair.value()) == session.attachment()
                ? ZooKeeperError.OK
                : ZooKeeperError.SESSION_MOVED;
    }

    private static ZooKeeperResponse write(ZooKeeperRequest.Write write, Workspace keys) {
        var error = write.session().equals(SessionAttachment.NONE) ? ZooKeeperError.OK : check(write.session(), keys);
        if (error != ZooKeeperError.OK) {
            return new ZooKeeperResponse.Failed(error, 0);
        }
        long session = write.session().session();
        return execute(
                write.operations(),
                (tree, operation) -> tree.execute(operation, session, write.identities()),
                new TreeWriter(keys, keys.timeMillis(write.timeMillis())),
                keys);
    }

    private interface Step<T> {
        ZooKeeperResponse.OperationResult execute(TreeWriter tree, T operation);
    }

    /// Executes all operations, or none.
    private static <T> ZooKeeperResponse execute(List<T> operations, Step<T> step, TreeWriter tree, Workspace keys) {
        // An operation makes all its checks before it changes anything, so a single one needs none.
        var savepoint = operations.size() > 1 ? keys.savepoint() : null;
        var results = new ArrayList<ZooKeeperResponse.OperationResult>(operations.size());
        try {
            for (T operation : operations) {
                results.add(step.execute(tree, operation));
            }
        } catch (TreeWriter.RefusedException e) {
            if (savepoint != null) {
                savepoint.run();
            }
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
        if (keys.leaseKeys(session).stream().anyMatch(TreeKeys::isNode)) {
            var tree = new TreeWriter(keys, 0);
            tree.deleteEphemerals(session);
            tree.end();
        }
    }

    /// The name of a node is its path: see [AclCheck#checkRoleToRead].
    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest) {
        return switch (RequestCodec.decode(moduleRequest)) {
            case ZooKeeperRequest.Write write ->
                write.operations().stream().map(ZooKeeperModule::permission).toList();
            case ZooKeeperRequest.BeginImport _, ZooKeeperRequest.ImportNodes _, ZooKeeperRequest.DeleteImported _ ->
                List.of(new RangePermission(RangePermission.Access.WRITE, KeyRange.prefix(Bytes.utf8(TreeKeys.ROOT))));
            case ZooKeeperRequest.CreateSession _,
                    ZooKeeperRequest.AttachSession _,
                    ZooKeeperRequest.CloseSession _,
                    ZooKeeperRequest.DeleteDue _ -> RangePermission.writing(moduleRequest.names());
        };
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
    public void checkInvariants(KeyspaceView keys) {
        new TreeInvariants(keys).check();
    }
}
