package io.althing.client.transaction;

import io.althing.client.kv.Bytes;

/// A message that the cluster delivers until the receiver has it. The receiver uses a barrier, so
/// that its effect happens once.
///
/// ```java
/// Message.to(Target.worker("mail", "order-created")).body("{\"order\": 17}")
/// ```
///
/// @param id unique in the cluster; 1 to 128 characters. A message with the id of another one is
///     the same message
/// @param body at most 65,536 bytes
/// @param key at most 128 characters; empty for any order. Messages of an outbox with the same key
///     arrive in order. For a topic it is also the order key of the message. The cluster refuses a
///     key for other targets, unless the message goes through an outbox
public record Message(String id, Target target, Bytes body, String key) {
    public Message {
        TransactionIds.check("id of a message", id);
        if (body.size() > Branch.INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("the body of message '" + id + "' has " + body.size()
                    + " bytes, more than " + Branch.INPUT_BYTES_MAX + ": store it, and send where it is");
        }
    }

    /// A message with a random id.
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
