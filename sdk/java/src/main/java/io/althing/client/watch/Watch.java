package io.althing.client.watch;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;

/// The keys and events to watch.
///
/// ```java
/// Watch.prefix("orders/").since(found.revision() + 1).withPrevious()
/// ```
///
/// @param fromRevision revision of the first events, or 0 for future ones
/// @param isPreviousWanted whether events contain the previous value
public record Watch(Keys keys, long fromRevision, boolean isPreviousWanted) {
    public Watch {
        if (fromRevision < 0) {
            throw new IllegalArgumentException("the revision must not be negative: " + fromRevision);
        }
    }

    public static Watch of(Keys keys) {
        return new Watch(keys, 0, false);
    }

    public static Watch key(String key) {
        return of(Keys.one(key));
    }

    public static Watch key(Bytes key) {
        return of(Keys.one(key));
    }

    public static Watch prefix(String prefix) {
        return of(Keys.prefix(prefix));
    }

    /// Starts with the events of this revision. After a read at revision N, `since(N + 1)` neither
    /// misses nor repeats events.
    public Watch since(long revision) {
        return new Watch(keys, revision, isPreviousWanted);
    }

    /// Returns a copy whose events include the key's previous value; see [WatchEvent#previous()].
    public Watch withPrevious() {
        return new Watch(keys, fromRevision, true);
    }

    WatchRequest toWire(long nextRevision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(keys.from().toByteString())
                        .setRangeEnd(keys.end().toByteString())
                        .setStartRevision(nextRevision)
                        .setPrevKv(isPreviousWanted)
                        .setProgressNotify(true))
                .build();
    }
}
