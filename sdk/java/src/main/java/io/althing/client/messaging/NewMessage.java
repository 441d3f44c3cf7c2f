package io.althing.client.messaging;

import com.google.protobuf.UnsafeByteOperations;
import io.althing.api.v1.TopicMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A message to send. Immutable.
///
/// ```java
/// NewMessage.of("{\"order\": 17}").orderKey("customer-4").tag("paid")
/// ```
///
/// The cluster rejects a message with a body of more than 1,000,000 bytes, more than 128
/// properties, or other texts of more than 128 characters.
///
/// @param body the payload, which is not copied and must not be changed afterwards
/// @param id an identifier that the sender chooses; may be empty
/// @param orderKey ordered consumer groups receive messages with the same order key in sequence;
///     empty for none
/// @param tag the value that consumers' filters match; may be empty
/// @param keys search terms by which people can find the message, such as an order number
/// @param sentAt the original send time, when copying an earlier message; null to use the current
///     time
public record NewMessage(
        byte[] body,
        String id,
        String orderKey,
        String tag,
        List<String> keys,
        Map<String, String> properties,
        @Nullable Instant sentAt) {
    public NewMessage {
        keys = List.copyOf(keys);
        properties = Map.copyOf(properties);
    }

    /// Returns a message with this body. The array is not copied, so do not change it afterwards.
    public static NewMessage of(byte[] body) {
        return new NewMessage(body, "", "", "", List.of(), Map.of(), null);
    }

    /// Returns a message whose body is this text, encoded as UTF-8.
    public static NewMessage of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public NewMessage id(String value) {
        return new NewMessage(body, value, orderKey, tag, keys, properties, sentAt);
    }

    public NewMessage orderKey(String value) {
        return new NewMessage(body, id, value, tag, keys, properties, sentAt);
    }

    public NewMessage tag(String value) {
        return new NewMessage(body, id, orderKey, value, keys, properties, sentAt);
    }

    public NewMessage keys(String... values) {
        return new NewMessage(body, id, orderKey, tag, List.of(values), properties, sentAt);
    }

    /// Returns a copy with this property, which replaces an existing property of the same name.
    public NewMessage property(String name, String value) {
        Map<String, String> more = new TreeMap<>(properties);
        more.put(name, value);
        return new NewMessage(body, id, orderKey, tag, keys, more, sentAt);
    }

    public NewMessage sentAt(Instant value) {
        return new NewMessage(body, id, orderKey, tag, keys, properties, value);
    }

    TopicMessage toWire() {
        return TopicMessage.newBuilder()
                .setBody(UnsafeByteOperations.unsafeWrap(body))
                .setId(id)
                .setOrderKey(orderKey)
                .setTag(tag)
                .addAllKeys(keys)
                .putAllProperties(properties)
                .setBornMillis(sentAt == null ? System.currentTimeMillis() : sentAt.toEpochMilli())
                .build();
    }
}
