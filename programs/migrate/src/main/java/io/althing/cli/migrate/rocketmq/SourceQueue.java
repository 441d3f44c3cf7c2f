package io.althing.cli.migrate.rocketmq;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/// One queue of a topic on one RocketMQ broker.
record SourceQueue(SourceBroker broker, String topic, int number, SourceBroker.Ends ends) {
    static SourceQueue of(SourceBroker broker, String topic, int number) throws IOException {
        return new SourceQueue(broker, topic, number, broker.ends(topic, number));
    }

    /// Clamps an offset to the range of offsets in this queue.
    long within(long offset) {
        return Math.clamp(offset, ends.first(), Math.max(ends.first(), ends.next()));
    }

    /// Returns the messages from an offset to the end of the queue. They are read lazily.
    Iterable<BrokerMessage> from(long start) {
        return () -> new Iterator<>() {
            private final Deque<BrokerMessage> read = new ArrayDeque<>();
            private long next = start;

            @Override
            public boolean hasNext() {
                return next < ends.next();
            }

            @Override
            public BrokerMessage next() {
                try {
                    if (read.isEmpty()) {
                        read.addAll(broker.messages(topic, number, next));
                    }
                    if (read.isEmpty() || read.getFirst().offset() != next++) {
                        throw new IOException(broker.name() + " has deleted messages of " + topic + " meanwhile");
                    }
                    return read.removeFirst();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }
}
