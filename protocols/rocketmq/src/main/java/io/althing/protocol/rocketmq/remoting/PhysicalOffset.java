package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.Position;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// A single number that identifies a stored message, for example when a consumer sends it back. In
/// RocketMQ it is the offset in the commit log. Here it packs a hash of the topic's name, the
/// queue, and the offset in the queue.
public record PhysicalOffset(long value) {
    private static final int OFFSET_BITS = 40;
    private static final int QUEUE_BITS = 6;
    private static final int HASH_BITS = 16;

    public static PhysicalOffset of(String topic, Position position) {
        return new PhysicalOffset((markOf(topic) << QUEUE_BITS | position.queue()) << OFFSET_BITS | position.offset());
    }

    /// Returns the bits that identify a topic: a hash of its name, and one bit for retry topics. A
    /// retry topic therefore never has the same mark as the original topic of its messages.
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

    /// Returns the id that a RocketMQ broker assigns to a message: the broker's address and port,
    /// and this number, in hexadecimal.
    public String messageId(InetSocketAddress broker) {
        var id = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(ClassicMessages.host(broker))
                .putLong(value);
        return HexFormat.of().withUpperCase().formatHex(id.array());
    }
}
