package io.althing.client.messaging;

import io.althing.api.v1.Settlement;
import io.althing.client.rpc.Rpc;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Passes the messages of a topic to a handler until it is closed. See [Topic#subscribe].
public final class MessageConsumer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageConsumer.class.getName());
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Rpc rpc;
    private final MessageHandler handler;
    private final Consumer<MessageConsumer> onClose;
    private final MessageStream stream;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition idle = lock.newCondition();
    private int running;
    private boolean isStopping;

    MessageConsumer(
            Rpc rpc, String topic, ConsumerOptions options, MessageHandler handler, Consumer<MessageConsumer> onClose) {
        this.rpc = rpc;
        this.handler = handler;
        this.onClose = onClose;
        this.stream = new MessageStream(rpc, topic, options, this::received);
        stream.request(options.concurrency());
    }

    MessageConsumer start() {
        stream.start();
        return this;
    }

    private void received(ReceivedMessage message) {
        long connection = stream.connection();
        lock.lock();
        try {
            if (isStopping) {
                stream.giveBack(message, connection);
                return;
            }
            running++;
        } finally {
            lock.unlock();
        }
        rpc.callbacks().execute(() -> process(message, connection));
    }

    private void process(ReceivedMessage message, long connection) {
        long startNanos = System.nanoTime();
        Settlement.Outcome outcome = Settlement.Outcome.REJECTED;
        try {
            handler.handle(message);
            outcome = Settlement.Outcome.ACKNOWLEDGED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "message " + message + " failed at attempt " + message.attempt() + " and is delivered again",
                    e);
        } finally {
            lock.lock();
            try {
                running--;
                stream.settle(message, connection, outcome, startNanos, isStopping ? 0 : 1);
                idle.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /// Returns whether the cluster sends messages to this program.
    public boolean isConnected() {
        return stream.isConnected();
    }

    /// Accepts no further messages, and waits up to 30 s for those that are being processed. The cluster
    /// delivers what is left to other consumers.
    @Override
    public void close() {
        boolean isInterrupted = false;
        long remainingNanos = CLOSE_NANOS;
        lock.lock();
        try {
            isStopping = true;
            while (running > 0 && remainingNanos > 0 && !isInterrupted) {
                try {
                    remainingNanos = idle.awaitNanos(remainingNanos);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            lock.unlock();
        }
        stream.close();
        onClose.accept(this);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
