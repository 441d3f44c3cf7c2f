package io.althing.protocol.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ArrivalOrder;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.protocol.etcd.message.DuplicateKeyCheck;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdRequests;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerMethods;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.RangeQuery.Order;
import io.althing.store.command.RangeQuery.Target;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Implements the gRPC service `etcdserverpb.KV`: reads, writes, transactions and compaction.
final class KvService extends KVGrpc.KVImplBase {
    /// The SDK counts this key when it connects, only to see that a member responds.
    private static final ByteString PROBE_KEY = ByteString.copyFromUtf8("\0");

    private static final long COMPACTION_POLL_MILLIS = 20;

    private final Member member;
    private final ArrivalOrder order;
    private final EtcdOptions options;
    private final EtcdResponses responses;
    private final MemoryPool responseMemory;
    private final ScheduledExecutorService timers;

    KvService(ProtocolContext context, EtcdOptions options) {
        this.timers = context.timers();
        this.member = context.member();
        this.order = context.arrivalOrder();
        this.options = options;
        this.responses = new EtcdResponses(member);
        this.responseMemory = context.responseMemory();
    }

    /// Returns the service with the method `RangeStream` added, which the generated base class
    /// lacks.
    ServerServiceDefinition definition() {
        return NewerMethods.serverStreaming(
                bindService(),
                "RangeStream",
                RangeRequest.getDefaultInstance(),
                ResponseOp.getDefaultInstance(),
                this::rangeStream);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
        if (request.getCountOnly()
                && request.getRangeEnd().isEmpty()
                && request.getKey().equals(PROBE_KEY)) {
            UsageInterceptor.currentMeter().expectRefusal();
            UsageInterceptor.currentActivity().endAsProbe();
        }
        UnaryResponses.checked(call, () -> {
            RangeQuery query = EtcdRequests.query(request);
            read(
                    request,
                    query,
                    lease(call),
                    UnaryResponses.respondWith(call, CommandResult.Range.class, responses::range));
        });
    }

    private void read(
            RangeRequest request, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        if (request.getSerializable()) {
            member.readLocal(AuthenticationInterceptor.currentCaller(), query, memoryBudget, reply);
        } else {
            member.read(AuthenticationInterceptor.currentCaller(), query, memoryBudget, reply);
        }
    }

    private void rangeStream(RangeRequest request, StreamObserver<ResponseOp> call) {
        UnaryResponses.checked(call, () -> {
            RangeQuery query = EtcdRequests.query(request);
            if (query.order() == Order.DESCEND || query.order() == Order.ASCEND && query.target() != Target.KEY) {
                throw EtcdErrors.cannotStreamSorted();
            }
            if (query.isFiltered()) {
                throw EtcdErrors.cannotStreamFiltered();
            }
            // Respond with one message: counting, or sorting by anything but the key, must read the whole range
            // first.
            if (query.countOnly() || query.target() != Target.KEY) {
                var reply = UnaryResponses.respondWith(
                        call, CommandResult.Range.class, result -> RangeStream.message(responses.range(result)));
                read(request, query, lease(call), reply);
                return;
            }
            RangeStream stream = new RangeStream(
                    member,
                    AuthenticationInterceptor.currentCaller(),
                    query,
                    responses,
                    responseMemory,
                    (ServerCallStreamObserver<ResponseOp>) call);
            if (request.getSerializable()) {
                stream.begin();
            } else {
                UnaryResponses.whenLinearizable(member, call, store -> {
                    if (!member.isPrimary()) {
                        throw RequestErrors.of(member.notPrimary());
                    }
                    stream.begin();
                });
            }
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
        UnaryResponses.checked(call, () -> {
            Command command = EtcdRequests.put(request);
            checkSize(request);
            if (request.getPrevKv()) {
                write(command, call, CommandResult.Put.class, responses::put);
            } else {
                Caller caller = AuthenticationInterceptor.currentCaller();
                var reply = UnaryResponses.respondWith(call, CommandResult.Put.class, responses::put);
                Command put = command.onBehalfOf(caller);
                order.run(WriteSource.current(), () -> member.write(put, reply));
            }
        });
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
        UnaryResponses.checked(call, () -> {
            Command command = EtcdRequests.delete(request);
            checkSize(request);
            write(command, call, CommandResult.Deleted.class, responses::deleted);
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
        UnaryResponses.checked(call, () -> {
            Command.Transaction command = EtcdRequests.transaction(request, options.txnOperationsMax());
            if (!command.isReadOnly()) {
                DuplicateKeyCheck.check(command);
                checkSize(request);
                write(command, call, CommandResult.Transaction.class, responses::transaction);
                return;
            }
            var reply = UnaryResponses.respondWith(call, CommandResult.Transaction.class, responses::transaction);
            Caller caller = AuthenticationInterceptor.currentCaller();
            if (isSerializable(request)) {
                member.readLocal(caller, command, lease(call), reply);
            } else {
                member.read(caller, command, lease(call), reply);
            }
        });
    }

    /// Executes a command whose response can contain key-value pairs. Memory for the response is
    /// reserved first, because a command cannot be rejected after it was proposed.
    private <R extends CommandResult, A extends MessageLite> void write(
            Command command, StreamObserver<A> call, Class<R> type, Function<R, A> response) {
        MemoryLease reservation = lease(call);
        Caller caller = AuthenticationInterceptor.currentCaller();
        order.afterRead(
                WriteSource.current(),
                caller,
                () -> command instanceof KeyOperation operation ? expectedBytes(caller, operation) : 0L,
                expected -> UnaryResponses.checked(call, () -> {
                    if (expected > Store.ENTRY_RESULT_BYTES_MAX) {
                        throw RequestErrors.of(CommandResult.Failure.RESPONSE_TOO_LARGE);
                    }
                    reservation.reserve(expected);
                    member.write(
                            command.onBehalfOf(AuthenticationInterceptor.currentCaller()),
                            UnaryResponses.respondWith(call, type, result -> {
                                A message = response.apply(result);
                                reservation.resize(message.getSerializedSize());
                                return message;
                            }));
                }),
                call::onError);
    }

    /// Returns 0 for a forbidden write, whose refusal must not reveal the sizes of others' keys.
    private long expectedBytes(Caller caller, KeyOperation operation) {
        long bytes = member.store().estimateResultBytes(operation);
        return bytes == 0 || member.store().authorizer().check(caller, operation) == null ? bytes : 0;
    }

    private MemoryLease lease(StreamObserver<?> call) {
        return UnaryResponses.lease(responseMemory, AuthenticationInterceptor.currentCaller(), call);
    }

    /// Returns whether a read-only transaction may read this member's possibly stale state. This
    /// requires that it has reads, and that all of them are serializable. A transaction that only
    /// compares must not be stale.
    private static boolean isSerializable(TxnRequest request) {
        return request.getSuccessCount() + request.getFailureCount() > 0
                && areSerializable(request.getSuccessList())
                && areSerializable(request.getFailureList());
    }

    private static boolean areSerializable(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (!operation.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
        member.write(
                new Command.Compact(request.getRevision()).onBehalfOf(AuthenticationInterceptor.currentCaller()),
                UnaryResponses.onSuccess(call, result -> {
                    var response = CompactionResponse.newBuilder()
                            .setHeader(responses.header(((CommandResult.Compacted) result).revision()))
                            .build();
                    if (request.getPhysical()) {
                        respondAfterRemoval((ServerCallStreamObserver<CompactionResponse>) call, response);
                    } else {
                        UnaryResponses.complete(call, response);
                    }
                }));
    }

    /// Responds once this member has removed the compacted versions, unless the client cancels the
    /// call first.
    private void respondAfterRemoval(ServerCallStreamObserver<CompactionResponse> call, CompactionResponse response) {
        try {
            if (member.store().isCompactionDone()) {
                UnaryResponses.complete(call, response);
            } else if (!call.isCancelled()) {
                Background.schedule(
                        timers,
                        () -> respondAfterRemoval(call, response),
                        COMPACTION_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
            }
        } catch (EngineClosedException | RejectedExecutionException _) {
            call.onError(RequestErrors.of(Outcome.Reason.STOPPED));
        }
    }

    private void checkSize(MessageLite request) {
        if (request.getSerializedSize() > options.requestMaxBytes()) {
            throw RequestErrors.requestTooLarge();
        }
    }
}
