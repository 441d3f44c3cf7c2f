package io.althing.chaos.load;

import io.althing.simulation.workload.ProtectedCounter;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RecordedLease;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Clients that take locks as etcd's clients do. A client acquires a lock by creating its key,
/// attached to a lease that the client keeps alive. Some holders pause and then, like real
/// programs, continue without checking that they still hold the lock.
final class LeaseLockClients {
    private static final int COUNT = 4;
    private static final int LOCKS = 2;
    private static final int CLIENT = 3000;
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    private final GrpcRequestRecorder recorder;
    private final SplittableRandom random;
    private List<RecordedLease> recordedLeases = new ArrayList<>();
    private List<Holder> holders = new ArrayList<>();
    private final List<ProtectedCounter> protectedCounters = new ArrayList<>();
    private long lastLease = 1_000_000;

    LeaseLockClients(GrpcRequestRecorder grpcRequestRecorder, SplittableRandom random) {
        this.recorder = grpcRequestRecorder;
        this.random = random;
        for (int i = 0; i < LOCKS; i++) {
            protectedCounters.add(new ProtectedCounter());
        }
    }

    void start() {
        for (int i = 0; i < COUNT; i++) {
            int client = CLIENT + i;
            recorder.after(random.nextLong(SECOND), () -> open(client));
        }
    }

    /// Releases all locks.
    void stop() {
        holders.forEach(Holder::letGo);
        holders = new ArrayList<>();
    }

    List<RecordedLease> takeSessions() {
        List<RecordedLease> taken = recordedLeases;
        recordedLeases = new ArrayList<>();
        return taken;
    }

    List<ProtectedCounter> resources() {
        return protectedCounters;
    }

    private void open(int client) {
        if (recorder.isStopped()) {
            return;
        }
        long lease = ++lastLease;
        int lock = random.nextInt(LOCKS);
        long ttlSeconds = random.nextLong(1, 4);
        RecordedLease recordedLease =
                new RecordedLease(client, lease, ttlSeconds * SECOND, Bytes.utf8("lock/" + lock), "holder " + lease);
        recordedLeases.add(recordedLease);
        Holder holder = new Holder(recordedLease, protectedCounters.get(lock), random.nextInt(recorder.size()));
        holders.add(holder);
        holder.grant(ttlSeconds);
    }

    /// Returns an observer that passes the first response of a call to a callback on the recorder's
    /// thread. The callback receives empty if the call ends without a response.
    private <A> StreamObserver<A> firstResponse(Consumer<Optional<A>> then) {
        var first = new CompletableFuture<Optional<A>>();
        var _ = first.thenAccept(response -> recorder.execute(() -> then.accept(response)));
        return new StreamObserver<>() {
            @Override
            public void onNext(A next) {
                first.complete(Optional.of(next));
            }

            @Override
            public void onError(Throwable error) {
                first.complete(Optional.empty());
            }

            @Override
            public void onCompleted() {
                first.complete(Optional.empty());
            }
        };
    }

    private final class Holder {
        private final RecordedLease recordedLease;
        private final ProtectedCounter protectedCounter;
        private final int member;
        private long asleepUntilNanos = System.nanoTime();
        private boolean isOver;

        Holder(RecordedLease recordedLease, ProtectedCounter protectedCounter, int member) {
            this.recordedLease = recordedLease;
            this.protectedCounter = protectedCounter;
            this.member = member;
        }

        private LeaseGrpc.LeaseStub leases() {
            return LeaseGrpc.newStub(recorder.member(member).channel())
                    .withDeadlineAfter(GrpcRequestRecorder.GIVE_UP_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void later(long nanos, Runnable task) {
            recorder.after(nanos, () -> {
                long leftNanos = asleepUntilNanos - System.nanoTime();
                if (!isOver && leftNanos > 0) {
                    later(leftNanos, task);
                } else if (!isOver) {
                    task.run();
                }
            });
        }

        void grant(long ttlSeconds) {
            long sentNanos = System.nanoTime();
            LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                    .setID(recordedLease.leaseId)
                    .setTTL(ttlSeconds)
                    .build();
            leases().leaseGrant(request, firstResponse(answer -> {
                if (answer.isEmpty()) {
                    end();
                } else if (!isOver) {
                    recordedLease.renewed(sentNanos);
                    later(recordedLease.ttlNanos / 3, this::keepAlive);
                    acquire(20);
                }
            }));
        }

        private void keepAlive() {
            long sentNanos = System.nanoTime();
            StreamObserver<LeaseKeepAliveRequest> stream = leases().leaseKeepAlive(firstResponse(answer -> {
                if (isOver || answer.isEmpty()) {
                    return;
                }
                if (answer.get().getTTL() > 0) {
                    recordedLease.renewed(sentNanos);
                } else {
                    recordedLease.foundExpired(System.nanoTime());
                    end();
                }
            }));
            stream.onNext(LeaseKeepAliveRequest.newBuilder()
                    .setID(recordedLease.leaseId)
                    .build());
            stream.onCompleted();
            later(recordedLease.ttlNanos / 3, this::keepAlive);
        }

        private void acquire(int attempts) {
            if (attempts == 0 || recorder.isStopped()) {
                release();
                return;
            }
            recorder.write(recordedLease.client, member, recordedLease.tryLock(), List.of(), recordedCall -> {
                if (isOver) {
                    return;
                }
                if (recordedCall.result() instanceof CommandResult.Transaction transaction
                        && transaction.isSucceeded()) {
                    recordedLease.acquired(transaction.revision());
                    hold(random.nextInt(2, 16));
                } else if (recordedCall.result() instanceof CommandResult.Transaction) {
                    later(random.nextLong(300 * MILLI), () -> acquire(attempts - 1));
                } else {
                    giveUp(recordedCall);
                }
            });
        }

        /// Ends the session after a failed attempt to acquire the lock. If the client holds the
        /// lock without knowing it, the lock is released when the lease expires.
        private void giveUp(RecordedCall recordedCall) {
            if (recordedCall.result() instanceof CommandResult.Failed) {
                recordedLease.foundExpired(System.nanoTime());
            }
            end();
        }

        /// Increments the protected counter `times` times, and then releases the lock. Each
        /// increment reads the counter, waits, and writes it.
        private void hold(int times) {
            if (times == 0 || recorder.isStopped()) {
                release();
                return;
            }
            if (random.nextInt(20) == 0) {
                // Sleep long enough for the lease to expire and another client to get the lock.
                asleepUntilNanos = System.nanoTime() + recordedLease.ttlNanos + random.nextLong(2 * SECOND);
            }
            Runnable write = protectedCounter.beginIncrement(recordedLease.token());
            later(random.nextLong(200 * MILLI), () -> {
                write.run();
                later(random.nextLong(100 * MILLI), () -> hold(times - 1));
            });
        }

        private void release() {
            letGo();
            end();
        }

        void letGo() {
            recordedLease.ends(System.nanoTime());
            isOver = true;
            leases().leaseRevoke(
                            LeaseRevokeRequest.newBuilder()
                                    .setID(recordedLease.leaseId)
                                    .build(),
                            firstResponse(answer -> {}));
        }

        private void end() {
            isOver = true;
            holders.remove(this);
            recorder.after(random.nextLong(SECOND), () -> open(recordedLease.client));
        }
    }
}
