package io.althing.chaos.migration;

import io.althing.chaos.migration.Side.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The clients of a simulated migration, which use both sides all the time, and the checks of what
/// they see.
final class Clients {
    static final String LOCK = "lock";
    static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    /// The values that the follower has kept before it replaced them.
    final Set<String> kept = new HashSet<>();

    /// The only side that clients use while a side has gone back in time; otherwise null.
    @Nullable
    Side pinned;

    private final SourceModel source;
    private final ClusterModel cluster;
    private final RandomGenerator random;

    /// The last acknowledged value of each key that is not deleted, unless a fault has destroyed
    /// it.
    private final Map<String, String> acknowledged = new TreeMap<>();

    /// What the side that accepts writes must have. A fault can make that unknown for a key.
    private final Map<String, Optional<Entry>> expected = new TreeMap<>();

    /// The value that each revision of a key has named.
    private final Map<String, String> named = new HashMap<>();

    private final List<String> puts = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private @Nullable Side holder;
    private long lease;

    private final class Watcher {
        final Set<String> seen = new HashSet<>();
        final int firstPut = puts.size();
        final Side side;
        long revision;

        Watcher(Side side) {
            this.side = side;
            this.revision = side.revision();
        }
    }

    Clients(SourceModel source, ClusterModel cluster, RandomGenerator random) {
        this.source = source;
        this.cluster = cluster;
        this.random = random;
        source.onPut = this::checkRevision;
    }

    int writes() {
        return puts.size();
    }

    private static void require(boolean holds, Supplier<String> violation) {
        if (!holds) {
            throw new AssertionError(violation.get());
        }
    }

    /// Lets one client act on a random side.
    void act() {
        Side side = pinned != null ? pinned : random.nextBoolean() ? source : cluster;
        int choice = random.nextInt(10);
        if (!side.isUp()) {
            return;
        }
        if (choice < 6 && side.acceptsWrites()) {
            write(side);
        } else if (choice == 6 && pinned == null) {
            lock(side);
        } else if (choice > 6 && pinned == null) {
            watch(side);
        }
    }

    private void write(Side side) {
        if (pinned == null) {
            checkState(side);
        }
        // Some keys change so rarely that a missed change is not soon repaired.
        String key = KEYS.get((int) (KEYS.size() * Math.pow(random.nextDouble(), 4)));
        String value = random.nextInt(8) == 0 ? null : "v" + puts.size();
        side.write(key, value, 0);
        acknowledged.compute(key, (_, _) -> value);
        expected.put(key, Optional.ofNullable(side.get(key)));
        if (side.get(key) instanceof Entry written) {
            puts.add(value);
            checkRevision(written);
        }
    }

    /// A compare-and-swap with a revision is safe only if no revision names two values.
    private void checkRevision(Entry entry) {
        String other = pinned == null ? named.putIfAbsent(entry.key() + "@" + entry.revision(), entry.value()) : null;
        require(
                other == null || other.equals(entry.value()),
                () -> "a stale compare succeeds: " + entry + " was also " + other);
    }

    void checkState(Side side) {
        expected.forEach((key, wanted) -> {
            Entry found = side.get(key);
            require(wanted.isPresent() || found == null, () -> "a deleted key has returned: " + found);
            wanted.ifPresent(last -> {
                require(
                        found != null && found.value().equals(last.value()),
                        () -> "an acknowledged write is lost: " + last + " is now " + found);
                require(
                        found.version() == last.version(),
                        () -> "a stale compare succeeds: the version of " + last + " is now " + found.version());
            });
        });
    }

    private static boolean has(Side side, String key, @Nullable String value) {
        return Objects.equals(side.get(key) instanceof Entry entry ? entry.value() : null, value);
    }

    void checkThatNoWriteIsLost() {
        acknowledged.forEach((key, value) -> require(
                has(source, key, value) || kept.contains(value) || has(cluster, key, value),
                () -> "an acknowledged write is lost on both sides: " + key + " = " + value));
    }

    private void lock(Side side) {
        if (side.acceptsWrites() && side.get(LOCK) == null) {
            require(holder == null, () -> "the lock has two holders");
            holder = side;
            lease++;
            side.write(LOCK, "holder " + lease, lease);
        } else if (holder == side && random.nextInt(8) == 0) {
            releaseLock();
        }
    }

    void releaseLock() {
        if (holder != null) {
            holder.endLease(lease);
        }
        holder = null;
    }

    /// A watcher stays on its side for a while, and then moves to the side that accepts writes.
    private void watch(Side side) {
        if (watchers.size() < 4) {
            if (side.acceptsWrites()) {
                watchers.add(new Watcher(side));
            }
            return;
        }
        Watcher watcher = watchers.get(random.nextInt(watchers.size()));
        boolean moves = watcher.side != side;
        if (moves && (!side.acceptsWrites() || random.nextInt(3) > 0)) {
            return;
        }
        List<Entry> changes = side.changesAfter(watcher.revision);
        if (changes != null) {
            changes.forEach(each -> watcher.seen.add(each.value()));
            watcher.revision = side.revision();
            require(
                    !moves || watcher.seen.containsAll(puts.subList(watcher.firstPut, puts.size())),
                    () -> "a watcher has changed sides, and has missed events without an error");
        }
        if (moves || changes == null && side.acceptsWrites()) {
            watchers.remove(watcher);
        }
    }

    /// Forgets what a side's return to an older state has destroyed by itself, and ends all
    /// sessions.
    void afterLoss(Side damaged, Side active) {
        pinned = active;
        holder = null;
        if (damaged.get(LOCK) instanceof Entry old && old.lease() > 0 && old.lease() <= lease) {
            damaged.endLease(old.lease());
        }
        acknowledged
                .entrySet()
                .removeIf(each ->
                        !has(source, each.getKey(), each.getValue()) && !has(cluster, each.getKey(), each.getValue()));
        expected.entrySet()
                .removeIf(each ->
                        each.getValue().isPresent() ? !acknowledged.containsKey(each.getKey()) : damaged == active);
        watchers.clear();
        named.clear();
    }

    /// Follows the operator's choice of a side.
    void trust(Side side) {
        pinned = side;
        KEYS.forEach(key -> expected.put(key, Optional.ofNullable(side.get(key))));
    }
}
