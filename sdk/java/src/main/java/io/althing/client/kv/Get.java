package io.althing.client.kv;

import io.etcd.jetcd.api.RangeRequest;

/// Reads keys.
///
/// ```java
/// Get.prefix("orders/").limit(100).newestFirst()
/// ```
///
/// @param limit the most keys to return, or 0 for all
/// @param atRevision the revision to read at, or 0 for the latest
/// @param isStale lets any member respond from its own data, without contacting the leader
public record Get(
        Keys keys, long limit, long atRevision, Order order, boolean isStale, boolean isKeysOnly, boolean isCountOnly)
        implements Operation {

    /// The order of the results.
    public enum Order {
        KEY,
        KEY_DESCENDING,
        /// Sorts by the revision of the last write, ascending.
        OLDEST_FIRST,
        NEWEST_FIRST
    }

    public Get {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative: " + limit);
        }
        if (atRevision < 0) {
            throw new IllegalArgumentException("the revision must not be negative: " + atRevision);
        }
    }

    public static Get of(Keys keys) {
        return new Get(keys, 0, 0, Order.KEY, false, false, false);
    }

    public static Get key(String key) {
        return of(Keys.one(key));
    }

    public static Get key(Bytes key) {
        return of(Keys.one(key));
    }

    public static Get prefix(String prefix) {
        return of(Keys.prefix(prefix));
    }

    /// Returns a copy that reads at most `most` keys; 0 means no limit.
    public Get limit(long most) {
        return new Get(keys, most, atRevision, order, isStale, isKeysOnly, isCountOnly);
    }

    /// Returns a copy that reads the keys as they were at an earlier revision. The read fails with
    /// [io.althing.client.error.CompactedException] if that revision has been compacted.
    public Get atRevision(long revision) {
        return new Get(keys, limit, revision, order, isStale, isKeysOnly, isCountOnly);
    }

    /// Returns a copy that sorts the results by key, descending.
    public Get descending() {
        return in(Order.KEY_DESCENDING);
    }

    /// Returns a copy that sorts the results by the revision of their last write, descending.
    public Get newestFirst() {
        return in(Order.NEWEST_FIRST);
    }

    /// Returns a copy that sorts the results by the revision of their last write, ascending.
    public Get oldestFirst() {
        return in(Order.OLDEST_FIRST);
    }

    private Get in(Order other) {
        return new Get(keys, limit, atRevision, other, isStale, isKeysOnly, isCountOnly);
    }

    /// Lets any member respond from its own data: fast, and possible without a majority, but the
    /// result may be older than that of an earlier read.
    public Get allowStale() {
        return new Get(keys, limit, atRevision, order, true, isKeysOnly, isCountOnly);
    }

    /// Returns a copy that reads only the keys, without their values.
    public Get keysOnly() {
        return new Get(keys, limit, atRevision, order, isStale, true, isCountOnly);
    }

    /// Returns a copy that only counts the keys; see [Result.Found#count()].
    public Get countOnly() {
        return new Get(keys, limit, atRevision, order, isStale, isKeysOnly, true);
    }

    Get of(Keys other, long revision) {
        return new Get(other, limit, revision, order, isStale, isKeysOnly, isCountOnly);
    }

    RangeRequest toWire() {
        RangeRequest.Builder wire = RangeRequest.newBuilder()
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString())
                .setLimit(limit)
                .setRevision(atRevision)
                .setSerializable(isStale)
                .setKeysOnly(isKeysOnly)
                .setCountOnly(isCountOnly);
        switch (order) {
            case KEY -> {}
            case KEY_DESCENDING -> sort(wire, RangeRequest.SortTarget.KEY, RangeRequest.SortOrder.DESCEND);
            case OLDEST_FIRST -> sort(wire, RangeRequest.SortTarget.MOD, RangeRequest.SortOrder.ASCEND);
            case NEWEST_FIRST -> sort(wire, RangeRequest.SortTarget.MOD, RangeRequest.SortOrder.DESCEND);
        }
        return wire.build();
    }

    private static void sort(RangeRequest.Builder wire, RangeRequest.SortTarget target, RangeRequest.SortOrder order) {
        wire.setSortTarget(target).setSortOrder(order);
    }
}
