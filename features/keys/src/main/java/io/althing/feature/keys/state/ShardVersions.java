package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores the versions of sharded keys, and maintains the timestamps that order them.
///
/// The oracle, which runs in the home cluster, issues only even timestamps. A one-step commit
/// within a single cluster does not ask the oracle. It takes the odd number after the greatest
/// timestamp that its cluster has seen. So it changes no snapshot that was already read, and every
/// later snapshot includes it.

public final class ShardVersions {
    /// The number of low bits of a timestamp that are a counter. The higher bits are the time in
    /// milliseconds.
    private static final int COUNTER_BITS = 16;

    /// How long a replaced version is kept, which is longer than any transaction can run. Versions
    /// are garbage-collected in batches, once a second.
    private static final long KEPT_MILLIS = KeysLimits.TIMEOUT_MAX.toMillis() + 30_000;

    private static final long ROUNDING_MILLIS = 1_000;

    /// The value of a key at a snapshot.
    ///
    /// @param timestamp the timestamp of the commit that wrote the value
    public record Version(Bytes key, Bytes value, long timestamp) {}

    /// One page of a read.
    ///
    /// @param next the key at which the next page starts; null after the last page
    /// @param blocked the prewrite lock that has prevented the read, or null. If it is set, nothing
    ///     was read
    public record Found(List<Version> versions, @Nullable Bytes next, KeysResponse.@Nullable Blocked blocked) {}

    private ShardVersions() {}

    public static KeysTables.Clock clock(KeyspaceView keys) {
        return Objects.requireNonNullElse(KeysTables.CLOCK.get(keys, KeysTables.ONLY), new KeysTables.Clock(0, 0));
    }

    public static long millisOf(long timestamp) {
        return timestamp >> COUNTER_BITS;
    }

    static long nextTimestamp(Workspace keys) {
        long next = Math.max(clock(keys).timestamp() + 2, keys.dateMillis() << COUNTER_BITS);
        advance(keys, next, 0);
        return next;
    }

    /// Validates a timestamp from a client, and raises this cluster's clock to it.
    static void observe(Workspace keys, long timestamp) {
        if (timestamp <= 0 || timestamp % 2 != 0) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    timestamp + " is not a valid timestamp: get one from Shards.Timestamp");
        }
        if (timestamp > clock(keys).timestamp()
                && millisOf(timestamp) > keys.time().dates().after(KeysLimits.SKEW_MILLIS_MAX)) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    "the timestamp is more than " + KeysLimits.SKEW_MILLIS_MAX / 1_000
                            + " s after this cluster's time: check the clocks of all clusters");
        }
        advance(keys, timestamp, 0);
    }

    static void advance(Workspace keys, long timestamp, long safePoint) {
        var old = clock(keys);
        var next = new KeysTables.Clock(Math.max(old.timestamp(), timestamp), Math.max(old.safePoint(), safePoint));
        if (!next.equals(old)) {
            KeysTables.CLOCK.put(keys, KeysTables.ONLY, next);
        }
    }

    static void requireKept(KeyspaceView keys, long snapshot) {
        if (snapshot < clock(keys).safePoint()) {
            throw collected();
        }
    }

    private static RefusalException collected() {
        return KeysReason.SNAPSHOT_COLLECTED.because(
                "the snapshot is too old: its versions were compacted, or were not copied"
                        + " when their range moved to this cluster. Begin the transaction again");
    }

    static <V> Slice<Bytes, V> slice(Table<Bytes, V> table, KeyRange range) {
        var from = table.all().from(range.from());
        return range.to() instanceof Bytes to ? from.before(to) : from;
    }

    /// Reads a page of keys at a snapshot. This cluster's clock must already have reached the
    /// snapshot's timestamp: see [#observe].
    ///
    /// @param limit the maximum number of keys to examine, including keys that do not exist at the
    ///     snapshot
    public static Found read(KeyspaceView keys, KeyRange range, long snapshot, int limit) {
        RangeMoves.requireServed(keys, Stream.of(range), false);
        requireKept(keys, snapshot);
        var versions = new ArrayList<Version>();
        Bytes next = null;
        long bytes = 0;
        int examined = 0;
        for (var rows = slice(KeysTables.LATEST, range).scan(keys).iterator(); rows.hasNext() && next == null; ) {
            var row = rows.next();
            if (examined++ == limit || bytes >= KeysLimits.BYTES_MAX) {
                next = row.key();
            } else if (at(keys, row.key(), row.value(), snapshot) instanceof Version version) {
                versions.add(version);
                bytes += version.key.length() + version.value.length();
            }
        }
        // Only locks with an older snapshot block this read. A transaction commits after its own snapshot, so a
        // newer transaction is invisible anyway.
        return slice(KeysTables.PREWRITES, new KeyRange(range.from(), next == null ? range.to() : next))
                .scan(keys)
                .filter(row -> row.value().snapshot() < snapshot)
                .findFirst()
                .map(row -> new Found(List.of(), null, new KeysResponse.Blocked(row.key(), row.value(), true)))
                .orElse(new Found(versions, next, null));
    }

    private static @Nullable Version at(KeyspaceView keys, Bytes key, KeysTables.Latest latest, long snapshot) {
        if (latest.timestamp() <= snapshot) {
            return latest.value() instanceof Bytes value ? new Version(key, value, latest.timestamp()) : null;
        }
        if (snapshot < latest.firstTimestamp()) {
            return null;
        }
        var past = KeysTables.PAST.where(key).after(key, snapshot).first(keys);
        if (past == null || past.value().timestamp() > snapshot) {
            throw collected();
        }
        return past.value().value() instanceof Bytes value
                ? new Version(key, value, past.value().timestamp())
                : null;
    }

    static void write(Workspace keys, ShardWrite write, long timestamp) {
        var old = KeysTables.LATEST.get(keys, write.key());
        if (old != null) {
            // The old version stays charged to the user who wrote it.
            keys.runOnAccount(
                    keys.accountOf(KeysTables.LATEST.bytesOf(write.key())),
                    () -> KeysTables.PAST.put(
                            keys,
                            new KeysTables.PastKey(write.key(), timestamp),
                            new KeysTables.Past(old.value(), old.timestamp(), collectMillis(keys))));
        }
        store(keys, write, timestamp, old == null ? timestamp : old.firstTimestamp());
    }

    static void store(Workspace keys, ShardWrite write, long timestamp, long firstTimestamp) {
        long collectMillis = write.value() == null ? collectMillis(keys) : 0;
        KeysTables.LATEST.put(
                keys, write.key(), new KeysTables.Latest(write.value(), timestamp, firstTimestamp, collectMillis));
    }

    private static long collectMillis(Workspace keys) {
        return Math.ceilDiv(keys.timeAfter(KEPT_MILLIS), ROUNDING_MILLIS) * ROUNDING_MILLIS;
    }

    /// Deletes a version, and moves the safe point past the snapshots that need it.
    static void collect(Workspace keys, KeysTables.Garbage garbage) {
        advance(keys, 0, garbage.timestamp());
        if (garbage.isDeletion()) {
            KeysTables.LATEST.delete(keys, garbage.key());
        } else {
            KeysTables.PAST.delete(keys, new KeysTables.PastKey(garbage.key(), garbage.timestamp()));
        }
    }
}
