package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.platform.expansion.Expansion;
import io.althing.protocol.rocketmq.wire.BornAddress;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Converts messages between the wire format of classic clients and the stored [Message].
public final class ClassicMessages {
    private static final String FLAG = "rocketmq.flag";
    private static final String ORIGIN_ID = ClassicProperties.PREFIX + ClassicProperties.ORIGIN_ID;
    private static final int MAGIC = 0xDAA320A7;
    private static final int MAGIC_OF_LONG_TOPIC = 0xDAA320AB;
    private static final int COMPRESSED = 1;
    private static final int COMMITTED = 8;
    private static final int METHOD_SHIFT = 8;
    private static final int LZ4 = 1;
    private static final int ZSTD = 2;

    /// A message as a producer has sent it.
    ///
    /// @param properties all properties that were sent, including those that only control the
    ///     sending and are not stored
    public record Sent(Message message, SortedMap<String, String> properties) {}

    private ClassicMessages() {}

    /// Parses the single message of a send request. Authorise the request first, because this may
    /// decompress the body.
    public static Sent read(RemotingFrame request, SocketAddress producer) {
        int flags = request.integer("sysFlag", 0);
        Bytes body = (flags & COMPRESSED) == 0 ? request.body() : inflate(request.body(), flags >> METHOD_SHIFT & 7);
        return sent(
                request,
                producer,
                ClassicProperties.parse(request.text("properties", "")),
                request.integer("flag", 0),
                body);
    }

    /// Parses the messages of a batch. As in RocketMQ, the properties of the batch itself, such as a
    /// trace id from a hook, are set on each message.
    public static List<Sent> readBatch(RemotingFrame request, SocketAddress producer) {
        String sharedText = request.text("properties", "");
        var shared = ClassicProperties.parse(sharedText);
        shared.remove(ClassicProperties.ID);
        var all = new ArrayList<Sent>();
        var expansion = new Expansion();
        ByteBuf in = Unpooled.wrappedBuffer(request.body().array());
        try {
            while (in.isReadable()) {
                if (all.size() == MessagingRequest.MESSAGES_MAX) {
                    throw RemotingResult.BAD_MESSAGE.because(
                            "a batch has at most " + MessagingRequest.MESSAGES_MAX + " messages: split it");
                }
                if ((long) all.size() * sharedText.length() > Message.LARGE_BODY_BYTES_MAX) {
                    throw RemotingResult.BAD_MESSAGE.because(
                            "the properties of the batch are too large to copy to so many messages: split it");
                }
                int flag = in.skipBytes(3 * Integer.BYTES).readInt();
                var body = Bytes.wrap(ByteBufUtil.getBytes(in.readSlice(in.readInt())));
                var properties = ClassicProperties.parse(
                        in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8));
                properties.putAll(shared);
                Sent sent = sent(request, producer, properties, flag, body);
                expansion.countElements((long) sent.message().keys().size()
                        + sent.message().properties().size());
                all.add(sent);
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
            throw RemotingResult.BAD_MESSAGE.because("the batch is not in RocketMQ's format");
        }
        if (all.isEmpty()) {
            throw RemotingResult.BAD_MESSAGE.because("the batch has no message");
        }
        return all;
    }

    private static Sent sent(
            RemotingFrame request, SocketAddress producer, SortedMap<String, String> given, int flag, Bytes body) {
        boolean wasReceived = given.remove(ClassicProperties.CLUSTER, ClassicNames.CLUSTER);
        if (wasReceived && !request.text("producerGroup", "").equals(given.get(ClassicProperties.PRODUCER_GROUP))) {
            // A consumer forwards the message of another producer's transaction. That begins no new transaction.
            given.remove(ClassicProperties.IS_TRANSACTIONAL);
        }
        var stored = new TreeMap<>(given);
        stored.keySet().removeAll(ClassicProperties.NOT_STORED);
        var history = new TreeMap<String, String>();
        for (String name : ClassicProperties.HISTORY) {
            if (stored.remove(name) instanceof String value) {
                history.put(ClassicProperties.PREFIX + name, value);
            }
        }
        if (flag != 0) {
            stored.put(FLAG, Integer.toString(flag));
        }
        var message = new Message(
                given.getOrDefault(ClassicProperties.ID, ""),
                given.getOrDefault(ClassicProperties.ORDER_KEY, ""),
                given.getOrDefault(ClassicProperties.TAG, ""),
                Stream.of(given.getOrDefault(ClassicProperties.KEYS, "").split(" "))
                        .filter(key -> !key.isEmpty())
                        .toList(),
                stored,
                body,
                request.number("bornTimestamp", 0));
        try {
            message.validate();
        } catch (IllegalArgumentException e) {
            throw RemotingResult.BAD_MESSAGE.because(String.valueOf(e.getMessage()));
        }
        return new Sent(BornAddress.add(message.withOptionalProperties(history), producer), given);
    }

    /// Decompresses a zlib body. Bodies are stored uncompressed, so that clients of other protocols
    /// can read them.
    private static Bytes inflate(Bytes body, int method) {
        if (method == LZ4 || method == ZSTD) {
            throw RemotingResult.BAD_MESSAGE.because("bodies in LZ4 or zstd are not supported: use the producer's"
                    + " default, rocketmq.message.compressType=ZLIB");
        }
        try {
            byte[] plain = Expansion.inflate(body.array(), Message.LARGE_BODY_BYTES_MAX + 1);
            if (plain.length > Message.LARGE_BODY_BYTES_MAX) {
                throw RemotingResult.BAD_MESSAGE.because("the body of a message can have "
                        + Message.LARGE_BODY_BYTES_MAX + " bytes when it is decompressed");
            }
            return Bytes.wrap(plain);
        } catch (IOException e) {
            throw RemotingResult.BAD_MESSAGE.because(
                    "the body is marked as compressed, but is not valid zlib: " + e.getMessage());
        }
    }

    /// Returns where the original of a copy from [#sentBack] is. If that is not known, the result is
    /// in no topic.
    public static PhysicalOffset originOf(Message copy) {
        String id = copy.properties().getOrDefault(ORIGIN_ID, "");
        return new PhysicalOffset(id.matches("[0-9A-F]{32}") ? Long.parseUnsignedLong(id.substring(16), 16) : -1);
    }

    /// Returns the copy of a message that is stored when a consumer sends it back.
    ///
    /// @param brokerId the id that the broker has assigned to the message
    public static Message sentBack(Message message, String brokerId, long delayLevel) {
        return message.withoutOrigin()
                .withOptionalProperties(Map.of(
                        ORIGIN_ID,
                        message.properties().getOrDefault(ORIGIN_ID, brokerId),
                        ClassicProperties.DELAY_LEVEL,
                        Long.toString(delayLevel)));
    }

    /// Returns the number that the producer has set with `setFlag`.
    public static int flag(Message message) {
        return integer(message, FLAG);
    }

    /// Returns how many times consumers have sent a message back for a retry.
    public static int retries(Message message) {
        return integer(message, Message.RETRIES);
    }

    /// Returns a numeric property, or 0 if it is missing or not a number. Senders that use other
    /// protocols can set any value.
    private static int integer(Message message, String name) {
        try {
            return Integer.parseInt(message.properties().getOrDefault(name, "0"));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// Encodes a message in the format in which classic consumers receive it.
    ///
    /// @param more additional properties for this delivery
    public static void write(
            ByteBuf out,
            String topic,
            StoredMessage stored,
            PhysicalOffset physical,
            InetSocketAddress broker,
            Map<String, String> more) {
        Message message = stored.message();
        var delivered = properties(message, more);
        // Only the check of an open transaction sets this property for one delivery.
        boolean isCommitted = Boolean.parseBoolean(delivered.get(ClassicProperties.IS_TRANSACTIONAL))
                && !more.containsKey(ClassicProperties.IS_TRANSACTIONAL);
        byte[] name = ClassicNames.ofTopic(topic).getBytes(StandardCharsets.UTF_8);
        boolean isLong = name.length > Byte.MAX_VALUE;
        var checksum = new CRC32();
        checksum.update(message.body().array());
        int start = out.writerIndex();
        out.writeInt(0).writeInt(isLong ? MAGIC_OF_LONG_TOPIC : MAGIC);
        out.writeInt((int) checksum.getValue() & Integer.MAX_VALUE);
        out.writeInt(stored.position().queue()).writeInt(flag(message));
        out.writeLong(stored.position().offset()).writeLong(physical.value()).writeInt(isCommitted ? COMMITTED : 0);
        out.writeLong(message.bornMillis())
                .writeLong(BornAddress.of(message) instanceof InetSocketAddress born ? host(born) : 0);
        out.writeLong(stored.storedMillis()).writeLong(host(broker));
        out.writeInt(retries(message)).writeLong(0);
        out.writeInt(message.body().length()).writeBytes(message.body().array());
        (isLong ? out.writeShort(name.length) : out.writeByte(name.length)).writeBytes(name);
        byte[] properties = ClassicProperties.format(delivered);
        out.writeShort(properties.length).writeBytes(properties);
        out.setInt(start, out.writerIndex() - start);
    }

    /// Returns all properties of a message, encoded as one string in RocketMQ's format.
    public static String propertiesOf(Message message, Map<String, String> more) {
        return new String(ClassicProperties.format(properties(message, more)), StandardCharsets.UTF_8);
    }

    /// Returns the properties to send with a message. The properties that clients need come first,
    /// because later ones are dropped if they do not fit.
    public static Map<String, String> properties(Message message, Map<String, String> more) {
        var all = new LinkedHashMap<>(more);
        all.put(ClassicProperties.ID, message.id());
        all.put(ClassicProperties.TAG, message.tag());
        all.put(ClassicProperties.ORDER_KEY, message.orderKey());
        var stored = new TreeMap<>(message.properties());
        for (String name : ClassicProperties.HISTORY) {
            stored.remove(name);
            if (stored.remove(ClassicProperties.PREFIX + name) instanceof String value) {
                all.putIfAbsent(name, value);
            }
        }
        // A new message for a retry topic has no origin until a consumer sends it back.
        if (stored.get(Message.ORIGINAL_TOPIC) instanceof String original
                && (ClassicNames.groupOfRetries(original) == null || all.containsKey(ClassicProperties.ORIGIN_ID))) {
            all.put(ClassicProperties.RETRY_TOPIC, ClassicNames.ofTopic(original));
            all.putIfAbsent(ClassicProperties.ORIGIN_ID, message.id());
        }
        all.put(ClassicProperties.KEYS, String.join(" ", message.keys()));
        if (stored.containsKey(ClassicProperties.REPLY_TO) || !stored.containsKey(ClassicProperties.CLUSTER)) {
            // The consumer derives the name of the reply topic from this property.
            all.put(ClassicProperties.CLUSTER, ClassicNames.CLUSTER);
        }
        all.values().removeIf(String::isEmpty);
        stored.forEach((name, value) -> {
            if (!ClassicProperties.NOT_STORED.contains(name)
                    && !name.equals(FLAG)
                    && !name.equals(BornAddress.PROPERTY)) {
                all.putIfAbsent(name, value);
            }
        });
        return all;
    }

    /// Packs an IPv4 address and its port into 8 bytes. An IPv6 address is encoded as 0, because
    /// old clients do not support IPv6.
    static long host(InetSocketAddress address) {
        int ip = address.getAddress() instanceof Inet4Address known
                ? ByteBuffer.wrap(known.getAddress()).getInt()
                : 0;
        return (long) ip << Integer.SIZE | address.getPort();
    }
}
