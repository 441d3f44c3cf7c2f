package io.althing.testkit.migration;

import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Writes and deletes items on whichever side accepts it, and remembers what was acknowledged. Each
/// item has one writer, so its last acknowledged write is the only right value. A write with an
/// unknown outcome stays possible for ever.
public final class WriteLoad implements AutoCloseable {
    public static final String FIRST_VALUE = "0".repeat(100);
    private static final int RECENT_MAX = 5;
    private static final String DELETED = "";

    private final StoreClient source;
    private final StoreClient cluster;
    private final int items;
    private final int writerCount;
    private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();
    private final Map<Integer, Set<String>> uncertain = new ConcurrentHashMap<>();
    private final Set<String> violations = ConcurrentHashMap.newKeySet();

    /// The items that their writers leave alone until [#startCheck] has read them.
    private final Set<Integer> beingChecked = ConcurrentHashMap.newKeySet();

    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong greatestNumber = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final AtomicLong slowestWriteNanos = new AtomicLong();
    private final AtomicInteger inCluster = new AtomicInteger();
    private final List<Thread> writers = new ArrayList<>();
    private volatile boolean isSourceAllowed = true;
    private volatile boolean isClosed;
    private volatile int slowdown = 1;

    /// Starts the writers.
    public WriteLoad(StoreClient source, StoreClient cluster, int items, int writesPerSecond) {
        this.source = source;
        this.cluster = cluster;
        this.items = items;
        // Each writer waits for its response. So there must be enough of them to keep the rate on a slow system.
        this.writerCount = Math.clamp(writesPerSecond / 10, 20, 100);
        for (int i = 0; i < writerCount; i++) {
            int writer = i;
            writers.add(Thread.ofPlatform()
                    .daemon()
                    .start(() -> run(writer, 1_000_000_000L * writerCount / writesPerSecond)));
        }
    }

    /// Keeps the writers away from a source that cannot refuse them, or lets them return.
    public void allowSource(boolean isAllowed) {
        isSourceAllowed = isAllowed;
    }

    /// Divides the rate of the writes by a factor.
    public void slowDown(int factor) {
        slowdown = factor;
    }

    private void run(int writer, long periodNanos) {
        var random = new Random(writer);
        Deque<Integer> recent = new ArrayDeque<>();
        boolean isHere = false;
        boolean wasHere = false;
        for (long count = 0, due = System.nanoTime() + periodNanos * writer / writerCount; !isClosed; count++) {
            LockSupport.parkNanos(due - System.nanoTime());
            due = Math.max(due + slowdown * periodNanos, System.nanoTime() - 10 * periodNanos);
            int item = !recent.isEmpty() && random.nextInt(4) == 0
                    ? recent.getFirst()
                    : random.nextInt(items / writerCount) * writerCount + writer;
            if (beingChecked.contains(item)) {
                continue;
            }
            String value = random.nextInt(5) == 0 ? DELETED : count + FIRST_VALUE;
            isHere |= !isSourceAllowed;
            StoreClient side = isHere ? cluster : source;
            try {
                write(side, item, value);
                if (isHere != wasHere) {
                    startCheck(side, Set.copyOf(recent), isHere ? 1 : -1);
                    recent.clear();
                    wasHere = isHere;
                }
                recent.addLast(item);
                if (recent.size() > RECENT_MAX) {
                    recent.removeFirst();
                }
            } catch (StoreClient.Refused _) {
                isHere = !isHere;
            } catch (IOException _) {
                // The write is recorded as uncertain.
            }
        }
    }

    /// Checks that a writer's last writes on the other side are visible at once, and then counts
    /// the writer as arrived. The check has its own thread, because all writers change sides
    /// together: if they waited for their reads, that would be measured as a pause of the writes.
    private void startCheck(StoreClient side, Set<Integer> written, int arrivals) {
        beingChecked.addAll(written);
        Thread.ofPlatform().daemon().start(() -> {
            for (int item : written) {
                Polling.await("item " + item + " can be read", () -> tryCheck(side, item));
            }
            beingChecked.removeAll(written);
            inCluster.addAndGet(arrivals);
        });
    }

    private boolean tryCheck(StoreClient side, int item) {
        try {
            check(item, side.read(item), "after a change of sides");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void write(StoreClient side, int item, String value) throws IOException {
        long before = greatestNumber.get();
        long began = System.nanoTime();
        long number;
        try {
            number = side.write(item, value.equals(DELETED) ? null : value);
        } catch (IOException e) {
            if (!(e instanceof StoreClient.Refused)) {
                uncertain
                        .computeIfAbsent(item, _ -> ConcurrentHashMap.newKeySet())
                        .add(value);
            }
            throw e;
        }
        slowestWriteNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        acknowledged.put(item, value);
        writes.incrementAndGet();
        if (number != 0 && number < before) {
            violations.add("the number went back from " + before + " to " + number);
        }
        greatestNumber.accumulateAndGet(number, Math::max);
        // ZooKeeper and Consul return no number for a deletion, which may also have changed nothing.
        if (!value.equals(DELETED)) {
            long now = System.nanoTime();
            longestPauseNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
        }
    }

    private void check(int item, Map<String, String> folder, String where) {
        String found = folder.getOrDefault(StoreClient.name(item), DELETED);
        String expected = acknowledged.getOrDefault(item, FIRST_VALUE);
        if (!found.equals(expected) && !uncertain.getOrDefault(item, Set.of()).contains(found)) {
            violations.add((expected.equals(DELETED) ? "revived " : "lost ") + where + ": " + StoreClient.name(item));
        }
    }

    /// Checks all items of a side against the history. Call it after [#close].
    public void check(StoreClient side, String where) throws IOException {
        StoreClient.forEachFolder(items, first -> {
            Map<String, String> folder = side.folder(first);
            IntStream.range(first, first + 100).forEach(item -> check(item, folder, where));
        });
    }

    /// Returns the lost and revived writes, and the numbers that went back.
    public List<String> violations() {
        return violations.stream().sorted().toList();
    }

    /// Returns the greatest revision, zxid or index of an acknowledged write.
    public long greatestNumber() {
        return greatestNumber.get();
    }

    public long writes() {
        return writes.get();
    }

    /// Waits until this many more writes are acknowledged.
    public void awaitWrites(int count) {
        long wanted = writes.get() + count;
        Polling.await(count + " writes", Duration.ofMinutes(5), () -> writes.get() >= wanted);
    }

    /// Waits until all writers write to one side.
    public void awaitSide(boolean isCluster) {
        Polling.await("the writers change sides", () -> inCluster.get() == (isCluster ? writerCount : 0));
    }

    /// Returns the longest time without an acknowledged write since the last call.
    public Duration takeLongestPause() {
        return Duration.ofNanos(longestPauseNanos.getAndSet(0));
    }

    /// Returns the longest time that an acknowledged write has taken since the last call.
    public Duration takeSlowestWrite() {
        return Duration.ofNanos(slowestWriteNanos.getAndSet(0));
    }

    @Override
    public void close() {
        isClosed = true;
        Polling.await("the writers stop", () -> writers.stream().noneMatch(Thread::isAlive));
    }
}
