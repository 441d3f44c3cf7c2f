package io.althing.feature.consul.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One operation on keys, with the same fields as an operation in a Consul transaction.
///
/// @param key the key, or the prefix for [Verb#GET_TREE] and [Verb#DELETE_TREE]
/// @param value the value to write; empty if the operation writes no value
/// @param flags an unsigned number that is stored with the value
/// @param index for operations that compare, the revision at which the key must last have changed;
///     0 if the key must not exist
/// @param session the session that acquires the lock, releases it, or must hold it
public record KvOperation(
        Verb verb,
        String key,
        Bytes value,
        long flags,
        long index,
        @Nullable UUID session) implements Validated {
    public enum Verb {
        SET(true),
        CAS(true),
        LOCK(true),
        UNLOCK(true),
        GET(false),
        GET_OR_EMPTY(false),
        GET_TREE(false),
        CHECK_INDEX(false),
        CHECK_SESSION(false),
        CHECK_NOT_EXISTS(false),
        DELETE(true),
        DELETE_TREE(true),
        DELETE_CAS(true);

        private final boolean isWrite;

        Verb(boolean isWrite) {
            this.isWrite = isWrite;
        }

        public boolean isWrite() {
            return isWrite;
        }

        boolean takesSpace() {
            return this == SET || this == CAS || this == LOCK;
        }
    }

    /// Creates an operation whose verb needs only a key.
    public static KvOperation of(Verb verb, String key) {
        return new KvOperation(verb, key, Bytes.EMPTY, 0, 0, null);
    }

    @Override
    public void validate() {
        ConsulModule.requireAtMost(ConsulRequest.VALUE_BYTES_MAX, value.length(), "bytes of a value");
        ConsulModule.requireAtMost(ConsulRequest.KEY_BYTES_MAX, key.length(), "characters of a key");
    }
}
