package io.althing.client.messaging;

import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.Settlement;
import io.althing.client.error.AlthingException;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Receives messages while there is credit for them, and reports what came of them. After a failure it
/// continues at another member; the cluster has delivered what was left to others then.
final class MessageStream implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageStream.class.getName());
    static final long DELAY_OF_GROUP = -1;

    private final CallMeter meter;
    private final String topic;
    private final ConsumerOptions options;
    private final Consumer<ReceivedMessage> receiver;
    private final ReconnectingStream<ConsumeRequest, ConsumeResponse> stream;

    /// Guards the fields below, and the sending side of the stream.
    private final ReentrantLock lock = new ReentrantLock();

    private long messages;
    private long bytes;
    private boolean isClosed;

    /// Grows when a connection ends: handles are those of one connection.
    private long connection;

    private boolean isConnected;

    /// Why the cluster refused the last connection, if it did: for a missing topic it does so until there is
    /// one, and the log needs to say it once.
    private String refusal = "";

    /// @param receiver called on a network thread: it must not block
    MessageStream(Rpc rpc, String topic, ConsumerOptions options, Consumer<ReceivedMessage> receiver) {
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
        change(count, 0, ConsumeRequest.newBuilder());
    }

    private void change(long moreMessages, long moreBytes, ConsumeRequest.Builder request) {
        lock.lock();
        try {
            // Credit is told to the next member, too, in its first request.
            addCredit(moreMessages, moreBytes);
            if (isConnected) {
                stream.send(request.setMoreMessages((int) moreMessages)
                        .setMoreBytes(moreBytes)
                        .build());
            }
        } finally {
            lock.unlock();
        }
    }

    /// To be called with the lock, once others use this.
    private void addCredit(long moreMessages, long moreBytes) {
        if (!isClosed) {
            messages += moreMessages;
            bytes += moreBytes;
            meter.creditChanged(topic, options.group(), moreMessages, moreBytes);
        }
    }

    /// Reports the end of a message, which gives back the credit for its size.
    ///
    /// @param from [#connection] when it came
    /// @param startNanos when its processing began
    void settle(ReceivedMessage message, long from, Settlement.Outcome outcome, long startNanos, int moreMessages) {
        CallMeter.Result result =
                outcome == Settlement.Outcome.ACKNOWLEDGED ? CallMeter.Result.OK : CallMeter.Result.FAILED;
        meter.processed(topic, options.group(), result, System.nanoTime() - startNanos);
        settle(message, from, outcome, moreMessages);
    }

    /// Returns a message that was not processed, so that another consumer gets it at once.
    ///
    /// @param from [#connection] when it came
    void giveBack(ReceivedMessage message, long from) {
        settle(message, from, Settlement.Outcome.GIVEN_BACK, 0);
    }

    private void settle(ReceivedMessage message, long from, Settlement.Outcome outcome, int moreMessages) {
        ConsumeRequest.Builder request = ConsumeRequest.newBuilder();
        lock.lock();
        try {
            if (from == connection) {
                request.addSettle(Settlement.newBuilder()
                        .addHandles(message.handle())
                        .setOutcome(outcome)
                        .setDelayMillis(DELAY_OF_GROUP));
            }
            change(moreMessages, message.sizeBytes(), request);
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
                return ConsumeRequest.newBuilder()
                        .setTopic(topic)
                        .setGroup(options.group())
                        .setFilter(options.filter())
                        .setExpiresAfterMillis(options.processingTime().toMillis())
                        .setMoreMessages((int) Math.min(Integer.MAX_VALUE, Math.max(0, messages)))
                        .setMoreBytes(Math.max(0, bytes))
                        .build();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void received(ConsumeResponse response) {
            refusedFor("");
            for (io.althing.api.v1.ReceivedMessage wire : response.getMessagesList()) {
                ReceivedMessage message = new ReceivedMessage(topic, wire);
                lock.lock();
                try {
                    addCredit(-1, -message.sizeBytes());
                } finally {
                    lock.unlock();
                }
                meter.received(topic, options.group(), message.attempt(), lagMillis(message));
                receiver.accept(message);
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

        /// Returns whether that is new.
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
            } finally {
                lock.unlock();
            }
        }
    }
}
