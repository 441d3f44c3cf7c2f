package io.althing.protocol.etcd.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.althing.node.Member;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.waiting.WaitingCall;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// A `Lock` or `Campaign` call, which waits until its key is at the head of the queue. The key is
/// named after the call's lease. Joining and leaving the queue each take one log entry. Waiting
/// takes none.
///
/// If the client cancels the call, the key is deleted. If this member stops, the key stays, so that
/// the client can repeat the request at another member and keep its place.
final class LockQueueCall<A> implements EtcdLockQueue.Waiter {
    /// The TTL of the lease that is granted for a request without a lease. That lease is not
    /// renewed.
    private static final long DEFAULT_TTL_SECONDS = 60;

    /// The key that holds a call's place in the queue.
    ///
    /// @param createRevision the revision that created the key. It is a fencing token, because each
    ///     newer key of the queue has a greater one
    record QueueEntry(Bytes key, long lease, long createRevision) {}

    /// Builds the response for a call whose key has reached the head of the queue.
    interface HeadResponse<A> {
        /// @param revision a revision at which the key is at the head, not necessarily the first
        A build(QueueEntry entry, long revision);
    }

    private final Member member;
    private final EtcdLockQueues queues;
    private final WaitingCalls waitingCalls;
    private final Caller caller;
    private final ByteString name;
    private final KeyRange queueKeys;
    private final @Nullable Bytes value;
    private final WaitingCall<A> call;
    private final HeadResponse<A> headResponse;

    @GuardedBy("this")
    private @Nullable QueueEntry entry;

    @GuardedBy("this")
    private boolean isCancelled;

    /// Whether an earlier call has created the key.
    private volatile boolean isRepeated;

    LockQueueCall(
            Member member,
            EtcdLockQueues queues,
            WaitingCalls waitingCalls,
            Caller caller,
            ByteString name,
            @Nullable Bytes value,
            StreamObserver<A> call,
            HeadResponse<A> headResponse) {
        this.member = member;
        this.queues = queues;
        this.waitingCalls = waitingCalls;
        this.caller = caller;
        this.name = name;
        this.queueKeys = EtcdLockQueues.queueRange(name);
        this.value = value;
        this.call = waitingCalls.of(call, member.metrics().lockQueueWaits, this::cancel);
        this.headResponse = headResponse;
    }

    void start(long lease) {
        if (lease != 0) {
            enqueue(lease);
            return;
        }
        long newLease = member.randomId();
        Command.GrantLease grant = Command.GrantLease.ofSeconds(newLease, DEFAULT_TTL_SECONDS);
        member.write(grant.onBehalfOf(caller), UnaryResponses.onSuccess(call, _ -> enqueue(newLease)));
    }

    /// Creates the call's key. If the key already exists, it keeps its place. The same transaction
    /// counts the keys of the queue, which shows whether the call has to wait. Counting is cheap at
    /// any length.
    private void enqueue(long lease) {
        Bytes key = ByteStrings.toBytes(name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease))));
        KeyRange ownKey = KeyRange.single(key);
        KeyCondition isNew =
                new KeyCondition(ownKey, KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, 0, Bytes.EMPTY);
        Command.Put put = new Command.Put(key, value == null ? Bytes.EMPTY : value, lease, false, false, false);
        RangeQuery count = RangeQuery.of(queueKeys).counting();
        List<KeyOperation> ifExists = new ArrayList<>();
        ifExists.add(RangeQuery.withoutValues(ownKey));
        if (value != null) {
            ifExists.add(putIfChanged(put, value));
        }
        ifExists.add(count);
        Command.Transaction transaction = new Command.Transaction(List.of(isNew), List.of(put, count), ifExists);
        member.write(
                transaction.onBehalfOf(caller),
                UnaryResponses.onSuccess(call, result -> onJoined(key, lease, (CommandResult.Transaction) result)));
    }

    private static Command.Transaction putIfChanged(Command.Put put, Bytes value) {
        KeyCondition isSameValue = new KeyCondition(
                KeyRange.single(put.key()), KeyCondition.Target.VALUE, KeyCondition.Relation.EQUAL, 0, value);
        return new Command.Transaction(List.of(isSameValue), List.of(), List.of(put));
    }

    private void onJoined(Bytes key, long lease, CommandResult.Transaction result) {
        long createRevision = result.revision();
        isRepeated = !result.isSucceeded();
        if (isRepeated) {
            KeyValue existing = ((CommandResult.Range) result.commandResults().getFirst())
                    .pairs()
                    .getFirst();
            createRevision = existing.createRevision();
        }
        QueueEntry newEntry = new QueueEntry(key, lease, createRevision);
        synchronized (this) {
            entry = newEntry;
            if (isCancelled) {
                leave(newEntry, caller);
                return;
            }
        }
        if (((CommandResult.Range) result.commandResults().getLast()).count() == 1) {
            call.onNext(headResponse.build(newEntry, result.revision()));
        } else {
            await();
        }
    }

    /// Starts waiting in the queue. Loading a long queue takes time, so the work is handed to
    /// another thread instead of blocking the thread that applies log entries.
    private void await() {
        try {
            waitingCalls.callbackExecutor().executor().execute(() -> call.hold(this::join));
        } catch (RejectedExecutionException _) {
            call.onError(RequestErrors.serverStopped());
        }
    }

    private Runnable join() {
        Runnable leave = queues.join(queueKeys, caller, this);
        Runnable endGuard = queues.revocations.guard(caller, permission(), this::revoke);
        return () -> {
            endGuard.run();
            leave.run();
        };
    }

    private ReadPermission permission() {
        return ReadPermission.of(PermissionSpace.KEYS, queueKeys)
                .and(ReadPermission.toWrite(PermissionSpace.KEYS, key()));
    }

    /// Fails the call because its caller has lost the permission. The member deletes the key, which
    /// the caller can no longer delete and which would block the queue. The exception is a call
    /// from before authentication was enabled: its key stays, so that the client keeps its place
    /// when it retries with a login.
    private void revoke(Failure failure) {
        if (failure != Failure.UNAUTHENTICATED) {
            leave(entry(), ControllerContext.MEMBER);
        }
        call.onError(RequestErrors.revoked(failure));
    }

    private synchronized QueueEntry entry() {
        if (entry == null) {
            throw new IllegalStateException("the call is not in the queue yet");
        }
        return entry;
    }

    @Override
    public Bytes key() {
        return entry().key();
    }

    @Override
    public long createRevision() {
        return entry().createRevision();
    }

    @Override
    public void onHead(long revision) {
        if (permission().check(member.store().authorizer(), caller) instanceof Failure failure) {
            revoke(failure);
        } else {
            UnaryResponses.checked(call, () -> call.onNext(headResponse.build(entry(), revision)));
        }
    }

    /// Fails the call because its key was deleted. The permission is checked to choose the error,
    /// because [#revoke] also deletes the key, and that deletion can arrive here before it
    /// responds.
    @Override
    public void onKeyDeleted() {
        Failure failure = permission().check(member.store().authorizer(), caller);
        call.onError(failure == null ? EtcdErrors.sessionExpired() : RequestErrors.revoked(failure));
    }

    /// Fails the call. The key of an earlier call stays, because its client may hold the lock.
    @Override
    public void onQueueTooLarge() {
        if (!isRepeated) {
            leave(entry(), caller);
        }
        call.onError(EtcdErrors.queueTooLarge());
    }

    /// Leaves the queue, because the client cancelled the call.
    private synchronized void cancel() {
        isCancelled = true;
        if (entry != null) {
            leave(entry, caller);
        }
    }

    /// Deletes the entry's key. A newer key with the same name is left alone.
    private void leave(QueueEntry entry, Caller by) {
        KeyRange ownKey = KeyRange.single(entry.key());
        KeyCondition isSameKey = new KeyCondition(
                ownKey, KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, entry.createRevision(), Bytes.EMPTY);
        Command.DeleteRange delete = new Command.DeleteRange(ownKey, false);
        Command.Transaction transaction = new Command.Transaction(List.of(isSameKey), List.of(delete), List.of());
        member.write(transaction.onBehalfOf(by), outcome -> {});
    }
}
