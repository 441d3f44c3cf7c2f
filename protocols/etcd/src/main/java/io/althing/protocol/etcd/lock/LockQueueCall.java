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

/// A call that waits in a queue until its key, which is named after its lease, is at the head.
/// Joining the queue is one log entry, and so is leaving it. Waiting needs none.
///
/// If the client cancels the call, the key is deleted. If this member stops, the key stays, so that
/// the same request keeps its place at another member.
final class LockQueueCall<A> implements EtcdLockQueue.Waiter {
    /// TTL of the lease for requests without one. It is not renewed.
    private static final long DEFAULT_TTL_SECONDS = 60;

    /// @param createRevision of the key; it is a fencing token, because each new key of a queue has
    ///     a greater one
    record QueueEntry(Bytes key, long lease, long createRevision) {}

    /// Builds the response for a call at the head.
    interface HeadResponse<A> {
        /// @param revision at which the key is at the head; it may have been there before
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

    /// Creates the key. An existing key keeps its place. The same transaction counts the queue,
    /// which is cheap at any length and shows whether the call has to wait.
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
        if (!result.isSucceeded()) {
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

    /// Joins on another thread than the one that applies log entries: the queue can be long.
    private void await() {
        try {
            waitingCalls.callbackExecutor().executor().execute(() -> call.hold(this::join));
        } catch (RejectedExecutionException _) {
            call.onError(RequestErrors.serverStopped());
        }
    }

    private Runnable join() {
        Runnable leave = queues.join(queueKeys, this);
        Runnable endGuard = queues.revocations.guard(caller, permission(), this::revoke);
        return () -> {
            endGuard.run();
            leave.run();
        };
    }

    private ReadPermission permission() {
        return ReadPermission.of(queueKeys).and(ReadPermission.toWrite(key()));
    }

    /// The caller may not delete its key any more, which would block the queue. A call from before
    /// authentication was enabled keeps its place for its repetition.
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

    /// A revocation deletes the key too, and the deletion can arrive here before [#revoke] responds.
    @Override
    public void onKeyDeleted() {
        Failure failure = permission().check(member.store().authorizer(), caller);
        call.onError(failure == null ? EtcdErrors.sessionExpired() : RequestErrors.revoked(failure));
    }

    /// Leaves the queue, because the client cancelled the call.
    private synchronized void cancel() {
        isCancelled = true;
        if (entry != null) {
            leave(entry, caller);
        }
    }

    /// Deletes the key, unless it was deleted and created again.
    private void leave(QueueEntry entry, Caller by) {
        KeyRange ownKey = KeyRange.single(entry.key());
        KeyCondition isSameKey = new KeyCondition(
                ownKey, KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, entry.createRevision(), Bytes.EMPTY);
        Command.DeleteRange delete = new Command.DeleteRange(ownKey, false);
        Command.Transaction transaction = new Command.Transaction(List.of(isSameKey), List.of(delete), List.of());
        member.write(transaction.onBehalfOf(by), outcome -> {});
    }
}
