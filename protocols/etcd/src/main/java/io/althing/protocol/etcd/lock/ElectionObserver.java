package io.althing.protocol.etcd.lock;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.Revocations;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.watch.KeyEvent;
import io.etcd.jetcd.api.LeaderResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves one `Observe` call. It sends the leader of an election, and sends it again whenever the
/// leader or its value changes.
///
/// A client that does not read for a while misses changes, and gets the latest leader when it reads
/// again.
final class ElectionObserver implements ChangeFeed.Listener {
    private final Member member;
    private final Caller caller;
    private final CallbackExecutor executor;
    private final KeyRange queueKeys;
    private final ServerCallStreamObserver<LeaderResponse> out;
    private final EtcdResponses responses;
    private final MemoryLease memory;
    private final LockQueueOrder order;
    private @Nullable ChangeFeed feed;
    private @Nullable KeyValue lastSent;
    private Runnable endGuard = () -> {};
    private long revision;
    private boolean isOver;

    ElectionObserver(
            Member member,
            Caller caller,
            CallbackExecutor executor,
            KeyRange queueKeys,
            ServerCallStreamObserver<LeaderResponse> out) {
        this.member = member;
        this.caller = caller;
        this.executor = executor;
        this.queueKeys = queueKeys;
        this.out = out;
        this.responses = new EtcdResponses(member);
        this.memory = member.memory(HeapShare.WATCHES).open(caller);
        this.order = new LockQueueOrder(memory);
    }

    synchronized void start(Revocations revocations) {
        out.setOnCancelHandler(this::stop);
        out.setOnCloseHandler(this::stop);
        out.setOnReadyHandler(this::sendLeader);
        endGuard = revocations.onChange(this::sendLeader);
        reload();
    }

    private void reload() {
        member.read(
                caller,
                RangeQuery.of(queueKeys),
                memory,
                UnaryResponses.onSuccess(out, result -> begin((CommandResult.Range) result)));
    }

    private synchronized void begin(CommandResult.Range range) {
        update(() -> order.replace(range.pairs()));
        revision = range.revision();
        sendLeader();
        if (!isOver) {
            feed = new ChangeFeed(member.watches(), executor, queueKeys, range.revision() + 1, this);
        }
    }

    @Override
    public synchronized void changed(List<KeyEvent> events) {
        update(() -> onEvents(events));
    }

    @Override
    public synchronized long restart() {
        unsubscribe();
        reload();
        return revision;
    }

    /// Changes the order, and ends the call if the order no longer fits into the memory.
    private void update(Runnable change) {
        try {
            change.run();
        } catch (MemoryBudget.Refused _) {
            if (!isOver) {
                stop();
                out.onError(EtcdErrors.queueTooLarge());
            }
        }
    }

    private void onEvents(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            KeyValue pair = event.pair();
            if (pair.modRevision() != revision) {
                // Send the leader only between revisions, so that the client never sees half of a transaction.
                sendLeader();
            }
            revision = pair.modRevision();
            if (event.isDelete()) {
                order.remove(pair.key());
            } else {
                order.put(pair);
            }
        }
        sendLeader();
    }

    private synchronized void sendLeader() {
        // The revision is 0 until the first read completes. That read checks the permission itself.
        if (!isOver
                && revision != 0
                && member.store().authorizer().checkRead(caller, PermissionSpace.KEYS, queueKeys)
                        instanceof Failure failure) {
            stop();
            out.onError(RequestErrors.revoked(failure));
        }
        KeyValue head = order.head();
        // An earlier leader never returns, and its memory is no longer counted.
        lastSent = Objects.equals(head, lastSent) ? head : null;
        if (isOver || head == null || lastSent != null || !out.isReady()) {
            return;
        }
        lastSent = head;
        out.onNext(LeaderResponse.newBuilder()
                .setHeader(responses.header(revision))
                .setKv(EtcdResponses.pair(head))
                .build());
    }

    private synchronized void stop() {
        isOver = true;
        endGuard.run();
        memory.close();
        unsubscribe();
    }

    private void unsubscribe() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
