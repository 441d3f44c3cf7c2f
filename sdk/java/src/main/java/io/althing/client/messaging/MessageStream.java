package io.althing.client.messaging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.Settlement;
import io.althing.client.error.AlthingException;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// The stream over which a consumer requests messages, receives them and reports their outcomes.
/// The *credit* is the number of messages and bytes that the cluster may still send. To *settle* a
/// message is to acknowledge it, reject it, or return it unprocessed. After a failure the stream
/// reconnects to another member, and the cluster redelivers the messages that were not settled.
final class MessageStream implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageStream.class.getName());
    static final long DELAY_OF_GROUP = -1;
    static final Settlement ACKNOWLEDGED =
            Settlement.newBuilder().setOutcome(Settlement.Outcome.ACKNOWLEDGED).build();
    private static final Settlement GIVEN_BACK =
            Settlement.newBuilder().setOutcome(Settlement.Outcome.GIVEN_BACK).build();

    /// Returns a message without an attempt, and with a delay, so that it does not come straight back.
    static final Settlement POSTPONED =
            GIVEN_BACK.toBuilder().setDelayMillis(200).build();

    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long NO_CONNECTION = -1;

    /// How long the acknowledgement or rejection of a message is delayed, so that it can be batched
    /// with others into one request and log entry.
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Rpc rpc;
    private final CallMeter meter;
    private final String topic;
    private final ConsumerOptions options;
    private final Consumer<List<ReceivedMessage>> receiver;
    private final Consumer<AlthingException> onDeleted;
    private final ReconnectingStream<ConsumeRequest, ConsumeResponse> stream;

    /// Guards the fields below, and the sending side of the stream.
    private final ReentrantLock lock = new ReentrantLock();

    /// The total credit in messages, including credit not yet sent. After a reconnect, the first
    /// request sends all of it.
    @GuardedBy("lock")
    private long messages;

    @GuardedBy("lock")
    private long bytes;

    @GuardedBy("lock")
    private UnsentChanges unsent = new UnsentChanges();

    @GuardedBy("lock")
    private boolean isFlushScheduled;

    /// The number of requests to stop sending messages that the member has not confirmed yet.
    @GuardedBy("lock")
    private int unconfirmed;

    private final Condition confirmed = lock.newCondition();
    private volatile boolean hasOneAttempt;
    private volatile boolean isIsolated;

    /// Identifies the group, so that a later connection does not join a new group with the same
    /// name; 0 until the cluster has reported it.
    private volatile long groupRevision;

    @GuardedBy("lock")
    private boolean isClosed;

    /// The number of the current connection, which increases when a connection ends. A message's
    /// handle is valid only on its own connection.
    @GuardedBy("lock")
    private long connection;

    @GuardedBy("lock")
    private boolean isConnected;

    /// Why the cluster rejected the last connection; empty if it did not. It is kept so that a
    /// repeated reason, such as a missing topic, is logged as a warning only once.
    @GuardedBy("lock")
    private String refusal = "";

    /// Creates a stream that is not started yet.
    ///
    /// @param receiver receives each batch of messages on a network thread, and must not block
    /// @param onDeleted is called on a network thread if the group is deleted, which ends the stream
    MessageStream(
            Rpc rpc,
            String topic,
            ConsumerOptions options,
            Consumer<List<ReceivedMessage>> receiver,
            Consumer<AlthingException> onDeleted) {
        this.onDeleted = onDeleted;
        this.rpc = rpc;
        this.meter = rpc.meter();
        this.topic = topic;
        this.options = options;
        this.receiver = receiver;
        addCredit(0, options.maxBytes());
        this.stream = new ReconnectingStream<>(rpc, MessagingGrpc.getConsumeMethod(), new Responses());
    }

    void start() {
        stream.start();
    }

    /// Lets the cluster send more messages.
    void request(long count) {
        requestSoon(count, 0);
    }

    /// Grants credit for more messages. The credit and pending settlements are batched for a
    /// moment, unless the cluster is running low on credit.
    ///
    /// @param window the total number of messages that the consumer holds or has requested
    void requestSoon(long count, long window) {
        lock.lock();
        try {
            addCredit(count, 0);
            unsent.addCredit(count, 0);
            if (unsent.isUrgent(window, options.maxBytes())) {
                flush();
            } else if (!isFlushScheduled) {
                isFlushScheduled = true;
                rpc.after(LINGER_NANOS, this::lingered);
            }
        } finally {
            lock.unlock();
        }
    }

    private void lingered() {
        lock.lock();
        try {
            isFlushScheduled = false;
            flush();
        } finally {
            lock.unlock();
        }
    }

    /// Sends the settlements and the credit that have not been sent.
    void flush() {
        lock.lock();
        try {
            UnsentChanges changes = unsent;
            unsent = new UnsentChanges();
            if (isConnected && !changes.isEmpty()) {
                stream.send(changes.toRequest());
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether the group allows only one delivery attempt, according to the last response
    /// with messages.
    boolean hasOneAttempt() {
        return hasOneAttempt;
    }

    /// Returns whether the last response with messages was an isolated message. The cluster sends
    /// nothing more until that message is settled.
    boolean isIsolated() {
        return isIsolated;
    }

    /// Withdraws the credit, and waits until all messages in transit have arrived and the member has
    /// received all settlements. Returns earlier if the connection ends, or after 6 s.
    void drain() throws InterruptedException {
        lock.lock();
        try {
            // The first round gets the messages in transit. The second waits until the member has got them back.
            for (int round = 0; round < 2; round++) {
                withdrawCredit();
                for (long remainingNanos = DRAIN_NANOS; unconfirmed > 0 && remainingNanos > 0; ) {
                    remainingNanos = confirmed.awaitNanos(remainingNanos);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// Tells the cluster to send no more messages. Those in transit still arrive.
    void withdrawCredit() {
        lock.lock();
        try {
            flush();
            if (isConnected) {
                unconfirmed++;
                stream.send(ConsumeRequest.newBuilder().setMoreMessages(-1).build());
            }
            addCredit(-messages, 0);
        } finally {
            lock.unlock();
        }
    }

    /// Adjusts the credit. Except in the constructor, the caller must hold the lock.
    @GuardedBy("lock")
    private void addCredit(long moreMessages, long moreBytes) {
        if (!isClosed) {
            messages += moreMessages;
            bytes += moreBytes;
            meter.creditChanged(topic, options.group(), moreMessages, moreBytes);
        }
    }

    /// Records the outcome of a message, and restores the byte credit that it used. The caller must
    /// then request more messages or call [#flush].
    ///
    /// @param from the [#connection] on which the message arrived
    /// @param startNanos when its processing began
    void settle(ReceivedMessage message, long from, Settlement outcome, long startNanos) {
        CallMeter.Result result = outcome.equals(ACKNOWLEDGED) ? CallMeter.Result.OK : CallMeter.Result.FAILED;
        meter.processed(topic, options.group(), result, System.nanoTime() - startNanos);
        settle(message, from, outcome);
    }

    /// Records that a commit has acknowledged a message, so that only its credit is left to restore.
    void committed(ReceivedMessage message, long startNanos) {
        meter.processed(topic, options.group(), CallMeter.Result.OK, System.nanoTime() - startNanos);
        settle(message, NO_CONNECTION, ACKNOWLEDGED);
    }

    /// Records that a message was not processed, so that another consumer gets it at once. The
    /// caller must then request more messages or call [#flush].
    ///
    /// @param from the [#connection] on which the message arrived
    void giveBack(ReceivedMessage message, long from) {
        settle(message, from, GIVEN_BACK);
    }

    private void settle(ReceivedMessage message, long from, Settlement outcome) {
        lock.lock();
        try {
            if (from == connection) {
                unsent.settle(message.handle(), outcome);
            }
            addCredit(0, message.sizeBytes());
            unsent.addCredit(0, message.sizeBytes());
            if (unsent.isFull()) {
                flush();
            }
        } finally {
            lock.unlock();
        }
    }

    long connection() {
        lock.lock();
        try {
            return connection;
        } finally {
            lock.unlock();
        }
    }

    boolean isConnected() {
        lock.lock();
        try {
            return isConnected;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (isClosed) {
                return;
            }
            flush();
            addCredit(-messages, -bytes);
            isClosed = true;
        } finally {
            lock.unlock();
        }
        stream.close();
    }

    private final class Responses implements ReconnectingStream.Receiver<ConsumeRequest, ConsumeResponse> {
        @Override
        public ConsumeRequest first() {
            lock.lock();
            try {
                isConnected = true;
                unsent = new UnsentChanges();
                return ConsumeRequest.newBuilder()
                        .setTopic(topic)
                        .setGroup(options.group())
                        .setGroupRevision(groupRevision)
                        .setFilter(options.filter())
                        .setExpiresAfterMillis(options.processingTime().toMillis())
                        .setMoreMessages((int) Math.min(Integer.MAX_VALUE, messages))
                        .setMoreBytes(Math.max(0, bytes))
                        .build();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void received(ConsumeResponse response) {
            refusedFor("");
            if (groupRevision == 0) {
                groupRevision = response.getGroupRevision();
            }
            List<ReceivedMessage> received = response.getMessagesList().stream()
                    .map(wire -> new ReceivedMessage(topic, options.group(), wire))
                    .toList();
            long sizeBytes = 0;
            for (ReceivedMessage message : received) {
                sizeBytes += message.sizeBytes();
                meter.received(topic, options.group(), message.attempt(), lagMillis(message));
            }
            lock.lock();
            try {
                // The messages can exceed the credit if they were in transit when it was withdrawn.
                addCredit(-Math.min(messages, received.size()), -sizeBytes);
                if (response.getConfirmedWithdrawals() > 0) {
                    unconfirmed -= response.getConfirmedWithdrawals();
                    confirmed.signalAll();
                }
            } finally {
                lock.unlock();
            }
            if (!received.isEmpty()) {
                hasOneAttempt = response.getHasOneAttempt();
                isIsolated = response.getIsIsolated();
                receiver.accept(received);
            }
        }

        private long lagMillis(ReceivedMessage message) {
            Duration kept = Duration.between(message.storedAt(), message.expiresAt());
            return Math.max(0, kept.minus(options.processingTime()).toMillis());
        }

        @Override
        public void interrupted(AlthingException why) {
            disconnected();
        }

        @Override
        public void refused(AlthingException why) {
            disconnected();
            boolean isNew = refusedFor(String.valueOf(why.getMessage()));
            LOG.log(
                    isNew ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                    "cannot consume '" + topic + "' as '" + options.group()
                            + "' now, and tries again with longer and longer pauses: " + why.getMessage());
        }

        @Override
        public boolean endsFor(String reason, AlthingException why) {
            if (!reason.equals("GROUP_DELETED")) {
                return false;
            }
            disconnected();
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the consumer of '" + topic + "' has ended, because its group '" + options.group()
                            + "' was deleted: " + why.getMessage());
            onDeleted.accept(why);
            return true;
        }

        /// Remembers why the connection was rejected, and returns whether the reason has changed.
        private boolean refusedFor(String why) {
            lock.lock();
            try {
                boolean isNew = !refusal.equals(why);
                refusal = why;
                return isNew;
            } finally {
                lock.unlock();
            }
        }

        private void disconnected() {
            lock.lock();
            try {
                isConnected = false;
                connection++;
                unconfirmed = 0;
                confirmed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
