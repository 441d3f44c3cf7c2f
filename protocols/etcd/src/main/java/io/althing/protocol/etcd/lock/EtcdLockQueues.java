package io.althing.protocol.etcd.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.althing.node.Member;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.Revocations;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The queues of etcd's locks and elections in which calls wait at this member. A queue consists of
/// ordinary keys only, so that clients that put these keys themselves, as the recipes of etcd's
/// client libraries do, share the queue.
public final class EtcdLockQueues {
    /// A queue and the number of its waiters.
    private static final class Entry {
        private final EtcdLockQueue queue;
        private int waiters;

        Entry(EtcdLockQueue queue) {
            this.queue = queue;
        }
    }

    private final Member member;
    private final WaitingCalls waitingCalls;
    final Revocations revocations;

    /// By first key. Guarded by the lock of `this`, which is taken before that of a queue.
    @GuardedBy("this")
    private final Map<Bytes, Entry> queues = new HashMap<>();

    public EtcdLockQueues(Member member, WaitingCalls waitingCalls, Revocations revocations) {
        this.revocations = revocations;
        this.member = member;
        this.waitingCalls = waitingCalls;
    }

    /// Returns the range of all keys in the queue of this name.
    static KeyRange queueRange(ByteString name) {
        // The character after '/' is '0'.
        return new KeyRange(
                ByteStrings.toBytes(name.concat(ByteString.copyFromUtf8("/"))),
                ByteStrings.toBytes(name.concat(ByteString.copyFromUtf8("0"))));
    }

    /// Adds a call to a queue. It gets its response at the head.
    ///
    /// @param lease lease of its key; 0 for a new one
    /// @param value new value of its key; null leaves the value of an existing key as it is
    <A> void enqueue(
            Caller caller,
            ByteString name,
            long lease,
            @Nullable Bytes value,
            StreamObserver<A> call,
            LockQueueCall.HeadResponse<A> headResponse) {
        new LockQueueCall<>(member, this, waitingCalls, caller, name, value, call, headResponse).start(lease);
    }

    /// Adds a waiter; see [EtcdLockQueue#join].
    ///
    /// @return removes the waiter
    Runnable join(KeyRange keys, EtcdLockQueue.Waiter waiter) {
        Entry entry;
        synchronized (this) {
            entry = queues.computeIfAbsent(
                    keys.from(), _ -> new Entry(new EtcdLockQueue(member, waitingCalls.callbackExecutor(), keys)));
            entry.waiters++;
        }
        entry.queue.join(waiter);
        return () -> leave(keys, entry, waiter);
    }

    private void leave(KeyRange keys, Entry entry, EtcdLockQueue.Waiter waiter) {
        entry.queue.leave(waiter);
        synchronized (this) {
            if (--entry.waiters == 0) {
                queues.remove(keys.from());
                entry.queue.close();
            }
        }
    }
}
