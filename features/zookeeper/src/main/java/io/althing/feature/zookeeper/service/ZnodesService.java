package io.althing.feature.zookeeper.service;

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
import io.althing.api.v1.ZnodeResult;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.module.VersionCompactedException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// althing.v1.Znodes: the tree of ZooKeeper's clients, for operators. The permissions of the cluster
/// apply to it, not the ACLs of the nodes.
public final class ZnodesService extends ZnodesGrpc.ZnodesImplBase {
    /// An ensemble begins a new epoch, in the upper half of the zxid, with each leader. It would need
    /// an election per second for 34 years to come here.
    private static final long GREATEST_IMPORTED_ZXID = 1L << 62;

    private static final List<Identity> SUPER = List.of(new Identity("super", ""));

    private final Member member;
    private final InstantSource clock;
    private final Executor backgroundExecutor;

    /// @param backgroundExecutor runs long tasks, one after the other
    public ZnodesService(Member member, InstantSource clock, Executor backgroundExecutor) {
        this.member = member;
        this.clock = clock;
        this.backgroundExecutor = backgroundExecutor;
    }

    @Override
    public void get(GetZnodeRequest request, StreamObserver<Znode> call) {
        read(call, (store, caller) -> {
            GrpcErrors.throwIfFailed(AclCheck.checkRoleToRead(store.authorizer(), caller, request.getPath()));
            var node = new ZnodeTree(store.keys(ZooKeeperModule.NUMBER)).find(request.getPath());
            if (node == null) {
                throw error(ZooKeeperError.NO_NODE, request.getPath());
            }
            return ZnodeMessages.node(request.getPath(), node, false);
        });
    }

    @Override
    public void list(ListZnodesRequest request, StreamObserver<ListZnodesResponse> call) {
        read(call, (store, caller) -> new ZnodeListing(store, caller).nodes(request));
    }

    @Override
    public void listSessions(ListZooKeeperSessionsRequest request, StreamObserver<ListZooKeeperSessionsResponse> call) {
        read(call, (store, caller) -> {
            GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.prefix(Bytes.utf8("/"))));
            return new ZnodeListing(store, caller).sessions(request);
        });
    }

    /// Large keyspaces are on disk, so they are not read on the event loop.
    private <A> void read(StreamObserver<A> call, BiFunction<StoreView, Caller, A> response) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(member, call, store -> {
            try {
                backgroundExecutor.execute(() ->
                        UnaryResponses.checked(call, () -> UnaryResponses.complete(call, read(caller, response))));
            } catch (RejectedExecutionException _) {
                throw GrpcErrors.of(Outcome.Reason.OVERLOADED);
            }
        });
    }

    private <A> A read(Caller caller, BiFunction<StoreView, Caller, A> response) {
        while (true) {
            try {
                return response.apply(member.store(), caller);
            } catch (VersionCompactedException _) {
                // Reads a later state.
            } catch (EngineClosedException _) {
                throw GrpcErrors.of(Outcome.Reason.STOPPED);
            }
        }
    }

    @Override
    public void write(WriteZnodesRequest request, StreamObserver<WriteZnodesResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            if (request.getOperationsCount() == 0) {
                throw ZnodeMessages.invalid("a request needs at least one operation");
            }
            List<TreeOperation> operations = request.getOperationsList().stream()
                    .map(ZnodeMessages::operation)
                    .toList();
            var write = new ZooKeeperRequest.Write(SessionAttachment.NONE, SUPER, clock.millis(), true, operations);
            submit(caller, write, auditAction(operations), call, done -> {
                var response = WriteZnodesResponse.newBuilder().setZxid(done.zxid());
                for (ZooKeeperResponse.OperationResult each : done.results()) {
                    var result = ZnodeResult.newBuilder().setPath(each.path());
                    if (each.stat() != null) {
                        result.setStat(ZnodeMessages.stat(each.stat()));
                    }
                    response.addResults(result);
                }
                UnaryResponses.complete(call, response.build());
            });
        });
    }

    private static AuditAction auditAction(List<TreeOperation> operations) {
        TreeOperation first = operations.getFirst();
        String type = switch (first) {
            case TreeOperation.Create _ -> "znode.create";
            case TreeOperation.Delete _ -> "znode.delete";
            case TreeOperation.SetData _, TreeOperation.SetAcl _, TreeOperation.CheckVersion _ -> "znode.set";
        };
        return new AuditAction(
                type, first.path(), operations.size() == 1 ? "" : "and " + (operations.size() - 1) + " more");
    }

    @Override
    public void beginImport(BeginZnodeImportRequest request, StreamObserver<BeginZnodeImportResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            var auditAction = new AuditAction("znode.import", "/", request.getSource());
            var begin = new ZooKeeperRequest.BeginImport(GREATEST_IMPORTED_ZXID);
            submit(
                    caller,
                    begin,
                    auditAction,
                    call,
                    done -> UnaryResponses.complete(
                            call,
                            BeginZnodeImportResponse.newBuilder()
                                    .setDeleted(done.results().size())
                                    .build()));
        });
    }

    @Override
    public void importNodes(ImportZnodesRequest request, StreamObserver<ImportZnodesResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            var nodes = new ZooKeeperRequest.ImportNodes(
                    request.getNodesList().stream().map(ZnodeMessages::imported).toList());
            Runnable importing = () -> submit(
                    caller,
                    nodes,
                    null,
                    call,
                    done -> UnaryResponses.complete(
                            call,
                            ImportZnodesResponse.newBuilder()
                                    .setZxid(done.zxid())
                                    .build()));
            if (request.getDeletedCount() == 0) {
                importing.run();
            } else {
                var deletion = new ZooKeeperRequest.DeleteImported(request.getDeletedList());
                submit(caller, deletion, null, call, done -> importing.run());
            }
        });
    }

    private void submit(
            Caller caller,
            ZooKeeperRequest request,
            @Nullable AuditAction auditAction,
            StreamObserver<?> call,
            Consumer<ZooKeeperResponse.Done> handler) {
        member.write(
                request.command().onBehalfOf(caller, auditAction), UnaryResponses.onSuccess(call, commandResult -> {
                    switch (((CommandResult.ModuleResult) commandResult).response()) {
                        case ZooKeeperResponse.Done done -> handler.accept(done);
                        case ZooKeeperResponse.Failed failed ->
                            call.onError(error(failed.error(), path(request, failed)));
                        case ModuleResponse other ->
                            call.onError(Status.FAILED_PRECONDITION
                                    .withDescription(other.toString())
                                    .asRuntimeException());
                    }
                }));
    }

    /// Returns the node that a failure is about. If a new node cannot be found, its parent is missing.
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

    static StatusRuntimeException error(ZooKeeperError error, String path) {
        Status status = switch (error) {
            case NO_NODE -> Status.NOT_FOUND.withDescription("there is no node " + path);
            case NODE_EXISTS -> Status.ALREADY_EXISTS.withDescription("the node " + path + " exists already");
            case BAD_ARGUMENTS -> Status.INVALID_ARGUMENT.withDescription(path + " is not a path that can be written");
            case INVALID_ACL -> Status.INVALID_ARGUMENT.withDescription("the ACL of " + path + " is not valid");
            case BAD_VERSION -> refused("the node " + path + " has another version");
            case NOT_EMPTY -> refused("the node " + path + " has children");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                refused("the parent of " + path + " is ephemeral, so it cannot have children");
            case QUOTA_EXCEEDED -> refused("a quota does not allow the change of " + path);
            case OK, RUNTIME_INCONSISTENCY, UNIMPLEMENTED, NO_AUTH, SESSION_EXPIRED, SESSION_MOVED ->
                refused(path + ": " + error);
        };
        return status.asRuntimeException();
    }

    private static Status refused(String text) {
        return Status.FAILED_PRECONDITION.withDescription(text);
    }
}
