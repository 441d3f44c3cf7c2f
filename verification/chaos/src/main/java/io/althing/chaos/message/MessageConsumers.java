package io.althing.chaos.message;

import io.althing.client.error.AlthingException;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// Runs the consumers of two groups. One group polls for its messages, and rejects some on purpose.
/// The other group subscribes, and receives the messages of each order key in order.
final class MessageConsumers implements AutoCloseable {
    static final String POLLING = "mail";
    static final String ORDERED = "stock";
    static final Set<String> GROUPS = Set.of(POLLING, ORDERED);

    private static final int CONSUMERS = 3;
    private static final int MESSAGES = 16;
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final long PAUSE_NANOS = 100_000_000;

    /// The polling group rejects one in this many messages at the first delivery, so that it is
    /// delivered again.
    private static final int REJECTED = 20;

    private final Topic topic;
    private volatile boolean isOver;
    private final List<ProcessedMessage> receipts = Collections.synchronizedList(new ArrayList<>());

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
                // The messages that were not acknowledged will be delivered again.
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /// Records the delivery of a message, and returns whether to acknowledge it.
    private boolean process(String group, ReceivedMessage message) {
        long number = Long.parseLong(message.text());
        boolean isRejected = group.equals(POLLING) && message.attempt() == 1 && number % REJECTED == 0;
        receipts.add(new ProcessedMessage(
                group,
                number,
                message.queue(),
                message.offset(),
                message.attempt(),
                System.currentTimeMillis(),
                isRejected));
        return !isRejected;
    }

    List<ProcessedMessage> all() {
        return List.copyOf(receipts);
    }

    void forget() {
        receipts.clear();
    }

    @Override
    public void close() {
        isOver = true;
    }
}
