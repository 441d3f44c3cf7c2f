package io.althing.client.messaging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.Settlement;
import io.althing.client.error.AlthingException;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Passes the messages of a topic to a handler until it is closed. See [Topic#subscribe].
public final class MessageConsumer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MessageConsumer.class.getName());
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long a message that the executor has rejected keeps its slot, which limits the retries.
    private static final long REJECTED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// The longest processing time that the cluster accepts.
    private static final Duration EXPIRY_MAX = Duration.ofDays(1);

    /// A message with the number of the [connection][MessageStream#connection] on which it arrived.
    private record Delivered(ReceivedMessage message, long connection, boolean isIsolated) {}

    private final Rpc rpc;
    private final Topics topics;
    private final MessageHandler handler;

    /// Whether the handler acknowledges each message itself, in a commit.
    private final boolean isCommitting;

    private final MessageStream stream;
    private volatile @Nullable AlthingException failure;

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
            Topics topics, String topic, ConsumerOptions options, MessageHandler handler, boolean isCommitting) {
        this.rpc = topics.rpc();
        this.topics = topics;
        this.handler = handler;
        this.isCommitting = isCommitting;
        this.window = new ConsumerWindow<>(options.concurrency(), options.processingTime());
        // Add the time that a message may wait locally, so that the handler gets its full processing time.
        Duration expiry = options.processingTime().plusNanos(window.waitNanosMax());
        this.stream = new MessageStream(
                rpc,
                topic,
                expiry.compareTo(EXPIRY_MAX) > 0 ? options : options.processingTime(expiry),
                this::received,
                this::groupDeleted);
        stream.request(window.grant());
    }

    MessageConsumer start() {
        topics.start(stream, new RunningConsumer(this::stop, this::close));
        return this;
    }

    private void groupDeleted(AlthingException why) {
        failure = why;
        stop();
        topics.end(stream);
    }

    private void received(List<ReceivedMessage> messages) {
        long connection = stream.connection();
        long nowNanos = System.nanoTime();
        lock.lock();
        try {
            messages.forEach(message -> window.add(new Delivered(message, connection, stream.isIsolated()), nowNanos));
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
                submit(next);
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

    private void submit(Delivered delivered) {
        long queuedNanos = System.nanoTime();
        try {
            rpc.callbacks().execute(() -> process(delivered, queuedNanos));
        } catch (RejectedExecutionException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the executor has rejected message " + delivered.message() + ", which returns to its group: " + e);
            rpc.after(REJECTED_PAUSE_NANOS, () -> skip(delivered));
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
        // After a lost connection, the cluster redelivers the message. Processing it now could break the order.
        if (delivered.connection() != stream.connection() || isStopping()) {
            skip(delivered);
            return;
        }
        long startNanos = System.nanoTime();
        Settlement result = topics.handle(handler, message);
        end(delivered, () -> {
            boolean earnsCredit = message.attempt() <= 1 && !delivered.isIsolated() && !stream.hasOneAttempt();
            window.finished(System.nanoTime() - queuedNanos, earnsCredit);
            if (isCommitting && result.equals(MessageStream.ACKNOWLEDGED)) {
                stream.committed(message, startNanos);
            } else {
                stream.settle(message, delivered.connection(), result, startNanos);
            }
        });
    }

    /// Returns a message to the group, although it has got a slot.
    private void skip(Delivered delivered) {
        end(delivered, () -> {
            window.skipped();
            stream.giveBack(delivered.message(), delivered.connection());
        });
    }

    private boolean isStopping() {
        lock.lock();
        try {
            return isStopping;
        } finally {
            lock.unlock();
        }
    }

    private void end(Delivered delivered, Runnable settle) {
        lock.lock();
        try {
            settle.run();
            stream.requestSoon(isStopping ? 0 : window.grant(), window.size());
            if (delivered.isIsolated() || (!delivered.message().orderKey().isEmpty() && !window.hasWaiting())) {
                // Send the settlement now, because the cluster may hold back the next message until it arrives.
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

    /// Returns why the consumer has ended by itself, which happens only if its group is deleted. The
    /// result is empty while the consumer runs, and after [#close] has ended it.
    public Optional<AlthingException> failure() {
        return Optional.ofNullable(failure);
    }

    private void stop() {
        lock.lock();
        try {
            if (!isStopping) {
                isStopping = true;
                giveBackWaiting();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Stops the consumer, and returns prefetched messages to the group. Blocks for up to 30 s
    /// until running handlers finish, and then for up to 6 s until messages in transit are
    /// returned. The cluster redelivers any remaining messages to other consumers.
    @Override
    public void close() {
        boolean isInterrupted = false;
        long remainingNanos = CLOSE_NANOS;
        stop();
        lock.lock();
        try {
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
            if (!isInterrupted) {
                stream.drain();
            }
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        topics.end(stream);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
