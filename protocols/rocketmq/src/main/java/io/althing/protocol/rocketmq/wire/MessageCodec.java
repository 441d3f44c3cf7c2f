package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.DeadLetterQueue;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import io.althing.feature.messaging.state.model.Message;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.TreeMap;

/// Converts messages between RocketMQ's gRPC API and the stored form. Details that RocketMQ's
/// clients expect back, and for which a stored message has no field, are kept in properties whose
/// names start with [#RESERVED].
public final class MessageCodec {
    private static final String RESERVED = "rocketmq.";
    private static final String BORN_HOST = RESERVED + "born-host";
    private static final String DELIVERY_MILLIS = RESERVED + "delivery-millis";
    private static final String TRACE = RESERVED + "trace-context";

    private MessageCodec() {}

    /// Validates a message that a producer has sent, and converts it to the stored form.
    ///
    /// @param expansion limits the decompressed size of the whole request
    /// @throws StatusException if the message is not valid
    public static Message read(apache.rocketmq.v2.Message sent, Expansion expansion) {
        SystemProperties system = sent.getSystemProperties();
        if (system.getMessageId().isEmpty()) {
            throw new StatusException(Code.ILLEGAL_MESSAGE_ID, "a message needs an id");
        }
        checkText(Code.ILLEGAL_MESSAGE_ID, "message id", system.getMessageId());
        checkText(Code.ILLEGAL_MESSAGE_TAG, "tag", system.getTag());
        checkText(Code.ILLEGAL_MESSAGE_GROUP, "message group", system.getMessageGroup());
        system.getKeysList().forEach(MessageCodec::checkKey);
        var properties = new TreeMap<>(sent.getUserPropertiesMap());
        properties.forEach(MessageCodec::checkProperty);
        var message = new Message(
                system.getMessageId(),
                system.getMessageGroup(),
                system.getTag(),
                system.getKeysList(),
                properties,
                body(sent, expansion),
                WireTimes.millis(system.getBornTimestamp()));
        try {
            message.validate();
            return withDetails(message, system);
        } catch (IllegalArgumentException e) {
            throw new StatusException(Code.MESSAGE_PROPERTIES_TOO_LARGE, String.valueOf(e.getMessage()));
        }
    }

    /// Adds the RocketMQ-specific details as properties. Returns the message unchanged if they
    /// would make it too large.
    private static Message withDetails(Message message, SystemProperties system) {
        var properties = new TreeMap<>(message.properties());
        putIfPresent(properties, BORN_HOST, system.getBornHost());
        putIfPresent(properties, TRACE, system.getTraceContext());
        long deliveryMillis = deliveryMillis(system);
        putIfPresent(properties, DELIVERY_MILLIS, deliveryMillis == 0 ? "" : Long.toString(deliveryMillis));
        var detailed = new Message(
                message.id(),
                message.orderKey(),
                message.tag(),
                message.keys(),
                properties,
                message.body(),
                message.bornMillis());
        try {
            detailed.validate();
            return detailed;
        } catch (IllegalArgumentException _) {
            return message;
        }
    }

    private static void putIfPresent(TreeMap<String, String> properties, String name, String value) {
        if (!value.isEmpty()) {
            properties.put(name, value);
        }
    }

    private static void checkKey(String key) {
        if (key.isBlank() || key.chars().anyMatch(Character::isISOControl)) {
            throw new StatusException(
                    Code.ILLEGAL_MESSAGE_KEY, "a key of a message must not be empty or have control characters");
        }
    }

    private static void checkProperty(String name, String value) {
        if (name.startsWith(RESERVED) || (name + value).chars().anyMatch(Character::isISOControl)) {
            throw new StatusException(
                    Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                    "a property must not have control characters, and its name must not begin with " + RESERVED);
        }
    }

    private static void checkText(Code code, String what, String text) {
        if (text.length() > Message.TEXT_LENGTH_MAX || text.chars().anyMatch(Character::isISOControl)) {
            throw new StatusException(
                    code,
                    "a " + what + " has at most " + Message.TEXT_LENGTH_MAX + " characters, and no control characters");
        }
    }

    /// Returns the uncompressed body. Bodies are stored uncompressed, so that clients of other
    /// protocols can read them.
    private static Bytes body(apache.rocketmq.v2.Message sent, Expansion expansion) {
        ByteString body = sent.getBody();
        if (body.isEmpty()) {
            throw new StatusException(Code.MESSAGE_BODY_EMPTY, "a message needs a body");
        }
        if (sent.getSystemProperties().getBodyEncoding() != Encoding.GZIP) {
            checkLength(body.size());
            return ByteStrings.toBytes(body);
        }
        try {
            byte[] plain = expansion.gunzip(body.newInput(), Message.BODY_BYTES_MAX + 1);
            checkLength(plain.length);
            return Bytes.wrap(plain);
        } catch (IOException e) {
            throw new StatusException(
                    Code.MESSAGE_CORRUPTED,
                    "the body is marked as compressed, but is not valid GZIP: " + e.getMessage());
        }
    }

    private static void checkLength(int bytes) {
        if (bytes > Message.BODY_BYTES_MAX) {
            throw new StatusException(
                    Code.MESSAGE_BODY_TOO_LARGE, "a body has at most " + Message.BODY_BYTES_MAX + " bytes");
        }
    }

    /// Returns when a message is to be delivered, in milliseconds since 1970, or 0 for immediate
    /// delivery.
    public static long deliveryMillis(SystemProperties system) {
        return system.hasDeliveryTimestamp() ? WireTimes.millis(system.getDeliveryTimestamp()) : 0;
    }

    /// Converts a stored message to the form in which gRPC clients receive it.
    ///
    /// @param topic the topic as the client names it
    /// @param system the properties that are specific to this delivery, such as the receipt handle
    public static apache.rocketmq.v2.Message write(Resource topic, Message message, SystemProperties.Builder system) {
        var properties = new TreeMap<>(message.properties());
        system.setMessageId(message.id())
                .addAllKeys(message.keys())
                .setBodyEncoding(Encoding.IDENTITY)
                .setBodyDigest(digest(message.body()))
                .setBornTimestamp(WireTimes.timestamp(message.bornMillis()))
                .setMessageType(MessageType.NORMAL);
        if (!message.tag().isEmpty()) {
            system.setTag(message.tag());
        }
        if (!message.orderKey().isEmpty()) {
            system.setMessageGroup(message.orderKey()).setMessageType(MessageType.FIFO);
        }
        String bornHost = properties.remove(BORN_HOST);
        properties.remove(BornAddress.PROPERTY);
        if (bornHost != null) {
            system.setBornHost(bornHost);
        } else if (BornAddress.of(message) instanceof InetSocketAddress born) {
            system.setBornHost(born.getHostString());
        }
        String trace = properties.remove(TRACE);
        if (trace != null) {
            system.setTraceContext(trace);
        }
        String deliveryMillis = properties.remove(DELIVERY_MILLIS);
        // Check the format, because senders that use other protocols can set any property.
        if (deliveryMillis != null && deliveryMillis.matches("\\d{1,15}")) {
            system.setDeliveryTimestamp(WireTimes.timestamp(Long.parseLong(deliveryMillis)))
                    .setMessageType(MessageType.DELAY);
        }
        String original = properties.remove(Message.ORIGINAL_TOPIC);
        if (original != null) {
            system.setDeadLetterQueue(
                    DeadLetterQueue.newBuilder().setTopic(original).setMessageId(message.id()));
        }
        return apache.rocketmq.v2.Message.newBuilder()
                .setTopic(topic)
                .setSystemProperties(system)
                .putAllUserProperties(properties)
                .setBody(ByteStrings.toByteString(message.body()))
                .build();
    }

    /// Computes the MD5 digest of a body, as RocketMQ does. Clients discard messages without a
    /// digest. The API also allows CRC32, but the Java, Python and Node.js clients each expect it
    /// in a different format.
    private static Digest digest(Bytes body) {
        byte[] md5 = Digests.of("MD5").digest(body.array());
        return Digest.newBuilder()
                .setType(DigestType.MD5)
                .setChecksum(HexFormat.of().withUpperCase().formatHex(md5))
                .build();
    }
}
