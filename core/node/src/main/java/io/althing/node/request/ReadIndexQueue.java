package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.environment.Environment;
import io.althing.node.metrics.NodeMetrics;
import io.althing.store.StoreView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The linearizable reads that wait at this member. Many reads share one *ReadIndex request*, which
/// asks the leader for its commit index. They then wait until this member has applied that index.
///
/// An overdue or refused request is repeated with a new id, until the reads reach their deadline.
/// An overdue request stays open, because on a slow link every response is late. A response confirms
/// the reads of its request and of all earlier ones, which had all arrived before it was sent.
///
/// All methods except [#submit] are used on the core thread only, unless noted.
public final class ReadIndexQueue {
    private static final int REQUESTS_MAX = 2;
    private static final int WAITING_MAX = 100_000;
    private static final long REPEAT_NANOS = 500_000_000L;

    /// Passes a ReadIndex request to consensus.
    public interface ReadIndexRequester {
        void request(long readId);
    }

    private record Request(long deadlineNanos, Consumer<Outcome<StoreView>> reply) {}

    private record PendingQuery(long atNanos, List<Request> requests) {}

    private final ReadIndexRequester readIndexRequester;
    private final Executor readers;
    private final NodeMetrics nodeMetrics;
    private final Supplier<StoreView> store;
    private final ConcurrentLinkedQueue<Request> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ArrayDeque<Request> queued = new ArrayDeque<>();
    private final TreeMap<Long, PendingQuery> requested = new TreeMap<>();
    private final TreeMap<Long, List<Request>> ready = new TreeMap<>();
    private BooleanSupplier mayRead = () -> true;
    private long lastReadId;
    private long appliedIndex;
    private boolean isOverdue;
    private volatile boolean isCaughtUp;
    private volatile boolean isStopped;

    public ReadIndexQueue(
            long firstReadId,
            long appliedIndex,
            ReadIndexRequester readIndexRequester,
            Environment environment,
            Supplier<StoreView> store) {
        this.lastReadId = firstReadId;
        this.appliedIndex = appliedIndex;
        this.readIndexRequester = readIndexRequester;
        this.readers = environment.readers();
        this.nodeMetrics = environment.metrics();
        this.store = store;
        nodeMetrics.queue("reads", waiting::get);
    }

    /// Lets reads wait while the condition is false. The member then does not count as caught up,
    /// and so serves no clients.
    public void holdUnless(BooleanSupplier condition) {
        BooleanSupplier earlier = mayRead;
        mayRead = () -> earlier.getAsBoolean() && condition.getAsBoolean();
    }

    /// Adds a read, from any thread; the core thread must be woken afterwards. The callback runs on
    /// a reader thread.
    public void submit(long deadlineNanos, Consumer<Outcome<StoreView>> reply) {
        waiting.getAndIncrement();
        arrived.add(new Request(deadlineNanos, reply));
        // Check after adding, so that either this thread or the one in `stop` finds the request.
        if (isStopped) {
            refuseArrived();
        }
    }

    private void refuseArrived() {
        for (Request request = arrived.poll(); request != null; request = arrived.poll()) {
            answer(request, new Outcome.Unavailable<>(Reason.STOPPED, true));
        }
    }

    /// Returns whether a linearizable read has succeeded since this member started. If so, it has
    /// applied everything that was committed before its start. Thread-safe.
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    /// Returns whether any read is waiting. Thread-safe.
    public boolean isAwaited() {
        return waiting.get() > 0;
    }

    private void answer(Request request, Outcome<StoreView> outcome) {
        waiting.getAndDecrement();
        request.reply.accept(outcome);
    }

    /// Sends a request if the last one is overdue, or if new reads wait and few requests are open.
    public void dispatch(long nowNanos) {
        if ((requested.size() >= REQUESTS_MAX && !isOverdue) || !mayRead.getAsBoolean()) {
            return;
        }
        collectArrived();
        if (isOverdue) {
            nodeMetrics.repeatedReads.increment();
        } else if (queued.isEmpty()) {
            return;
        }
        long readId = ++lastReadId;
        isOverdue = false;
        requested.put(readId, new PendingQuery(nowNanos, new ArrayList<>(queued)));
        queued.clear();
        readIndexRequester.request(readId);
    }

    private void collectArrived() {
        for (Request request = arrived.poll(); request != null; request = arrived.poll()) {
            if (waiting.get() > WAITING_MAX) {
                answer(request, new Outcome.Unavailable<>(Reason.OVERLOADED, true));
            } else {
                queued.add(request);
            }
        }
    }

    public void answered(long readId, long index, long nowNanos) {
        PendingQuery batch = requested.remove(readId);
        if (batch == null) {
            return;
        }
        nodeMetrics.readIndex.observe(nowNanos - batch.atNanos);
        var earlier = requested.headMap(readId, false);
        earlier.reversed().values().forEach(each -> batch.requests.addAll(0, each.requests));
        earlier.clear();
        if (index <= appliedIndex) {
            release(batch.requests);
        } else {
            ready.computeIfAbsent(index, any -> new ArrayList<>()).addAll(batch.requests);
        }
    }

    /// Handles a refused request: its reads are queued again, and are sent when a leader is known.
    public void refused(long readId) {
        PendingQuery batch = requested.remove(readId);
        if (batch != null) {
            batch.requests.reversed().forEach(queued::addFirst);
        }
    }

    public void applied(long index) {
        appliedIndex = Math.max(appliedIndex, index);
        while (!ready.isEmpty() && ready.firstKey() <= appliedIndex) {
            release(ready.pollFirstEntry().getValue());
        }
    }

    private void release(List<Request> requests) {
        isCaughtUp = true;
        readers.execute(() -> requests.forEach(request -> answer(request, new Outcome.Answered<>(store.get()))));
    }

    /// Fails the reads whose time has run out, and notes whether the last request is overdue.
    public void expire(long nowNanos) {
        collectArrived();
        requested.values().forEach(batch -> expire(batch.requests.iterator(), nowNanos));
        // An empty repetition is needed only while an earlier request has reads.
        while (!requested.isEmpty()
                && requested.firstEntry().getValue().requests.isEmpty()) {
            requested.pollFirstEntry();
        }
        var last = requested.lastEntry();
        isOverdue = last != null && nowNanos - last.getValue().atNanos >= REPEAT_NANOS;
        expire(queued.iterator(), nowNanos);
        ready.values().forEach(requests -> expire(requests.iterator(), nowNanos));
    }

    private void expire(Iterator<Request> requests, long nowNanos) {
        while (requests.hasNext()) {
            Request request = requests.next();
            if (request.deadlineNanos - nowNanos <= 0) {
                requests.remove();
                nodeMetrics.failedReads.increment();
                answer(request, new Outcome.Unavailable<>(Reason.TIMED_OUT, true));
            }
        }
    }

    /// Fails all waiting reads and all later ones, because the member is stopping.
    public void stop() {
        isStopped = true;
        refuseArrived();
        requested.values().forEach(batch -> queued.addAll(batch.requests));
        ready.values().forEach(queued::addAll);
        requested.clear();
        ready.clear();
        queued.forEach(request -> answer(request, new Outcome.Unavailable<>(Reason.STOPPED, true)));
        queued.clear();
    }
}
