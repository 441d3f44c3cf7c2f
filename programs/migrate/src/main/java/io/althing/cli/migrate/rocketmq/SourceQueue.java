package io.althing.cli.migrate.rocketmq;

import io.althing.cli.migrate.engine.Part;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/// One queue of a topic on one RocketMQ broker.
record SourceQueue(SourceBroker broker, String topic, int number, SourceBroker.Ends ends) {
    static SourceQueue of(SourceBroker broker, String topic, int number) throws IOException {
        return new SourceQueue(broker, topic, number, broker.ends(topic, number));
    }

    /// Clamps an offset to the range of offsets in this queue.
    long within(long offset) {
        return Math.clamp(offset, ends.first(), Math.max(ends.first(), ends.next()));
    }

    /// Reads the messages from an offset to the end of the queue.
    void readFrom(long start, Part.Writer<BrokerMessage> receiver) throws IOException {
        for (long next = start; next < ends.next(); ) {
            for (BrokerMessage message : page(next)) {
                receiver.write(message);
                next++;
            }
        }
    }

    /// Returns at least one message, and all in the order of their offsets without a gap.
    List<BrokerMessage> page(long offset) throws IOException {
        List<BrokerMessage> page = broker.messages(topic, number, offset).stream()
                .limit(ends.next() - offset)
                .toList();
        if (page.isEmpty()
                || IntStream.range(0, page.size()).anyMatch(i -> page.get(i).offset() != offset + i)) {
            throw new IOException(broker.name() + " has deleted messages of " + topic + " meanwhile");
        }
        return page;
    }
}
