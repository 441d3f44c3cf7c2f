package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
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
/// @param body at most [#BODY_BYTES_MAX]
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
    public static final int BODY_BYTES_MAX = 1_000_000;
    public static final int TEXT_LENGTH_MAX = 128;
    public static final int PROPERTIES_MAX = 128;
    public static final int PROPERTIES_LENGTH_MAX = 16 << 10;

    /// In a dead letter: the topic that it was sent to.
    public static final String ORIGINAL_TOPIC = "althing.topic";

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
        if (body.length() > BODY_BYTES_MAX) {
            throw new IllegalArgumentException("the body of a message can have " + BODY_BYTES_MAX + " bytes, not "
                    + body.length() + ": store it elsewhere and send a reference");
        }
        int length = propertiesLength();
        if (properties.size() > PROPERTIES_MAX || length > PROPERTIES_LENGTH_MAX) {
            throw new IllegalArgumentException("a message can have " + PROPERTIES_MAX + " properties and "
                    + PROPERTIES_LENGTH_MAX + " characters in keys and properties, not " + properties.size() + " and "
                    + length);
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

    /// Returns the size that counts for limits.
    public int sizeBytes() {
        return body.length() + propertiesLength() + 64;
    }
}
