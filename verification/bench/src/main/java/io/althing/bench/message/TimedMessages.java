package io.althing.bench.message;

import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// Publishes messages that contain a timestamp at a fixed rate, until it is closed.
final class TimedMessages implements AutoCloseable {
    private static final double SECOND = 1e9;

    private final Topic topic;
    private final int bytes;
    private final Thread thread;
    private volatile boolean isOver;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /// Starts sending.
    ///
    /// @param bytes the size of a message; values below 8 count as 8
    private TimedMessages(Topic topic, int bytes, double perSecond) {
        this.topic = topic;
        this.bytes = Math.max(Long.BYTES, bytes);
        this.thread = Thread.ofPlatform().daemon().name("timed messages").start(() -> sendAll(perSecond));
    }

    static TimedMessages start(Topic topic, int bytes, double perSecond) {
        return new TimedMessages(topic, bytes, perSecond);
    }

    private void sendAll(double perSecond) {
        long beginNanos = System.nanoTime();
        for (int i = 0; !isOver; i++) {
            long dueNanos = beginNanos + (long) (i * SECOND / perSecond);
            while (System.nanoTime() - dueNanos < 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            byte[] body = MessageClient.body(bytes, dueNanos);
            last = CompletableFuture.allOf(
                    last, topic.publish(NewMessage.of(body)).future());
        }
    }

    static long sentNanos(byte[] body) {
        return ByteBuffer.wrap(body).getLong();
    }

    /// Stops sending, and waits until all messages are acknowledged.
    ///
    /// @throws java.util.concurrent.CompletionException if a message was rejected
    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        last.join();
    }
}
