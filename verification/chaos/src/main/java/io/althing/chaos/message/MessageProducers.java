package io.althing.chaos.message;

import com.google.common.util.concurrent.Uninterruptibles;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Runs producers that each send one message at a time. Some messages have an order key, some are
/// delayed, and some are committed atomically with the write of a key.
final class MessageProducers {
    private static final int PRODUCERS = 8;
    private static final long PAUSE_NANOS_MAX = 200_000_000;
    private static final int DELAY_MILLIS_MAX = 3_000;

    private final Althing althing;
    private final Topic topic;
    private final SplittableRandom random;
    private final AtomicLong numbers = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private final SequencedMap<Long, PublishedMessage> sent = new ConcurrentSkipListMap<>();
    private volatile boolean isOver;

    MessageProducers(Althing althing, Topic topic, SplittableRandom random) {
        this.althing = althing;
        this.topic = topic;
        this.random = random;
    }

    void start() {
        isOver = false;
        for (int i = 0; i < PRODUCERS; i++) {
            String orderKey = i % 2 == 0 ? "producer-" + i : "";
            SplittableRandom its = random.split();
            threads.add(Thread.ofVirtual().name("producer " + i).start(() -> {
                while (!isOver) {
                    send(orderKey, its);
                    LockSupport.parkNanos(its.nextLong(PAUSE_NANOS_MAX));
                }
            }));
        }
    }

    private void send(String orderKey, SplittableRandom its) {
        long number = numbers.incrementAndGet();
        boolean isDelayed = orderKey.isEmpty() && its.nextInt(4) == 0;
        boolean hasKey = !isDelayed && its.nextInt(4) == 0;
        long dueMillis = isDelayed ? System.currentTimeMillis() + its.nextInt(DELAY_MILLIS_MAX) : 0;
        NewMessage message = NewMessage.of(Long.toString(number)).orderKey(orderKey);
        // Record the message before sending it, because a consumer may receive it before the response arrives.
        PublishedMessage unknown = new PublishedMessage(number, orderKey, dueMillis, hasKey, false);
        sent.put(number, unknown);
        try {
            if (isDelayed) {
                topic.publishAt(Instant.ofEpochMilli(dueMillis), message).await();
            } else if (hasKey) {
                althing.changes()
                        .put(unknown.key(), "sent")
                        .publish(topic.name(), message)
                        .commit()
                        .await();
            } else {
                topic.publish(message).await();
            }
            sent.put(number, new PublishedMessage(number, orderKey, dueMillis, hasKey, true));
        } catch (AlthingException _) {
            // The message stays recorded with an unknown outcome.
        }
    }

    /// Ends all producers, and waits for their last responses.
    void stop() {
        isOver = true;
        threads.forEach(Uninterruptibles::joinUninterruptibly);
        threads.clear();
    }

    SequencedMap<Long, PublishedMessage> all() {
        return new TreeMap<>(sent);
    }

    /// Discards the recorded messages, and returns the number that the next message will have.
    long forget() {
        sent.clear();
        return numbers.get() + 1;
    }
}
