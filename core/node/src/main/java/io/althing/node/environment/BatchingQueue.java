package io.althing.node.environment;

import io.althing.node.metrics.Histogram;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Passes items from any thread to one scheduler, in batches: items that arrive while it is busy
/// are handled together.
///
/// @param <T> the type of the items
public final class BatchingQueue<T> {
    /// The maximum number of items in a batch. It limits how long the work at the end of a batch,
    /// such as an fsync or making changes visible to readers, can be delayed.
    private static final int BATCH_MAX = 4096;

    private final SerialScheduler scheduler;
    private final MonotonicClock clock;
    private final Histogram batchDurations;
    private final Consumer<T> each;
    private final Runnable atEndOfBatch;
    private final ConcurrentLinkedQueue<T> items = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Runnable drain = this::drain;

    /// Creates an empty queue.
    ///
    /// @param name the label of this queue in the metrics
    /// @param each handles one item
    /// @param atEndOfBatch runs after the items of each batch have been handled
    public BatchingQueue(
            String name, SerialScheduler scheduler, Environment environment, Consumer<T> each, Runnable atEndOfBatch) {
        this.scheduler = scheduler;
        this.clock = environment.monotonicClock();
        this.batchDurations = environment.metrics().batchDurations(name);
        environment.metrics().queue(name, items::size);
        this.each = each;
        this.atEndOfBatch = atEndOfBatch;
    }

    public void put(T item) {
        items.add(item);
        schedule();
    }

    /// Adds an item without scheduling a batch. The item is handled after the next [#put] or
    /// [#wake].
    public void putWithoutWaking(T item) {
        items.add(item);
    }

    /// Schedules a batch, so that items from [#putWithoutWaking] are handled.
    public void wake() {
        schedule();
    }

    private void schedule() {
        // Read the flag before the compare-and-set. While a batch is scheduled, adding an item then costs no atomic
        // write.
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            scheduler.execute(drain);
        }
    }

    private void drain() {
        long beganNanos = clock.nanoTime();
        for (int taken = 0; taken < BATCH_MAX; taken++) {
            T item = items.poll();
            if (item == null) {
                break;
            }
            each.accept(item);
        }
        atEndOfBatch.run();
        batchDurations.observe(clock.nanoTime() - beganNanos);
        isScheduled.set(false);
        if (!items.isEmpty()) {
            schedule();
        }
    }
}
