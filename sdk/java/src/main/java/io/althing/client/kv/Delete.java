package io.althing.client.kv;

import io.etcd.jetcd.api.DeleteRangeRequest;

/// An operation that deletes a key or a range of keys. It succeeds even if no such key exists.
///
/// @param isPreviousWanted whether to return the deleted keys and values
public record Delete(Keys keys, boolean isPreviousWanted) implements Operation {
    public static Delete of(Keys keys) {
        return new Delete(keys, false);
    }

    public static Delete key(String key) {
        return of(Keys.one(key));
    }

    public static Delete key(Bytes key) {
        return of(Keys.one(key));
    }

    public static Delete prefix(String prefix) {
        return of(Keys.prefix(prefix));
    }

    /// Returns a copy whose result includes the deleted keys and values; see
    /// [Result.Deleted#previous()].
    public Delete returnPrevious() {
        return new Delete(keys, true);
    }

    DeleteRangeRequest toWire() {
        return DeleteRangeRequest.newBuilder()
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .setPrevKv(isPreviousWanted)
                .build();
    }
}
