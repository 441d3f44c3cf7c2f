package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.Position;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// What RocketMQ calls the offset in the commit log: one number by which a consumer names a message that it
/// sends back. Here it has the queue, the offset in the queue, and some bits of the topic's name.
public record PhysicalOffset(long value) {
    private static final int OFFSET_BITS = 40;
    private static final int QUEUE_BITS = 6;
    private static final int HASH_BITS = 16;

    public static PhysicalOffset of(String topic, Position position) {
        return new PhysicalOffset((markOf(topic) << QUEUE_BITS | position.queue()) << OFFSET_BITS | position.offset());
    }

    /// A topic of retries never has the mark of the topic that its messages were sent to.
    private static long markOf(String topic) {
        long isRetries = ClassicNames.groupOfRetries(topic) == null ? 0 : 1;
        return isRetries << HASH_BITS | Math.floorMod(topic.hashCode(), 1 << HASH_BITS);
    }

    public boolean canBeIn(String topic) {
        return value >>> (OFFSET_BITS + QUEUE_BITS) == markOf(topic);
    }

    public int queue() {
        return (int) (value >>> OFFSET_BITS) & (1 << QUEUE_BITS) - 1;
    }

    public long offset() {
        return value & (1L << OFFSET_BITS) - 1;
    }

    /// Returns the id that a broker gives to a message: its address, its port and this number.
    public String messageId(InetSocketAddress broker) {
        var id = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(ClassicMessages.host(broker))
                .putLong(value);
        return HexFormat.of().withUpperCase().formatHex(id.array());
    }
}
