package io.althing.feature.consul.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One operation on keys, with the fields that Consul's transactions have.
///
/// @param key the prefix for [Verb#GET_TREE] and [Verb#DELETE_TREE]
/// @param value empty for operations that write none
/// @param flags stored with the value; unsigned
/// @param index the change revision that the key must have; 0 if it must not exist
/// @param session that acquires, releases, or must hold the lock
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

    /// For verbs that need only a key.
    public static KvOperation of(Verb verb, String key) {
        return new KvOperation(verb, key, Bytes.EMPTY, 0, 0, null);
    }

    @Override
    public void validate() {
        ConsulModule.requireAtMost(ConsulRequest.VALUE_BYTES_MAX, value.length(), "bytes of a value");
        ConsulModule.requireAtMost(ConsulRequest.KEY_BYTES_MAX, key.length(), "characters of a key");
    }
}
