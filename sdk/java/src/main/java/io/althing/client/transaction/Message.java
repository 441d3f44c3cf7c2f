package io.althing.client.transaction;

import io.althing.client.kv.Bytes;

/// A transactional message, which the cluster keeps delivering until the receiver accepts it. The
/// receiver should use a barrier to process it only once.
///
/// ```java
/// Message.to(Target.worker("mail", "order-created")).body("{\"order\": 17}")
/// ```
///
/// @param id an id that is unique in the cluster, of 1 to 128 characters. Sending the same message
///     again has no effect, and a different message with this id is rejected.
/// @param body the payload; at most 65,536 bytes
/// @param key the order key, of at most 128 characters; empty if the order does not matter.
///     Messages from an outbox that have the same key arrive in order. A topic also uses it as the
///     message's order key. For other targets, a key is allowed only with an outbox.
public record Message(String id, Target target, Bytes body, String key) {
    public Message {
        TransactionIds.check("id of a message", id);
        if (body.size() > Branch.INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("the body of message '" + id + "' has " + body.size()
                    + " bytes, more than " + Branch.INPUT_BYTES_MAX + ": store it, and send where it is");
        }
    }

    /// Returns a message to this target, with a random id and an empty body.
    public static Message to(Target target) {
        return new Message(TransactionIds.random(), target, Bytes.EMPTY, "");
    }

    public Message id(String other) {
        return new Message(other, target, body, key);
    }

    public Message body(Bytes other) {
        return new Message(id, target, other, key);
    }

    public Message body(String text) {
        return body(Bytes.of(text));
    }

    public Message key(String other) {
        return new Message(id, target, body, other);
    }

    Branch toBranch() {
        return Branch.of("message", target).input(body).orderKey(key);
    }
}
