package io.althing.platform.activity;

/// What a client does with a name.
public enum UseType {
    /// Reads a value, or looks up a service.
    READ,
    /// Writes or deletes a value, or publishes a message.
    WRITE,
    /// Watches, subscribes, polls for changes, or consumes messages.
    FOLLOW,
    /// Acquires a lock, owns an ephemeral node, or registers an instance or a database.
    HOLD;

    /// Returns whether rates count this type as a write.
    public boolean isWrite() {
        return this == WRITE || this == HOLD;
    }
}
