package io.althing.cli.migrate.rocketmq;

import io.althing.client.messaging.NewMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.InflaterInputStream;

/// A message in the format in which a RocketMQ broker stores it and sends it to consumers.
///
/// @param body the body as it is stored, which may be compressed
record BrokerMessage(
        String topic,
        int queue,
        long offset,
        int flag,
        int systemFlags,
        long bornMillis,
        long storedMillis,
        int retries,
        ByteBuffer body,
        Map<String, String> properties) {
    static final int BODY_BYTES_MAX = 4 << 20;

    private static final int MAGIC = 0xDAA320A7;
    private static final int MAGIC_OF_LONG_TOPIC = 0xDAA320AB;
    private static final int COMPRESSED = 1;
    private static final int BORN_IN_IPV6 = 16;
    private static final int STORED_IN_IPV6 = 32;
    private static final int INNER_BATCH = 128;
    private static final int ZLIB = 3;

    /// Matches the properties that are not copied as properties: those for which [NewMessage] has
    /// fields, and those that only the broker needs.
    private static final Pattern NOT_COPIED = Pattern.compile("UNIQ_KEY|TAGS|KEYS|__SHARDINGKEY|RETRY_TOPIC|WAIT|DELAY"
            + "|TIMER_(DELAY_(MS|SEC|LEVEL)|(DELIVER|OUT|ENQUEUE|DEQUEUE)_MS|ROLL_(TIMES|LABEL)|DEL_UNIQKEY)"
            + "|REAL_TOPIC|REAL_QID|TRAN_MSG|PGROUP|CLUSTER|MSG_REGION|TRACE_ON|ORIGIN_MESSAGE_ID"
            + "|(MAX_)?RECONSUME_TIMES?|(MIN|MAX)_OFFSET|CONSUME_START_TIME|__CRC32#");

    /// Reads the next message.
    static BrokerMessage read(ByteBuffer all) throws IOException {
        try {
            ByteBuffer in = take(all, all.getInt() - Integer.BYTES);
            int magic = in.getInt();
            if (magic != MAGIC && magic != MAGIC_OF_LONG_TOPIC) {
                throw new IOException("it is no message of RocketMQ");
            }
            int checksum = in.getInt();
            int queue = in.getInt();
            int flag = in.getInt();
            long offset = in.getLong();
            take(in, Long.BYTES);
            int flags = in.getInt();
            long bornMillis = in.getLong();
            take(in, (flags & BORN_IN_IPV6) == 0 ? 8 : 20);
            long storedMillis = in.getLong();
            take(in, (flags & STORED_IN_IPV6) == 0 ? 8 : 20);
            int retries = in.getInt();
            take(in, Long.BYTES);
            ByteBuffer body = take(in, in.getInt());
            var actual = new CRC32();
            actual.update(body.duplicate());
            if (checksum != 0 && checksum != ((int) actual.getValue() & Integer.MAX_VALUE)) {
                throw new IOException("the checksum of a message is wrong");
            }
            String topic = text(take(in, magic == MAGIC ? Byte.toUnsignedInt(in.get()) : in.getShort()));
            var properties = properties(text(take(in, in.getShort())));
            return new BrokerMessage(
                    topic, queue, offset, flag, flags, bornMillis, storedMillis, retries, body, properties);
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IOException("a message is cut off", e);
        }
    }

    private static ByteBuffer take(ByteBuffer in, int bytes) {
        ByteBuffer part = in.slice(in.position(), bytes);
        in.position(in.position() + bytes);
        return part;
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private static Map<String, String> properties(String text) {
        var properties = new TreeMap<String, String>();
        for (String each : text.split("\2", -1)) {
            int end = each.indexOf('\1');
            if (end > 0) {
                properties.put(each.substring(0, end), each.substring(end + 1));
            }
        }
        return properties;
    }

    /// Returns the value of a property, or an empty string if it is missing.
    String property(String name) {
        return properties.getOrDefault(name, "");
    }

    /// Converts the message to the form that the cluster would store if a classic RocketMQ client
    /// sent it.
    ///
    /// @throws IOException if the cluster would reject the message
    NewMessage convert() throws IOException {
        var copied = new TreeMap<>(properties);
        copied.keySet().removeIf(NOT_COPIED.asMatchPredicate());
        if (flag != 0) {
            copied.put("rocketmq.flag", Integer.toString(flag));
        }
        if (!property("RETRY_TOPIC").isEmpty()) {
            copied.put("althing.topic", property("RETRY_TOPIC"));
            copied.put("althing.retries", Integer.toString(retries));
        }
        var keys = Stream.of(property("KEYS").split(" "))
                .filter(key -> !key.isEmpty())
                .toList();
        var texts = List.of(property("UNIQ_KEY"), property("__SHARDINGKEY"), property("TAGS"));
        int length = property("KEYS").length()
                + copied.entrySet().stream()
                        .mapToInt(
                                each -> each.getKey().length() + each.getValue().length())
                        .sum();
        // The limits leave space for the source offset, which is added as a property later.
        if (texts.stream().anyMatch(text -> text.length() > 128) || copied.size() > 127 || length > 16_300) {
            throw refusal("has a tag or key of more than 128 characters, or more than 16 KiB or 127 properties");
        }
        if (String.join("", texts).chars().anyMatch(Character::isISOControl) || keys.size() > 1_000) {
            throw refusal("has a control character in its tag, id or sharding key, or more than 1,000 keys");
        }
        return new NewMessage(
                plainBody(), texts.get(0), texts.get(1), texts.get(2), keys, copied, Instant.ofEpochMilli(bornMillis));
    }

    private byte[] plainBody() throws IOException {
        byte[] bytes = new byte[body.remaining()];
        body.duplicate().get(bytes);
        int method = systemFlags >> Byte.SIZE & 7;
        boolean isCompressed = (systemFlags & COMPRESSED) != 0;
        if ((systemFlags & INNER_BATCH) != 0 || isCompressed && method != 0 && method != ZLIB) {
            throw refusal("is in LZ4 or zstd, or is a batch in a queue of batches");
        }
        if (isCompressed) {
            try (var in = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
                bytes = in.readNBytes(BODY_BYTES_MAX + 1);
            }
        }
        if (bytes.length > BODY_BYTES_MAX) {
            throw refusal("has more than " + BODY_BYTES_MAX + " bytes");
        }
        return bytes;
    }

    IOException refusal(String reason) {
        return new IOException("the message " + offset + " in the queue " + queue + " of " + topic + " " + reason
                + ": let its consumers finish it in RocketMQ, or leave its topic out with --skip");
    }
}
