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

/// Manages the queues of etcd's locks and elections in which calls wait on this member. A queue
/// consists only of ordinary keys. So clients that put these keys themselves, as etcd's client
/// libraries do, share the same queue.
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

    /// The queues by their key prefix. If both locks are needed, take the lock of `this` before the
    /// lock of a queue.
    @GuardedBy("this")
    private final Map<Bytes, Entry> queues = new HashMap<>();

    public EtcdLockQueues(Member member, WaitingCalls waitingCalls, Revocations revocations) {
        this.revocations = revocations;
        this.member = member;
        this.waitingCalls = waitingCalls;
    }

    /// Returns the range of all keys in the queue of this name.
    static KeyRange queueRange(ByteString name) {
        // '0' follows '/' in ASCII, so the range from "NAME/" to "NAME0" covers all keys with the prefix "NAME/".
        return new KeyRange(
                ByteStrings.toBytes(name.concat(ByteString.copyFromUtf8("/"))),
                ByteStrings.toBytes(name.concat(ByteString.copyFromUtf8("0"))));
    }

    /// Adds a call to a queue. The call gets its response when its key reaches the head.
    ///
    /// @param lease the lease for the key, or 0 to grant a new lease
    /// @param value the new value of the key, or null to keep the value of an existing key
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
    /// @return an action that removes the waiter
    Runnable join(KeyRange keys, Caller caller, EtcdLockQueue.Waiter waiter) {
        Entry entry;
        synchronized (this) {
            entry = queues.computeIfAbsent(
                    keys.from(),
                    _ -> new Entry(new EtcdLockQueue(member, waitingCalls.callbackExecutor(), keys, caller)));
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
