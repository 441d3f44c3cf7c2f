package io.althing.protocol.zookeeper.watch;

import io.althing.node.metrics.LogThrottle;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// Indexes the watches of all clients of this member by path, and fires them. Use it only on the
/// event loop of the connections.
///
/// Clients may set millions of watches, most of them on paths that no other client watches. To save
/// memory, such a watch uses only two hash table entries and no object of its own.
public final class WatchTable {
    private static final System.Logger LOG = System.getLogger(WatchTable.class.getName());

    /// The estimated memory of one watch, not counting its path.
    private static final int WATCH_BYTES = 160;

    private static final int ONE_TIME = WatchMode.DATA | WatchMode.CHILDREN;

    /// The most watches that one task removes, so that other connections do not have to wait.
    private static final int REMOVED_AT_ONCE = 10_000;

    @Limit(
            of = "changes of the tree while one read waits for the disk",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "it limits how long one read takes, and no client holds a part of it")
    private static final int DEFERRED_MAX = 200_000;

    private final Executor eventLoop;

    private final MemoryPool pool;

    /// The paths that a single connection watches.
    private final Map<String, WatchSet> single = new HashMap<>();

    /// Paths that several connections watch.
    private final Map<String, Set<WatchSet>> shared = new HashMap<>();

    private final LogThrottle throttle = new LogThrottle();
    private final AtomicLong count = new AtomicLong();
    private final Map<Integer, LongSummaryStatistics> fired = new HashMap<>();
    /// The paused connections, each with the number of the first event that it has not seen.
    private final SequencedMap<WatchSet, Long> paused = new LinkedHashMap<>();

    /// The events since the oldest pause began, by their number.
    private final NavigableMap<Long, WatchNotification> deferred = new TreeMap<>();

    private long nextEventNumber;
    private long recursiveCount;

    public WatchTable(Executor eventLoop, MemoryPool pool) {
        this.pool = pool;
        this.eventLoop = eventLoop;
    }

    /// Returns whether no connection needs the events of the tree.
    public boolean isEmpty() {
        return count.get() == 0 && paused.isEmpty();
    }

    /// Returns the number of watches, counting each path once per connection. Thread-safe.
    public long count() {
        return count.get();
    }

    private void logRefusal(WatchSet watches) {
        int suppressed = throttle.admit(watches.client, System.nanoTime());
        if (suppressed >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=watch_refused client={0} watches_of_client={1} watches={2} left_out={3} "
                            + "note=\"a larger heap (-Xmx) allows more watches\"",
                    watches.client,
                    watches.modes.size(),
                    count(),
                    suppressed);
        }
    }

    /// Returns the number of distinct watched paths.
    public int pathCount() {
        return single.size() + shared.size();
    }

    /// Adds a watch. Returns false if the memory for watches is used up, or the user has reached
    /// the limit of watches.
    public boolean add(WatchSet watches, Caller caller, String path, int mode) {
        int before = watches.modes.getOrDefault(path, (byte) 0);
        if (before == 0) {
            if (watches.memory == null) {
                watches.memory = pool.open(caller);
            }
            MemoryLease memory = watches.memory;
            if (!memory.tryReserve(WATCH_BYTES + path.length())) {
                logRefusal(watches);
                return false;
            }
            try {
                watches.counter.add(caller);
            } catch (RequestException _) {
                memory.release(WATCH_BYTES + path.length());
                return false;
            }
        }
        watches.modes.put(path, (byte) (before | mode));
        watches.report(path, before, before | mode);
        if (before == 0) {
            count.incrementAndGet();
            register(watches, path);
        }
        if (isRecursive(mode) && !isRecursive(before)) {
            recursiveCount++;
        }
        return true;
    }

    private void register(WatchSet watches, String path) {
        var several = shared.get(path);
        if (several != null) {
            several.add(watches);
            return;
        }
        var other = single.putIfAbsent(path, watches);
        if (other != null) {
            single.remove(path);
            shared.put(path, new HashSet<>(List.of(other, watches)));
        }
    }

    /// Removes the given [WatchMode] flags from the connection's watch on the path.
    public void remove(WatchSet watches, String path, int modes) {
        int before = watches.modes.getOrDefault(path, (byte) 0);
        int after = before & ~modes;
        if (after == before) {
            return;
        }
        if (after == 0) {
            watches.modes.remove(path);
        } else {
            watches.modes.put(path, (byte) after);
        }
        unregister(watches, path, before, after);
    }

    private void unregister(WatchSet watches, String path, int before, int after) {
        watches.report(path, before, after);
        if (isRecursive(before) && !isRecursive(after)) {
            recursiveCount--;
        }
        if (after != 0) {
            return;
        }
        count.decrementAndGet();
        watches.counter.remove();
        Objects.requireNonNull(watches.memory).release(WATCH_BYTES + path.length());
        var several = shared.get(path);
        if (several == null) {
            single.remove(path);
        } else if (several.remove(watches) && several.isEmpty()) {
            shared.remove(path);
        }
    }

    private static boolean isRecursive(int modes) {
        return (modes & WatchMode.RECURSIVE) != 0;
    }

    /// Removes all watches of a closed connection. Large sets are removed in several tasks of the
    /// event loop.
    public void removeAll(WatchSet watches) {
        Iterator<Map.Entry<String, Byte>> each = watches.modes.entrySet().iterator();
        for (int i = 0; i < REMOVED_AT_ONCE && each.hasNext(); i++) {
            var next = each.next();
            each.remove();
            unregister(watches, next.getKey(), next.getValue(), 0);
        }
        if (!watches.modes.isEmpty()) {
            eventLoop.execute(() -> removeAll(watches));
        }
    }

    /// Stops sending events to a connection, and keeps all events of the tree for it until
    /// [#resume]. Meanwhile the connection can read the state of this moment on another thread, and
    /// then set watches as if no time had passed.
    public void pause(WatchSet watches) {
        paused.put(watches, nextEventNumber);
    }

    /// Fires the connection's watches for the events since [#pause]. Does nothing if the connection
    /// is not paused.
    public void resume(WatchSet watches) {
        Long first = paused.remove(watches);
        if (first == null) {
            return;
        }
        for (WatchNotification event : List.copyOf(deferred.tailMap(first).values())) {
            boolean isWatched = watches.has(event.path(), event.modes());
            if (isWatched) {
                remove(watches, event.path(), event.modes() & ONE_TIME);
            }
            if (isWatched || watchesFromAbove(watches, event)) {
                fired(event.type()).accept(1);
                watches.receiver.accept(event);
            }
        }
        dropUnneededEvents();
    }

    private static boolean watchesFromAbove(WatchSet watches, WatchNotification event) {
        if (event.type() == WatchNotification.NODE_CHILDREN_CHANGED) {
            return false;
        }
        for (String above = event.path(); !above.equals("/"); ) {
            above = parent(above);
            if (watches.has(above, WatchMode.RECURSIVE)) {
                return true;
            }
        }
        return false;
    }

    private void dropUnneededEvents() {
        deferred.headMap(
                        paused.isEmpty() ? nextEventNumber : paused.firstEntry().getValue())
                .clear();
    }

    private void defer(WatchNotification event) {
        deferred.put(nextEventNumber++, event);
        while (deferred.size() > DEFERRED_MAX) {
            paused.pollFirstEntry().getKey().overflowed.run();
            dropUnneededEvents();
        }
    }

    /// Sends an event to the connections that watch its path.
    void fire(WatchNotification event) {
        if (!paused.isEmpty()) {
            defer(event);
        }
        int modes = event.modes();
        String path = event.path();
        // A connection receives an event once, however many of its watches match.
        var receivers = new ArrayList<WatchSet>();
        for (WatchSet watches : watching(path)) {
            if (watches.has(path, modes) && !paused.containsKey(watches)) {
                receivers.add(watches);
            }
        }
        for (WatchSet watches : receivers) {
            remove(watches, path, modes & ONE_TIME);
        }
        if (recursiveCount > 0 && event.type() != WatchNotification.NODE_CHILDREN_CHANGED) {
            addRecursive(path, receivers);
        }
        if (!receivers.isEmpty()) {
            fired(event.type()).accept(receivers.size());
        }
        receivers.forEach(watches -> watches.receiver.accept(event));
    }

    /// Returns statistics on how many connections an event of this type was fired for. Events that
    /// no client watched are not counted.
    ///
    /// @param type an event type defined in [WatchNotification]
    public LongSummaryStatistics fired(int type) {
        return fired.computeIfAbsent(type, _ -> new LongSummaryStatistics());
    }

    private void addRecursive(String path, List<WatchSet> receivers) {
        var known = new HashSet<>(receivers);
        for (String above = path; !above.equals("/"); ) {
            above = parent(above);
            for (WatchSet watches : watching(above)) {
                if (watches.has(above, WatchMode.RECURSIVE) && !paused.containsKey(watches) && known.add(watches)) {
                    receivers.add(watches);
                }
            }
        }
    }

    private Iterable<WatchSet> watching(String path) {
        var one = single.get(path);
        return one != null ? List.of(one) : shared.getOrDefault(path, Set.of());
    }

    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }
}
