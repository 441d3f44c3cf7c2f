package io.althing.bench.coordination;

import com.google.protobuf.ByteString;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.UnaryResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import java.util.concurrent.CompletionStage;

/// One client's handle for the lock that all clients of a trial compete for.
interface BenchLock {
    /// An acquired lock.
    ///
    /// @param revision the revision from which the lock is held, or 0 if this client does not
    ///     report revisions
    record Held(long revision, ByteString key) {}

    CompletionStage<Held> acquire();

    /// Releases the lock. The result is the revision of the release, or 0 if this client does not
    /// report revisions.
    CompletionStage<Long> release(Held held);

    /// Returns a handle that uses etcd's lock service.
    static BenchLock ofEtcd(EtcdClient etcdClient, long lease) {
        LockRequest request = LockRequest.newBuilder()
                .setName(EtcdClient.bytes("lock"))
                .setLease(lease)
                .build();
        return new BenchLock() {
            @Override
            public CompletionStage<Held> acquire() {
                return UnaryResponse.<LockResponse>to(answer -> LockGrpc.newStub(etcdClient.channel())
                                .withWaitForReady()
                                .lock(request, answer))
                        .thenApply(held -> new Held(held.getHeader().getRevision(), held.getKey()));
            }

            @Override
            public CompletionStage<Long> release(Held held) {
                UnlockRequest unlock =
                        UnlockRequest.newBuilder().setKey(held.key()).build();
                return UnaryResponse.<UnlockResponse>to(
                                answer -> LockGrpc.newStub(etcdClient.channel()).unlock(unlock, answer))
                        .thenApply(unlocked -> unlocked.getHeader().getRevision());
            }
        };
    }
}
