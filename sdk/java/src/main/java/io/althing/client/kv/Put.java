package io.althing.client.kv;

import io.etcd.jetcd.api.PutRequest;

/// Writes one key.
///
/// @param lease the lease to attach it to, or 0 to keep the key until it is deleted
/// @param isPreviousWanted whether to return the previous value
public record Put(Bytes key, Bytes value, long lease, boolean isPreviousWanted) implements Operation {
    public Put {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }

    public static Put of(String key, String value) {
        return of(Bytes.of(key), Bytes.of(value));
    }

    public static Put of(Bytes key, Bytes value) {
        return new Put(key, value, 0, false);
    }

    /// Attaches the key to a lease: it is deleted when the lease ends.
    public Put withLease(long id) {
        return new Put(key, value, id, isPreviousWanted);
    }

    /// Returns a copy whose result includes the overwritten value; see [Result.Written#previous()].
    public Put returnPrevious() {
        return new Put(key, value, lease, true);
    }

    PutRequest toWire() {
        return PutRequest.newBuilder()
                .setKey(key.toByteString())
                .setValue(value.toByteString())
                .setLease(lease)
                .setPrevKv(isPreviousWanted)
                .build();
    }
}
