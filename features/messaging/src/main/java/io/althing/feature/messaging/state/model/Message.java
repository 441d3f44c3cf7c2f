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

/// A message as its sender made it.
///
/// @param id chosen by the sender, to recognise the message; at most 128 characters, may be empty
/// @param orderKey see [ConsumerGroup#isOrdered]; at most 128 characters, empty for no order
/// @param tag for filters; at most 128 characters, may be empty
/// @param keys by which people find it, such as order numbers
/// @param properties at most 128, together at most 16 KiB
/// @param body at most [#LARGE_BODY_BYTES_MAX]
/// @param bornMillis since 1970, by the clock of the sender
public record Message(
        String id,
        String orderKey,
        String tag,
        List<String> keys,
        SortedMap<String, String> properties,
        Bytes body,
        long bornMillis)
        implements Validated {
    @Limit(of = "body of a message", unit = Limit.Unit.BYTES)
    public static final int BODY_BYTES_MAX = 1_000_000;

    @Limit(of = "body of a message of RocketMQ's classic clients, or for a chosen queue", unit = Limit.Unit.BYTES)
    public static final int LARGE_BODY_BYTES_MAX = 4 << 20;

    @Limit(of = "id, order key or tag of a message", unit = Limit.Unit.CHARACTERS)
    public static final int TEXT_LENGTH_MAX = 128;

    @Limit(of = "properties of a message")
    public static final int PROPERTIES_MAX = 128;

    @Limit(of = "keys and properties of a message together", unit = Limit.Unit.CHARACTERS)
    public static final int PROPERTIES_LENGTH_MAX = 16 << 10;

    @Limit(of = "keys of a message")
    public static final int KEYS_MAX = 1_000;

    /// Tags, lengths and the time of a stored message take no more.
    private static final int OVERHEAD_BYTES = 32;

    /// In a dead letter: the topic that it was sent to.
    public static final String ORIGINAL_TOPIC = "althing.topic";

    /// In a message that a consumer has sent back: how often that has happened.
    public static final String RETRIES = "althing.retries";

    public Message {
        keys = List.copyOf(keys);
        properties = Collections.unmodifiableSortedMap(new TreeMap<>(properties));
    }

    /// Checks what a sender may send: a dead letter has one property more.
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

    /// @throws IllegalArgumentException if the body is larger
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

    /// Returns this message as a dead letter.
    ///
    /// @param topic that it was sent to
    public Message asDeadLetter(String topic) {
        var more = new TreeMap<>(properties);
        more.put(ORIGINAL_TOPIC, topic);
        return new Message(id, orderKey, tag, keys, more, body, bornMillis);
    }

    /// Returns this message with a value for [#RETRIES].
    public Message withRetries(int retries) {
        var more = new TreeMap<>(properties);
        more.put(RETRIES, Integer.toString(retries));
        return new Message(id, orderKey, tag, keys, more, body, bornMillis);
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
    /// which the message is stored.
    public int sizeBytes() {
        int stored = OVERHEAD_BYTES + body.length() + storedBytes(id) + storedBytes(orderKey) + storedBytes(tag);
        for (String key : keys) {
            stored += storedBytes(key);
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
