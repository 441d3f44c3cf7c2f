package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A message as its sender created it.
///
/// @param id an id that the sender chooses to recognise the message; at most 128 characters, may be
///     empty
/// @param orderKey the key within which messages are ordered, see [ConsumerGroup#isOrdered]; at
///     most 128 characters, empty for no order
/// @param tag a label that filters can select; at most 128 characters, may be empty
/// @param keys business keys by which people find the message, such as order numbers
/// @param properties at most 128 properties. Together with the keys, they have at most 16,384
///     characters
/// @param body the content; at most [#LARGE_BODY_BYTES_MAX] bytes
/// @param bornMillis the creation time in milliseconds since 1970, by the sender's clock
public record Message(
        String id,
        String orderKey,
        String tag,
        List<String> keys,
        SortedMap<String, String> properties,
        Bytes body,
        long bornMillis)
        implements Validated {
    @Limit(of = "body of a message", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int BODY_BYTES_MAX = 1_000_000;

    @Limit(
            of = "body of a message of RocketMQ's classic clients, or for a chosen queue",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    public static final int LARGE_BODY_BYTES_MAX = 4 << 20;

    @Limit(of = "id, order key or tag of a message", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int TEXT_LENGTH_MAX = 128;

    @Limit(of = "properties of a message", per = Limit.Per.REQUEST)
    public static final int PROPERTIES_MAX = 128;

    @Limit(of = "keys and properties of a message together", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int PROPERTIES_LENGTH_MAX = 16 << 10;

    @Limit(of = "keys of a message", per = Limit.Per.REQUEST)
    public static final int KEYS_MAX = 1_000;

    /// An upper bound for the field tags, the lengths and the timestamp in the encoding of a
    /// message.
    private static final int OVERHEAD_BYTES = 32;

    /// What the index adds to the size of a message for each of its keys.
    private static final int INDEXED_KEY_BYTES = 48;

    /// The property of a dead letter or retry that names the topic which the message was originally
    /// sent to.
    public static final String ORIGINAL_TOPIC = "althing.topic";

    /// The property that counts how many times consumers have sent the message back.
    public static final String RETRIES = "althing.retries";

    public Message {
        keys = List.copyOf(keys);
        properties = Collections.unmodifiableSortedMap(new TreeMap<>(properties));
    }

    /// Checks the limits for a message from a sender. A dead letter may exceed them, because the
    /// cluster adds a property.
    @Override
    public void validate() {
        MessagingNames.checkText("id of a message", id, TEXT_LENGTH_MAX);
        MessagingNames.checkText("order key of a message", orderKey, TEXT_LENGTH_MAX);
        MessagingNames.checkText("tag of a message", tag, TEXT_LENGTH_MAX);
        checkBody(LARGE_BODY_BYTES_MAX);
        if (keys.size() > KEYS_MAX) {
            throw new IllegalArgumentException("a message can have " + KEYS_MAX + " keys, not " + keys.size());
        }
        int length = propertiesLength();
        if (properties.size() > PROPERTIES_MAX || length > PROPERTIES_LENGTH_MAX) {
            throw new IllegalArgumentException("a message can have " + PROPERTIES_MAX + " properties and "
                    + PROPERTIES_LENGTH_MAX + " characters in keys and properties, not " + properties.size() + " and "
                    + length);
        }
    }

    /// Checks the size of the body.
    ///
    /// @throws IllegalArgumentException if the body has more than `bytesMax` bytes
    public void checkBody(int bytesMax) {
        if (body.length() > bytesMax) {
            throw new IllegalArgumentException("the body of a message can have " + bytesMax + " bytes, not "
                    + body.length() + ": store it elsewhere and send a reference");
        }
    }

    private int propertiesLength() {
        int length = 0;
        for (String key : keys) {
            length += key.length();
        }
        for (Map.Entry<String, String> each : properties.entrySet()) {
            length += each.getKey().length() + each.getValue().length();
        }
        return length;
    }

    /// Returns a copy of this message for a dead-letter topic, with the property
    /// [#ORIGINAL_TOPIC] set.
    ///
    /// @param topic the topic that the message was originally sent to
    public Message asDeadLetter(String topic) {
        return withProperties(Collections.singletonMap(ORIGINAL_TOPIC, topic));
    }

    /// Returns this message with a value for [#RETRIES].
    public Message withRetries(int retries) {
        return withProperties(Collections.singletonMap(RETRIES, Integer.toString(retries)));
    }

    /// Returns this message with some properties added or replaced.
    public Message withProperties(Map<String, String> more) {
        var all = new TreeMap<>(properties);
        all.putAll(more);
        return new Message(id, orderKey, tag, keys, all, body, bornMillis);
    }

    /// Adds properties that a protocol records about the message. If they would exceed a limit, the
    /// message stays unchanged, so that they never cause a refusal.
    public Message withOptionalProperties(Map<String, String> more) {
        Message larger = more.isEmpty() ? this : withProperties(more);
        return larger.properties.size() > PROPERTIES_MAX || larger.propertiesLength() > PROPERTIES_LENGTH_MAX
                ? this
                : larger;
    }

    /// Returns this message without [#ORIGINAL_TOPIC] and [#RETRIES].
    public Message withoutOrigin() {
        var fewer = new TreeMap<>(properties);
        fewer.remove(ORIGINAL_TOPIC);
        fewer.remove(RETRIES);
        return new Message(id, orderKey, tag, keys, fewer, body, bornMillis);
    }

    public Message withOrderKey(String other) {
        return new Message(id, other, tag, keys, properties, body, bornMillis);
    }

    /// Returns the size that counts for quotas and retention. It is at least the number of bytes in
    /// which the message is stored, and includes the index of its keys.
    public int sizeBytes() {
        int stored = OVERHEAD_BYTES + body.length() + storedBytes(id) + storedBytes(orderKey) + storedBytes(tag);
        for (String key : keys) {
            stored += storedBytes(key) + (key.isEmpty() ? 0 : INDEXED_KEY_BYTES);
        }
        for (Map.Entry<String, String> each : properties.entrySet()) {
            stored += storedBytes(each.getKey()) + storedBytes(each.getValue());
        }
        return Math.max(stored, body.length() + propertiesLength() + 64);
    }

    private static int storedBytes(String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        return bytes + (bytes < 0x80 ? 1 : 3);
    }
}
