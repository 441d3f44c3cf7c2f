package io.althing.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.client.messaging.NewMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// Converts between messages and Kafka records. Fields that one side lacks are stored in headers or
/// properties, and the opposite conversion restores them. docs/use/messaging.md lists them.
final class KafkaRecords {
    private static final String ID = "althing.id";
    private static final String TAG = "althing.tag";
    private static final String KEY = "althing.key";

    /// The prefix that escapes a property whose name would collide with a reserved header or
    /// property.
    private static final String ESCAPE = "althing.property.";

    private static final String BINARY_KEY = "kafka.key";
    private static final String TOMBSTONE = "kafka.tombstone";
    private static final String OTHER_HEADERS = "kafka.headers";
    private static final Set<String> PROPERTIES = Set.of(BINARY_KEY, TOMBSTONE, OTHER_HEADERS);

    private static final int TEXT_LENGTH_MAX = 128;

    private KafkaRecords() {}

    static NewMessage message(ConsumerRecord<byte[], byte[]> record) {
        Map<String, String> properties = new TreeMap<>();
        List<String> keys = new ArrayList<>();
        List<String> others = new ArrayList<>();
        String id = "";
        String tag = "";
        for (Header header : record.headers()) {
            String name = header.key();
            String text = text(header.value());
            // If several headers have the same name, Kafka's clients return the last one.
            boolean isLast = header.equals(record.headers().lastHeader(name));
            String property = name.startsWith(ESCAPE) ? name.substring(ESCAPE.length()) : name;
            if (text != null && name.equals(KEY)) {
                keys.add(text);
            } else if (text != null && isLast && name.equals(ID) && id.isEmpty() && isShort(text)) {
                id = text;
            } else if (text != null && isLast && name.equals(TAG) && tag.isEmpty() && isShort(text)) {
                tag = text;
            } else if (text != null
                    && isLast
                    && headerName(property).equals(name)
                    && !properties.containsKey(property)) {
                properties.put(property, text);
            } else {
                others.add(base64(name.getBytes(UTF_8)) + (header.value() == null ? "" : ":" + base64(header.value())));
            }
        }
        if (!others.isEmpty()) {
            properties.put(OTHER_HEADERS, String.join(",", others));
        }
        if (record.value() == null) {
            properties.put(TOMBSTONE, "true");
        }
        String orderKey = Objects.requireNonNullElse(text(record.key()), "");
        if (record.key() != null && !isShort(orderKey)) {
            // An order key must be a short text. Use a hash, so that records with other keys also stay in order.
            orderKey = "hash:" + Integer.toHexString(Arrays.hashCode(record.key()));
            properties.put(BINARY_KEY, base64(record.key()));
        }
        return new NewMessage(
                record.value() == null ? new byte[0] : record.value(),
                id,
                orderKey,
                tag,
                keys,
                properties,
                record.timestamp() > 0 ? Instant.ofEpochMilli(record.timestamp()) : null);
    }

    static ProducerRecord<byte[], byte[]> record(String topic, NewMessage message) {
        Map<String, String> properties = new TreeMap<>(message.properties());
        byte[] key = message.orderKey().isEmpty() ? null : message.orderKey().getBytes(UTF_8);
        List<Header> headers = new ArrayList<>();
        try {
            String others = properties.get(OTHER_HEADERS);
            headers.addAll(
                    others == null
                            ? List.of()
                            : Arrays.stream(others.split(",", -1))
                                    .map(KafkaRecords::header)
                                    .toList());
            properties.remove(OTHER_HEADERS);
            String binaryKey = properties.get(BINARY_KEY);
            key = binaryKey == null ? key : Base64.getDecoder().decode(binaryKey);
            properties.remove(BINARY_KEY);
        } catch (IllegalArgumentException e) {
            // The property is not valid Base64, so no bridge wrote it. Treat it as an ordinary property.
        }
        boolean isTombstone = message.body().length == 0 && properties.remove(TOMBSTONE, "true");
        properties.forEach((name, value) -> headers.add(new RecordHeader(headerName(name), value.getBytes(UTF_8))));
        if (!message.id().isEmpty()) {
            headers.add(new RecordHeader(ID, message.id().getBytes(UTF_8)));
        }
        if (!message.tag().isEmpty()) {
            headers.add(new RecordHeader(TAG, message.tag().getBytes(UTF_8)));
        }
        message.keys().forEach(each -> headers.add(new RecordHeader(KEY, each.getBytes(UTF_8))));
        Instant sentAt = message.sentAt();
        Long millis = sentAt == null || sentAt.isBefore(Instant.EPOCH) ? null : sentAt.toEpochMilli();
        return new ProducerRecord<>(topic, null, millis, key, isTombstone ? null : message.body(), headers);
    }

    private static String headerName(String property) {
        boolean isTaken = property.equals(ID)
                || property.equals(TAG)
                || property.equals(KEY)
                || property.startsWith(ESCAPE)
                || PROPERTIES.contains(property);
        return isTaken ? ESCAPE + property : property;
    }

    private static Header header(String encoded) {
        String[] parts = encoded.split(":", 2);
        String name = new String(Base64.getDecoder().decode(parts[0]), UTF_8);
        return new RecordHeader(
                name, parts.length == 1 ? null : Base64.getDecoder().decode(parts[1]));
    }

    /// Decodes the bytes, or returns null if they are null or not valid UTF-8.
    private static @Nullable String text(byte @Nullable [] bytes) {
        String text = bytes == null ? null : new String(bytes, UTF_8);
        return text != null && Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
    }

    /// Whether the cluster accepts it as an id, a tag or an order key.
    private static boolean isShort(String text) {
        return !text.isEmpty()
                && text.length() <= TEXT_LENGTH_MAX
                && text.chars().noneMatch(Character::isISOControl);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
