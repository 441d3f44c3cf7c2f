package io.althing.feature.registry.state.datacenter;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.Arrays;

/// Translates between the keys of a registry and those of its copy, which have a prefix.
record KeyPrefix(Bytes bytes) {
    Bytes add(Bytes key) {
        byte[] prefix = bytes.array();
        byte[] full = Arrays.copyOf(prefix, prefix.length + key.length());
        System.arraycopy(key.array(), 0, full, prefix.length, key.length());
        return Bytes.wrap(full);
    }

    KeyRange add(KeyRange range) {
        var to = range.to();
        return new KeyRange(
                add(range.from()), to == null ? KeyRange.prefix(bytes).to() : add(to));
    }

    boolean isOf(Bytes key) {
        int length = bytes.length();
        return key.length() >= length && Arrays.equals(key.array(), 0, length, bytes.array(), 0, length);
    }

    Bytes remove(Bytes key) {
        return Bytes.wrap(Arrays.copyOfRange(key.array(), bytes.length(), key.length()));
    }

    KeyValue remove(KeyValue pair) {
        return new KeyValue(
                remove(pair.key()),
                pair.createRevision(),
                pair.modRevision(),
                pair.version(),
                pair.value(),
                pair.lease());
    }
}
