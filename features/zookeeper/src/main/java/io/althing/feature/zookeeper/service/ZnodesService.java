package io.althing.feature.zookeeper.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.BeginZnodeImportRequest;
import io.althing.api.v1.BeginZnodeImportResponse;
import io.althing.api.v1.GetZnodeRequest;
import io.althing.api.v1.ImportZnodesRequest;
import io.althing.api.v1.ImportZnodesResponse;
import io.althing.api.v1.ListZnodesRequest;
import io.althing.api.v1.ListZnodesResponse;
import io.althing.api.v1.ListZooKeeperSessionsRequest;
import io.althing.api.v1.ListZooKeeperSessionsResponse;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.WriteZnodesResponse;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements the gRPC service `althing.v1.Znodes`, with which operators read, change and import
/// ZooKeeper's tree. [TreeAccess] describes who may access which nodes.
public final class ZnodesService extends ZnodesGrpc.ZnodesImplBase {
    /// An upper bound for the zxids of any imported tree. A ZooKeeper ensemble increments the upper
    /// 32 bits of the zxid with each new leader. It would need one election per second for 34 years
    /// to reach this value.
    private static final long GREATEST_IMPORTED_ZXID = 1L << 62;

    private final StateAccess<ZooKeeperRequest> state;

    private final Member member;

    public ZnodesService(ProtocolContext context) {
        this.state = context.access(ZooKeeperModule.MACHINE);
        this.member = context.member();
    }

    static ReadPermission toRead(String path) {
        return (authorizer, caller) -> AclCheck.checkRoleToRead(authorizer, caller, path);
    }

    @Override
    public void get(GetZnodeRequest request, StreamObserver<Znode> call) {
        respondToCaller(
                call,
                caller -> state.read(caller, toRead(request.getPath()), keys -> {
                    var node = new ZnodeTree(keys).find(request.getPath());
                    if (node == null) {
                        throw error(ZooKeeperError.NO_NODE, request.getPath());
                    }
                    var access = TreeAccess.of(member.store(), caller);
                    access.requireAcl(request.getPath(), node);
                    return access.shown(request.getPath(), node, false);
                }));
    }

    @Override
    public void list(ListZnodesRequest request, StreamObserver<ListZnodesResponse> call) {
        Caller caller = currentCaller();
        // Only a caller with a role for the node, or for a node below it, may learn whether the node exists.
        ReadPermission permission = (authorizer, _) -> AclCheck.hasRoleBelow(authorizer, caller, request.getPath())
                ? null
                : toRead(request.getPath()).check(authorizer, caller);
        respond(
                call,
                () -> state.read(
                        caller,
                        permission,
                        keys -> new ZnodeListing(new ZnodeTree(keys))
                                .nodes(request, TreeAccess.of(member.store(), caller), keys.secret())));
    }

    @Override
    public void listSessions(ListZooKeeperSessionsRequest request, StreamObserver<ListZooKeeperSessionsResponse> call) {
        var allNodes = ReadPermission.of(KeyRange.prefix(Bytes.utf8("/")));
        respond(
                call,
                () -> state.read(
                        currentCaller(), allNodes, keys -> new ZnodeListing(new ZnodeTree(keys)).sessions(request)));
    }

    @Override
    public void write(WriteZnodesRequest request, StreamObserver<WriteZnodesResponse> call) {
        respond(call, () -> {
            if (request.getOperationsCount() == 0) {
                throw ZnodeMessages.invalid("a request needs at least one operation");
            }
            List<TreeOperation> operations = request.getOperationsList().stream()
                    .map(ZnodeMessages::operation)
                    .toList();
            var write = new ZooKeeperRequest.Write(
                    SessionAttachment.NONE,
                    TreeAccess.of(member.store(), currentCaller()).identities(),
                    true,
                    operations);
            return submit(currentCaller(), write).thenApply(ZnodesService::written);
        });
    }

    /// Creates an empty node that only roles protect, unless the node exists. A client cannot use a
    /// chroot whose node is missing.
    public CompletableFuture<?> createChroot(Caller caller, String path) {
        var create =
                new TreeOperation.Create(path, Bytes.EMPTY, List.of(AclEntry.ANYONE), NodeKind.PERSISTENT, false, 0);
        var write = new ZooKeeperRequest.Write(
                SessionAttachment.NONE, TreeAccess.of(member.store(), caller).identities(), true, List.of(create));
        return submit(caller, write)
                .thenApply(_ -> true)
                .exceptionallyCompose(failure -> RequestErrors.kindOf(failure) == ErrorKind.ALREADY_EXISTS
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(failure));
    }

    private static WriteZnodesResponse written(ZooKeeperResponse.Done done) {
        var response = WriteZnodesResponse.newBuilder().setZxid(done.zxid());
        for (ZooKeeperResponse.OperationResult each : done.results()) {
            var result = response.addResultsBuilder().setPath(each.path());
            if (each.stat() != null) {
                result.setStat(ZnodeMessages.stat(each.stat()));
            }
        }
        return response.build();
    }

    @Override
    public void beginImport(BeginZnodeImportRequest request, StreamObserver<BeginZnodeImportResponse> call) {
        var begin = new ZooKeeperRequest.BeginImport(GREATEST_IMPORTED_ZXID, request.getSource());
        respond(
                call,
                () -> submit(currentCaller(), begin)
                        .thenApply(done -> BeginZnodeImportResponse.newBuilder()
                                .setDeleted(done.results().size())
                                .build()));
    }

    @Override
    public void importNodes(ImportZnodesRequest request, StreamObserver<ImportZnodesResponse> call) {
        respondToCaller(call, caller -> {
            var nodes = new ZooKeeperRequest.ImportNodes(
                    request.getNodesList().stream().map(ZnodeMessages::imported).toList());
            CompletableFuture<?> deletion = request.getDeletedCount() == 0
                    ? CompletableFuture.completedFuture(null)
                    : submit(caller, new ZooKeeperRequest.DeleteImported(request.getDeletedList()));
            return deletion.thenCompose(_ -> submit(caller, nodes))
                    .thenApply(done -> ImportZnodesResponse.newBuilder()
                            .setZxid(done.zxid())
                            .build());
        });
    }

    CompletableFuture<ZooKeeperResponse.Done> submit(Caller caller, ZooKeeperRequest request) {
        return state.write(caller, request, ZooKeeperResponse.class).thenApply(response -> {
            if (response instanceof ZooKeeperResponse.Failed failed) {
                throw error(failed.error(), path(request, failed));
            }
            return (ZooKeeperResponse.Done) response;
        });
    }

    /// Returns the path of the node that caused a failure. If a creation fails with `NO_NODE`, this
    /// is the path of the missing parent.
    private static String path(ZooKeeperRequest request, ZooKeeperResponse.Failed failed) {
        int at = failed.operation();
        return switch (request) {
            case ZooKeeperRequest.Write write -> {
                var operation = write.operations().get(at);
                yield operation instanceof TreeOperation.Create ? created(operation.path(), failed) : operation.path();
            }
            case ZooKeeperRequest.ImportNodes nodes ->
                created(nodes.nodes().get(at).path(), failed);
            case ZooKeeperRequest.DeleteImported deleted -> deleted.paths().get(at);
            default -> "";
        };
    }

    private static String created(String path, ZooKeeperResponse.Failed failed) {
        return failed.error() == ZooKeeperError.NO_NODE ? path.substring(0, Math.max(1, path.lastIndexOf('/'))) : path;
    }

    static RequestException error(ZooKeeperError error, String path) {
        return switch (error) {
            case NO_NODE -> ErrorKind.NOT_FOUND.because("there is no node " + path);
            case NODE_EXISTS -> ErrorKind.ALREADY_EXISTS.because("the node " + path + " exists already");
            case BAD_ARGUMENTS ->
                ErrorKind.INVALID_ARGUMENT.because(
                        path + " cannot be written: check that the path is absolute, valid and not reserved,"
                                + " and that the TTL and the size of the request are within their limits");
            case INVALID_ACL ->
                ErrorKind.INVALID_ARGUMENT.because(
                        "the ACL of " + path + " is not valid: check the scheme and the id of each entry");
            case BAD_VERSION ->
                ErrorKind.FAILED_PRECONDITION.because(
                        "the node " + path + " has another version than the request expects: read it again");
            case NOT_EMPTY ->
                ErrorKind.FAILED_PRECONDITION.because("the node " + path + " has children: delete them first");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                ErrorKind.FAILED_PRECONDITION.because(
                        "the parent of " + path + " is ephemeral, so it cannot have children");
            case QUOTA_EXCEEDED ->
                ErrorKind.FAILED_PRECONDITION.because(
                        "the change of " + path + " would exceed a hard quota: delete nodes, or raise the quota");
            case NOT_READ_ONLY -> ErrorKind.FAILED_PRECONDITION.because(RequestErrors.READ_ONLY);
            case NO_AUTH ->
                ErrorKind.PERMISSION_DENIED.because(
                        "an ACL does not allow this for " + path + ": ask root to change the ACL, or to do it");
            case OK, SYSTEM_ERROR, THROTTLED, RUNTIME_INCONSISTENCY, UNIMPLEMENTED, SESSION_EXPIRED, SESSION_MOVED ->
                ErrorKind.FAILED_PRECONDITION.because(path + ": " + error);
        };
    }
}
