package io.althing.cli.migrate.consul;

import io.althing.cli.migrate.consul.KeyDivision.Names;
import io.althing.cli.migrate.consul.KeyDivision.Part;
import io.althing.cli.migrate.live.Waits;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One part of a [KeyFeed]. It finds the changed keys by their indexes, and the deleted keys by
/// comparing their names with the last response. Thread-safe, but only the feed's thread starts and
/// stops the blocking queries.
final class WatchedPart {
    private static final Duration BETWEEN_QUERIES = Duration.ofMillis(20);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(500);

    /// All blocking queries together read at most 125,000 keys a second, so that they need less
    /// than half a core of Consul.
    private static final long NANOS_OF_KEY = 8_000;

    private static final int KEYS_OF_REQUEST = 25;

    /// For a part with more keys, it pays to ask for its index before reading it.
    private static final int PROBED_KEYS_MIN = 500;

    /// What all parts of a feed share.
    ///
    /// @param changes receives the changed and deleted keys
    /// @param hasFailed is set when a blocking query fails
    /// @param isSparing whether only the parts with locks send further blocking queries
    /// @param nextNanos the earliest time of the next blocking query
    record Shared(
            ConsulServers servers,
            Consumer<String> changes,
            AtomicBoolean hasFailed,
            AtomicBoolean isSparing,
            AtomicLong nextNanos) {}

    /// A blocking query that has not been answered yet.
    record Query(int server, long sentNanos) {}

    final Part part;
    private final Shared shared;
    private volatile long index;
    private volatile String names;
    private volatile int count;

    /// Whether a session holds one of the keys. It is true until a response has shown otherwise.
    private volatile boolean mayHaveLocks = true;

    private volatile @Nullable Query query;
    private @Nullable Thread watcher;

    /// Creates a part that had these keys at an index.
    WatchedPart(Shared shared, Part part, long index, Names names) {
        this.shared = shared;
        this.part = part;
        this.index = index;
        this.names = names.text();
        this.count = names.count();
    }

    /// Returns the index up to which all changes are reported.
    long index() {
        return index;
    }

    int count() {
        return count;
    }

    boolean has(String key) {
        return names.contains("\0" + key.substring(part.name().length()) + "\0");
    }

    /// Returns null if no blocking query waits.
    @Nullable
    Query query() {
        return query;
    }

    boolean isWatched() {
        return watcher != null && watcher.isAlive();
    }

    /// Sends blocking queries until the part is empty. For an empty part, Consul would answer them
    /// after each change of any key. The queries also end while the feed is sparing.
    void watch() {
        watcher = Thread.ofVirtual().start(() -> {
            try {
                awaitTurn(0, Duration.ZERO);
                while (count > 0 && (mayHaveLocks || !shared.isSparing().get())) {
                    boolean isAnswered = block();
                    awaitTurn(isAnswered ? count : 0, isAnswered ? BETWEEN_QUERIES : AFTER_FAILURE);
                }
            } catch (InterruptedIOException _) {
                // The part is no longer watched.
            }
        });
    }

    private void awaitTurn(int keysRead, Duration least) throws InterruptedIOException {
        long now = System.nanoTime();
        long turn = shared.nextNanos()
                .updateAndGet(next -> (next - now > 0 ? next : now) + (keysRead + KEYS_OF_REQUEST) * NANOS_OF_KEY);
        Waits.pause(Duration.ofNanos(Math.max(turn - now, least.toNanos())));
    }

    private boolean block() {
        int server = shared.servers().serverOf(part.name());
        query = new Query(server, System.nanoTime());
        try (var listing = shared.servers().list(server, part.name(), part.query() + "stale&wait=3m&index=" + index)) {
            accept(listing, false);
            return true;
        } catch (IOException | RuntimeException _) {
            // Nothing is lost, because the next query has the same index.
            if (!Thread.currentThread().isInterrupted()) {
                shared.hasFailed().set(true);
            }
            return false;
        } finally {
            query = null;
        }
    }

    void stopWatching() {
        if (watcher != null) {
            watcher.interrupt();
        }
    }

    /// Reports all changes that were acknowledged before this call.
    ///
    /// @param distrustsIndex whether Consul may have forgotten the index of a deletion
    void catchUp(boolean distrustsIndex) throws IOException {
        boolean isUnchanged = false;
        if (distrustsIndex) {
            isUnchanged = part.isPrefix() && hasSameKeys();
        } else if (count > PROBED_KEYS_MIN && query != null) {
            try (var listing = shared.servers().list(part.name(), "keys&separator=/&consistent")) {
                isUnchanged = listing.index() <= index;
                listing.skipRest();
            }
        }
        if (!isUnchanged) {
            try (var listing = shared.servers().list(part.name(), part.query() + "consistent")) {
                accept(listing, distrustsIndex);
            }
        }
    }

    /// Compares the names and the index of the part, which costs much less than reading its values.
    /// A write raises the index, and a deletion changes the names even if its index is forgotten.
    private boolean hasSameKeys() throws IOException {
        try (var listing = shared.servers().list(part.name(), "keys&consistent")) {
            var now = new Names();
            while (listing.nextName() instanceof String key) {
                now.add(part, key);
            }
            synchronized (this) {
                return listing.index() <= index && names.equals(now.text());
            }
        }
    }

    private void accept(ConsulServers.Listing listing, boolean distrustsIndex) throws IOException {
        long known = index;
        var now = new Names();
        boolean hasLocks = false;
        while (listing.nextHead() instanceof ConsulServers.Head head) {
            hasLocks |= head.isLocked();
            now.add(part, head.key());
            if (head.index() > known) {
                shared.changes().accept(head.key());
            }
        }
        update(listing.index(), now, hasLocks, distrustsIndex);
    }

    /// A server that is not the leader can send an older state than the last one.
    private synchronized void update(long at, Names now, boolean hasLocks, boolean distrustsIndex) {
        boolean isNewer = at > index;
        String text = now.text();
        if ((isNewer || distrustsIndex) && !names.equals(text)) {
            Set<String> remaining = new HashSet<>(split(text));
            split(names).stream()
                    .filter(name -> !remaining.contains(name))
                    .forEach(name -> shared.changes().accept(part.name() + name));
        }
        if (isNewer) {
            names = text;
            count = now.count();
            mayHaveLocks = hasLocks;
            index = at;
        }
    }

    private static List<String> split(String text) {
        List<String> all = List.of(text.split("\0", -1));
        return all.subList(1, all.size() - 1);
    }

    /// Reports all keys as deleted, and ends the queries.
    void remove() {
        stopWatching();
        update(Long.MAX_VALUE, new Names(), false, false);
    }
}
