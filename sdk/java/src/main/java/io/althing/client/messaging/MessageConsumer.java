package io.althing.client.messaging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.Settlement;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the messages of a topic to a handler until it is closed. See [Topic#subscribe].
public final class MessageConsumer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageConsumer.class.getName());
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// The longest processing time that the cluster accepts.
    private static final Duration EXPIRY_MAX = Duration.ofDays(1);

    /// A message with the number of the [connection][MessageStream#connection] on which it arrived.
    private record Delivered(ReceivedMessage message, long connection) {}

    private final Rpc rpc;
    private final Topics topics;
    private final MessageHandler handler;

    /// Whether the handler acknowledges each message itself, in a commit.
    private final boolean isCommitting;

    private final Consumer<MessageConsumer> onClose;
    private final MessageStream stream;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition idle = lock.newCondition();
    private final ConsumerWindow<Delivered> window;

    @GuardedBy("lock")
    private boolean isStarting;

    @GuardedBy("lock")
    private boolean isCheckScheduled;

    @GuardedBy("lock")
    private boolean isStopping;

    MessageConsumer(
            Topics topics,
            String topic,
            ConsumerOptions options,
            MessageHandler handler,
            boolean isCommitting,
            Consumer<MessageConsumer> onClose) {
        this.rpc = topics.rpc();
        this.topics = topics;
        this.handler = handler;
        this.isCommitting = isCommitting;
        this.onClose = onClose;
        this.window = new ConsumerWindow<>(options.concurrency(), options.processingTime());
        // Add the time that a message may wait locally, so that the handler gets its full processing time.
        Duration expiry = options.processingTime().plusNanos(window.waitNanosMax());
        this.stream = new MessageStream(
                rpc,
                topic,
                expiry.compareTo(EXPIRY_MAX) > 0 ? options : options.processingTime(expiry),
                this::received);
        stream.request(window.grant());
    }

    MessageConsumer start() {
        stream.start();
        return this;
    }

    private void received(List<ReceivedMessage> messages) {
        long connection = stream.connection();
        long nowNanos = System.nanoTime();
        lock.lock();
        try {
            messages.forEach(message -> window.add(new Delivered(message, connection), nowNanos));
            if (isStopping) {
                giveBackWaiting();
            }
        } finally {
            lock.unlock();
        }
        startHandlers();
    }

    /// Starts handlers for waiting messages. Only one thread does so at a time, which prevents
    /// recursion if the executor runs tasks directly.
    private void startHandlers() {
        Delivered next = next(false);
        try {
            for (; next != null; next = next(true)) {
                Delivered delivered = next;
                long queuedNanos = System.nanoTime();
                rpc.callbacks().execute(() -> process(delivered, queuedNanos));
            }
        } finally {
            if (next != null) {
                lock.lock();
                try {
                    isStarting = false;
                } finally {
                    lock.unlock();
                }
            }
        }
    }

    /// Returns the next message to start, or null if there is none or another thread is starting
    /// handlers.
    ///
    /// @param isStarter whether this thread is already the one that starts handlers
    private @Nullable Delivered next(boolean isStarter) {
        lock.lock();
        try {
            Delivered next = null;
            if (isStarter || !isStarting) {
                next = window.start();
                isStarting = next != null;
            }
            scheduleCheck();
            return next;
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void scheduleCheck() {
        if (window.hasWaiting() && !isCheckScheduled && !rpc.isClosed()) {
            isCheckScheduled = true;
            rpc.after(window.nanosUntilOverdue(System.nanoTime()), this::checkWaiting);
        }
    }

    private void checkWaiting() {
        lock.lock();
        try {
            isCheckScheduled = false;
            if (window.nanosUntilOverdue(System.nanoTime()) <= 0) {
                giveBackWaiting();
                stream.request(window.grant());
            }
            scheduleCheck();
        } finally {
            lock.unlock();
        }
    }

    /// Returns the prefetched messages to the group. The consumer first withdraws its credit (its
    /// request for more messages), because otherwise the cluster would send them straight back.
    private void giveBackWaiting() {
        stream.withdrawCredit();
        window.reset().forEach(each -> stream.giveBack(each.message(), each.connection()));
        stream.flush();
    }

    /// Runs the handler, and then acknowledges or rejects the message.
    ///
    /// @param queuedNanos when the task was submitted. The duration is measured from then, so a
    ///     busy executor counts as a slow handler.
    private void process(Delivered delivered, long queuedNanos) {
        ReceivedMessage message = delivered.message();
        if (delivered.connection() != stream.connection()) {
            // The connection was lost, so the cluster will redeliver this message. Processing it now could break
            // the order.
            end(message, () -> {
                window.skipped();
                stream.giveBack(message, delivered.connection());
            });
            return;
        }
        long startNanos = System.nanoTime();
        Throwable failure = null;
        try {
            handler.handle(message);
        } catch (InterruptedException e) {
            failure = e;
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            failure = e;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "message " + message + " failed at attempt " + message.attempt() + " and is delivered again",
                    e);
        } catch (Throwable e) {
            failure = e;
            throw e;
        } finally {
            Settlement result = failure == null ? MessageStream.ACKNOWLEDGED : topics.rejection(failure);
            end(message, () -> {
                window.finished(System.nanoTime() - queuedNanos, message.attempt() <= 1 && !stream.hasOneAttempt());
                if (isCommitting && result.equals(MessageStream.ACKNOWLEDGED)) {
                    stream.committed(message, startNanos);
                } else {
                    stream.settle(message, delivered.connection(), result, startNanos);
                }
            });
        }
    }

    private void end(ReceivedMessage message, Runnable settle) {
        lock.lock();
        try {
            settle.run();
            stream.requestSoon(isStopping ? 0 : window.grant(), window.size());
            if (!message.orderKey().isEmpty() && !window.hasWaiting()) {
                // Send the acknowledgement now, because the cluster may hold back the next message with the same
                // order key until it arrives.
                stream.flush();
            }
            idle.signalAll();
        } finally {
            lock.unlock();
        }
        startHandlers();
    }

    /// Returns whether the consumer is currently connected to a member.
    public boolean isConnected() {
        return stream.isConnected();
    }

    /// Stops the consumer, and returns prefetched messages to the group. Blocks for up to 30 s
    /// until running handlers finish, and then for up to 6 s until messages in transit are
    /// returned. The cluster redelivers any remaining messages to other consumers.
    @Override
    public void close() {
        boolean isInterrupted = false;
        long remainingNanos = CLOSE_NANOS;
        lock.lock();
        try {
            isStopping = true;
            giveBackWaiting();
            while (window.running() > 0 && remainingNanos > 0 && !isInterrupted) {
                try {
                    remainingNanos = idle.awaitNanos(remainingNanos);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            lock.unlock();
        }
        try {
            // The first round returns the messages in transit. The second waits until the member has received them.
            for (int round = 0; round < 2 && !isInterrupted; round++) {
                stream.drain(DRAIN_NANOS);
            }
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        stream.close();
        onClose.accept(this);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
