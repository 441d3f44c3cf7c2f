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

/// The versions of sharded keys, and the timestamps that order them.
///
/// The oracle gives out even timestamps. A commit in one step takes the odd number after the
/// greatest timestamp that its cluster has seen, so it changes no snapshot that was read, and each
/// later snapshot has it.

public final class ShardVersions {
    /// A timestamp is the time in milliseconds, followed by so many bits of a counter.
    private static final int COUNTER_BITS = 16;

    /// Longer than any transaction. Versions are collected together, once in a second.
    private static final long KEPT_MILLIS = KeysLimits.TIMEOUT_MAX.toMillis() + 30_000;

    private static final long ROUNDING_MILLIS = 1_000;

    /// @param timestamp of the commit
    public record Version(Bytes key, Bytes value, long timestamp) {}

    /// @param next where the next page begins; null after the last one
    /// @param blocked if not null, nothing was read
    public record Found(List<Version> versions, @Nullable Bytes next, KeysResponse.@Nullable Blocked blocked) {}

    private ShardVersions() {}

    public static KeysTables.Clock clock(KeyspaceView keys) {
        return Objects.requireNonNullElse(KeysTables.CLOCK.get(keys, KeysTables.ONLY), new KeysTables.Clock(0, 0));
    }

    static long nextTimestamp(Workspace keys) {
        long next = Math.max(clock(keys).timestamp() + 2, keys.timeMillis() << COUNTER_BITS);
        advance(keys, next, 0);
        return next;
    }

    /// Takes note of a timestamp that a client brings.
    static void observe(Workspace keys, long timestamp) {
        if (timestamp <= 0 || timestamp % 2 != 0) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(timestamp + " is no timestamp: take one from Shards.Timestamp");
        }
        if (timestamp > clock(keys).timestamp()
                && timestamp >> COUNTER_BITS > keys.timeAfter(KeysLimits.SKEW_MILLIS_MAX)) {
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
                "the versions of this snapshot were compacted, or stayed behind when their range moved: begin again");
    }

    static <V> Slice<Bytes, V> slice(Table<Bytes, V> table, KeyRange range) {
        var from = table.all().from(range.from());
        return range.to() instanceof Bytes to ? from.before(to) : from;
    }

    /// Reads a page at a snapshot that this cluster has observed.
    ///
    /// @param limit how many keys to examine, with those that the snapshot does not have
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
        // A transaction commits after its own snapshot, so one that began later than this read is invisible.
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
            // The version stays with the user who wrote it.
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
