package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maintains the map of sharded keys, and executes the steps that move ranges between clusters. A
/// range is moved in *slices*, each small enough for one log entry.
///
/// The source stops serving a slice before the target starts, so two clusters never serve the same
/// key, whichever map a client has. Every step can be repeated safely, because a cluster ignores
/// moves older than its latest.

public final class RangeMoves {
    private static final int SLICE_KEYS_MAX = 1_000;
    private static final int SLICE_BYTES = 256 << 10;

    private RangeMoves() {}

    static KeysResponse apply(Workspace keys, MapChange change) {
        switch (change) {
            case MapChange.JoinMap(long mapId, var name) -> join(keys, mapId, name);
            case MapChange.AddCluster add -> addCluster(keys, add);
            case MapChange.BeginMove(var wanted) -> {
                return new KeysResponse.Moving(begin(keys, wanted));
            }
            case MapChange.ReleaseSlice(var move) -> {
                return release(keys, move);
            }
            case MapChange.AcceptSlice accept -> accept(keys, accept);
            case MapChange.DropSlice(var move) -> drop(keys, move.id());
            case MapChange.EndMove(var move) -> end(keys, move);
        }
        return new KeysResponse.Done();
    }

    static KeysTables.Part part(KeyspaceView keys) {
        if (KeysTables.PART.get(keys, KeysTables.ONLY) instanceof KeysTables.Part part) {
            return part;
        }
        throw KeysReason.NO_MAP.because("this cluster has no sharded keys: add it to a map with 'ctl shards add'");
    }

    static KeysTables.Home home(KeyspaceView keys) {
        if (KeysTables.HOME.get(keys, KeysTables.ONLY) instanceof KeysTables.Home home) {
            return home;
        }
        throw KeysReason.NO_MAP.because("this cluster keeps no map of sharded keys: connect to the one that does, or"
                + " create a map with 'ctl shards add'");
    }

    /// Refuses the request unless this cluster serves all of these ranges now.
    static void requireServed(KeyspaceView keys, Stream<KeyRange> ranges, boolean isWrite) {
        var part = part(keys);
        RangeOwners served = isWrite && part.leaving() instanceof RangeMove leaving
                ? part.served().assign(leaving.range(), "")
                : part.served();
        if (!ranges.allMatch(range -> served.isOwnedBy(range, part.name()))) {
            throw KeysReason.STALE_MAP.because(
                    "the cluster " + part.name() + " does not serve these keys now: read the map again");
        }
    }

    private static void join(Workspace keys, long mapId, String name) {
        var part = KeysTables.PART.get(keys, KeysTables.ONLY);
        if (part != null && part.mapId() == mapId && part.name().equals(name)) {
            return;
        }
        if (part != null) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("these endpoints already belong to the cluster "
                    + part.name() + (part.mapId() == mapId ? " of this map" : " of another map") + ": check them");
        }
        if (KeysTables.HOME.get(keys, KeysTables.ONLY) instanceof KeysTables.Home home && home.id() != mapId) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("this cluster keeps another map: check the endpoints");
        }
        KeysTables.PART.put(keys, KeysTables.ONLY, new KeysTables.Part(mapId, name, RangeOwners.NONE, 0, null));
    }

    private static void addCluster(Workspace keys, MapChange.AddCluster add) {
        var old = Objects.requireNonNullElse(
                KeysTables.HOME.get(keys, KeysTables.ONLY),
                new KeysTables.Home(add.mapId(), new TreeMap<>(), RangeOwners.NONE, null));
        if (KeysTables.PART.get(keys, KeysTables.ONLY) instanceof KeysTables.Part part && part.mapId() != old.id()) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(
                    "this cluster is " + part.name() + " in a map that another cluster keeps: connect to that one");
        }
        var clusters = new TreeMap<>(old.clusters());
        clusters.put(add.name(), new KeysTables.Endpoints(add.endpoints()));
        if (clusters.size() > KeysLimits.CLUSTERS_MAX) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(
                    "a map has at most " + KeysLimits.CLUSTERS_MAX + " clusters");
        }
        KeysTables.HOME.put(keys, KeysTables.ONLY, new KeysTables.Home(old.id(), clusters, old.ranges(), old.move()));
    }

    private static @Nullable RangeMove begin(Workspace keys, RangeMove wanted) {
        var home = home(keys);
        if (!home.clusters().containsKey(wanted.target())) {
            throw Refusal.Kind.NOT_FOUND.because("the map has no such cluster; its clusters are "
                    + home.clusters().keySet());
        }
        if (home.move() != null || home.ranges().isOwnedBy(wanted.range(), wanted.target())) {
            return home.move();
        }
        if (home.ranges().assign(wanted.range(), wanted.target()).pieces().size() > KeysLimits.RANGES_MAX) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("a map has at most " + KeysLimits.RANGES_MAX
                    + " ranges: move adjacent ranges to the same cluster first");
        }
        Bytes from = home.ranges().ownerOf(wanted.from()).equals(wanted.target())
                ? Objects.requireNonNull(home.ranges().endOf(wanted.from()))
                : wanted.from();
        var move = new RangeMove(
                ShardVersions.nextTimestamp(keys),
                from,
                RangeOwners.earlier(home.ranges().endOf(from), wanted.to()),
                home.ranges().ownerOf(from),
                wanted.target());
        KeysTables.HOME.put(
                keys, KeysTables.ONLY, new KeysTables.Home(home.id(), home.clusters(), home.ranges(), move));
        return move;
    }

    private static KeysResponse release(Workspace keys, RangeMove move) {
        var part = partOf(keys, move.source());
        if (move.id() < part.lastMove() || (move.id() == part.lastMove() && part.leaving() == null)) {
            throw KeysReason.STALE_MAP.because("this move has ended: read the map again");
        }
        if (move.id() == part.lastMove() && !isDraining(part)) {
            return new KeysResponse.Moving(part.leaving());
        }
        if (!part.served().isOwnedBy(move.range(), part.name())) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("the cluster " + part.name()
                    + " does not serve the range that the map assigns to it:"
                    + " check whether a cluster was restored from a backup");
        }
        // Compute the slice again, because locks that were committed meanwhile may have added keys. It can only
        // become shorter.
        RangeMove slice =
                firstSlice(keys, move.id() == part.lastMove() ? Objects.requireNonNull(part.leaving()) : move);
        var lock = ShardVersions.slice(KeysTables.PREWRITES, slice.range()).first(keys);
        put(keys, part, lock == null ? part.served().assign(slice.range(), "") : part.served(), move.id(), slice);
        return lock == null
                ? new KeysResponse.Moving(slice)
                : new KeysResponse.Blocked(lock.key(), lock.value(), false);
    }

    private static boolean isDraining(KeysTables.Part part) {
        return part.leaving() instanceof RangeMove leaving
                && !part.served().ownerOf(leaving.from()).isEmpty();
    }

    private static RangeMove firstSlice(KeyspaceView keys, RangeMove move) {
        long bytes = 0;
        int count = 0;
        for (var rows = ShardVersions.slice(KeysTables.LATEST, move.range())
                        .scan(keys)
                        .iterator();
                rows.hasNext(); ) {
            var row = rows.next();
            if (count++ == SLICE_KEYS_MAX || bytes >= SLICE_BYTES) {
                return move.endingAt(row.key());
            }
            bytes += row.key().length() + (row.value().value() instanceof Bytes value ? value.length() : 0);
        }
        return move;
    }

    /// Returns the keys of a slice that this cluster has released.
    public static List<MapChange.MovedKey> keysOf(KeyspaceView keys, RangeMove slice) {
        return ShardVersions.slice(KeysTables.LATEST, slice.range()).rows(keys, SLICE_KEYS_MAX).stream()
                .map(row -> new MapChange.MovedKey(
                        new ShardWrite(row.key(), row.value().value()),
                        row.value().timestamp(),
                        row.value().firstTimestamp()))
                .toList();
    }

    private static void accept(Workspace keys, MapChange.AcceptSlice accept) {
        RangeMove move = accept.move();
        var part = partOf(keys, move.target());
        if (move.id() <= part.lastMove()) {
            return;
        }
        if (isDraining(part)
                || !part.served().isOwnedBy(move.range(), "")
                || !accept.keys().stream()
                        .allMatch(key -> move.range().contains(key.write().key()))) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("the slice does not fit the ranges that the cluster "
                    + part.name() + " serves: check whether a cluster was restored from a backup");
        }
        accept.keys().forEach(key -> ShardVersions.store(keys, key.write(), key.timestamp(), key.firstTimestamp()));
        ShardVersions.advance(keys, accept.clock().timestamp(), accept.clock().safePoint());
        put(keys, part, part.served().assign(move.range(), part.name()), move.id(), null);
    }

    private static void drop(Workspace keys, long moveId) {
        var part = part(keys);
        if (part.lastMove() == moveId && part.leaving() instanceof RangeMove slice && !isDraining(part)) {
            // Keep the record of the slice, so that a client that repeats the move learns where the slice ends.
            ShardVersions.slice(KeysTables.LATEST, slice.range()).delete(keys, SLICE_KEYS_MAX);
        }
    }

    private static void end(Workspace keys, RangeMove slice) {
        var home = home(keys);
        if (home.move() instanceof RangeMove move && move.id() == slice.id()) {
            var moved = new KeyRange(move.from(), RangeOwners.earlier(move.to(), slice.to()));
            if (!slice.from().equals(move.from())) {
                throw Refusal.Kind.INVALID_ARGUMENT.because("the slice does not begin where its move begins");
            }
            KeysTables.HOME.put(
                    keys,
                    KeysTables.ONLY,
                    new KeysTables.Home(
                            home.id(), home.clusters(), home.ranges().assign(moved, move.target()), null));
        }
    }

    private static KeysTables.Part partOf(KeyspaceView keys, String name) {
        var part = part(keys);
        if (!part.name().equals(name)) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("this is the cluster " + part.name()
                    + ", but the move names another one: correct the endpoints in the map with 'ctl shards add'");
        }
        return part;
    }

    private static void put(
            Workspace keys, KeysTables.Part old, RangeOwners served, long lastMove, @Nullable RangeMove leaving) {
        KeysTables.PART.put(
                keys, KeysTables.ONLY, new KeysTables.Part(old.mapId(), old.name(), served, lastMove, leaving));
    }
}
