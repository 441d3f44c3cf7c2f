package io.althing.chaos.message;

import io.althing.client.error.AlthingException;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// Consumers of two groups: one gets its messages by long polling and rejects some, the other one by push
/// and in the order of their keys.
final class MessageConsumers implements AutoCloseable {
    static final String POLLING = "mail";
    static final String ORDERED = "stock";
    static final Set<String> GROUPS = Set.of(POLLING, ORDERED);

    private static final int CONSUMERS = 3;
    private static final int MESSAGES = 16;
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final long PAUSE_NANOS = 100_000_000;

    /// One of so many messages fails the first time, and is delivered again.
    private static final int REJECTED = 20;

    private final Topic topic;
    private volatile boolean isOver;
    private List<ProcessedMessage> receipts = new ArrayList<>();

    MessageConsumers(Topic topic) {
        this.topic = topic;
    }

    void start() {
        for (int i = 0; i < CONSUMERS; i++) {
            Thread.ofVirtual().name("consumer " + i).start(this::poll);
            topic.subscribe(ConsumerOptions.of(ORDERED), message -> process(ORDERED, message));
        }
    }

    private void poll() {
        while (!isOver) {
            try {
                List<ReceivedMessage> good = new ArrayList<>();
                List<ReceivedMessage> bad = new ArrayList<>();
                for (ReceivedMessage message :
                        topic.take(POLLING, MESSAGES, WAIT).await()) {
                    (process(POLLING, message) ? good : bad).add(message);
                }
                if (!good.isEmpty()) {
                    topic.acknowledge(POLLING, good).await();
                }
                if (!bad.isEmpty()) {
                    topic.reject(POLLING, bad).await();
                }
            } catch (AlthingException _) {
                // What it took is delivered again.
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /// Returns whether to acknowledge the message.
    private boolean process(String group, ReceivedMessage message) {
        long number = Long.parseLong(message.text());
        boolean isRejected = group.equals(POLLING) && message.attempt() == 1 && number % REJECTED == 0;
        ProcessedMessage receipt = new ProcessedMessage(
                group,
                number,
                message.queue(),
                message.offset(),
                message.attempt(),
                System.currentTimeMillis(),
                isRejected);
        synchronized (this) {
            receipts.add(receipt);
        }
        return !isRejected;
    }

    synchronized List<ProcessedMessage> all() {
        return List.copyOf(receipts);
    }

    synchronized void forget() {
        receipts = new ArrayList<>();
    }

    @Override
    public void close() {
        isOver = true;
    }
}
