package io.althing.protocol.etcd.lock;

import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyRange;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import io.grpc.stub.StreamObserver;

/// Implements the gRPC service `v3lockpb.Lock`. The holder of a lock owns a key, whose create
/// revision serves as the fencing token. Fencing is needed because a lease can expire while its
/// holder is paused.
public final class EtcdLockService extends LockGrpc.LockImplBase {
    private final Member member;
    private final EtcdLockQueues queues;
    private final EtcdResponses responses;

    public EtcdLockService(Member member, EtcdLockQueues queues) {
        this.member = member;
        this.queues = queues;
        this.responses = new EtcdResponses(member);
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> call) {
        queues.enqueue(
                AuthenticationInterceptor.currentCaller(),
                request.getName(),
                request.getLease(),
                null,
                call,
                (entry, revision) -> LockResponse.newBuilder()
                        .setHeader(responses.header(revision))
                        .setKey(ByteStrings.toByteString(entry.key()))
                        .build());
    }

    /// Releases a lock by deleting its key. This also succeeds if the lock is not held.
    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
        UnaryResponses.checked(call, () -> {
            if (request.getKey().isEmpty()) {
                throw EtcdErrors.emptyKey();
            }
            KeyRange key = KeyRange.single(ByteStrings.toBytes(request.getKey()));
            member.write(
                    new Command.DeleteRange(key, false).onBehalfOf(AuthenticationInterceptor.currentCaller()),
                    UnaryResponses.respondWith(
                            call,
                            CommandResult.Deleted.class,
                            deleted -> UnlockResponse.newBuilder()
                                    .setHeader(responses.header(deleted.revision()))
                                    .build()));
        });
    }
}
