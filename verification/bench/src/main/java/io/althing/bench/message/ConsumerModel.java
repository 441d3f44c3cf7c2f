package io.althing.bench.message;

import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The ways in which a consumer can receive messages.
enum ConsumerModel {
    PUSH("push"),
    LONG_POLLING("long polling"),
    PULL("pull every 100 ms");

    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final long PULL_NANOS = 100_000_000;
    private static final int MESSAGES = 16;

    final String title;

    ConsumerModel(String title) {
        this.title = title;
    }

    /// A running consumer with a group of its own.
    static final class Running implements AutoCloseable {
        final AtomicInteger requests = new AtomicInteger();
        final AtomicInteger empty = new AtomicInteger();
        private final Topic topic;
        private final String group;
        private final Consumer<byte[]> receiver;
        private volatile boolean isOver;

        private Running(Topic topic, String group, Consumer<byte[]> receiver) {
            this.topic = topic;
            this.group = group;
            this.receiver = receiver;
        }

        private void poll() {
            while (!isOver) {
                List<ReceivedMessage> messages =
                        topic.take(group, MESSAGES, WAIT).await();
                received(messages);
                if (!messages.isEmpty()) {
                    topic.acknowledge(group, messages).await();
                }
            }
        }

        private void pull() {
            long offset = 0;
            while (!isOver) {
                List<ReceivedMessage> messages =
                        topic.fetch(0, offset, MESSAGES, 0, Duration.ZERO).await();
                received(messages);
                if (messages.isEmpty()) {
                    LockSupport.parkNanos(PULL_NANOS);
                } else {
                    offset = messages.getLast().offset() + 1;
                }
            }
        }

        private void received(List<ReceivedMessage> messages) {
            requests.incrementAndGet();
            if (messages.isEmpty()) {
                empty.incrementAndGet();
            }
            messages.forEach(each -> receiver.accept(each.body()));
        }

        @Override
        public void close() {
            isOver = true;
        }
    }

    /// Starts a consumer of this kind.
    ///
    /// @param receiver receives each message's body; push and long polling acknowledge the message
    ///     after it returns
    Running start(Topic topic, String group, Consumer<byte[]> receiver) {
        Running running = new Running(topic, group, receiver);
        switch (this) {
            case PUSH ->
                topic.subscribe(
                        ConsumerOptions.of(group).concurrency(MESSAGES), message -> receiver.accept(message.body()));
            case LONG_POLLING -> Thread.ofVirtual().name(title).start(running::poll);
            case PULL -> Thread.ofVirtual().name(title).start(running::pull);
        }
        return running;
    }
}
