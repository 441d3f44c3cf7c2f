package io.althing.lab.stage;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The simulated machine of one node. It gives the node's process access to the network, the
/// clocks, timers and a disk, and outlives crashes of that process.
public final class NodeContext {
    final Deque<Runnable> deferred = new ArrayDeque<>();

    @Nullable
    StageNode process;

    boolean isPaused;
    int clockErrorMillis;

    /// The number of times that the node was started. Timers compare it, so that those from before
    /// a restart do not fire.
    int starts;

    private final Stage stage;
    private final int id;
    private final RandomGenerator random;
    private @Nullable Object disk;

    NodeContext(Stage stage, int id, RandomGenerator random) {
        this.stage = stage;
        this.id = id;
        this.random = random;
    }

    public int id() {
        return id;
    }

    public boolean isRestarted() {
        return starts > 1;
    }

    public RandomGenerator random() {
        return random;
    }

    /// Returns the monotonic time.
    public int nowMillis() {
        return stage.nowMillis();
    }

    /// Returns the time of the wall clock, which can jump.
    public int wallMillis() {
        return nowMillis() + clockErrorMillis;
    }

    /// Returns the node's simulated disk, which `empty` creates on the first call. Changes to the
    /// returned object are durable at once, and survive a crash.
    public <D> D disk(Class<D> type, Supplier<D> empty) {
        if (disk == null) {
            disk = empty.get();
        }
        return type.cast(disk);
    }

    public void send(int to, StageMessage message) {
        stage.send(this, to, message);
    }

    public void send(Collection<Integer> to, StageMessage message) {
        to.forEach(each -> send(each, message));
    }

    /// Runs a task after a delay, unless the node crashes first.
    public void after(int millis, Runnable task) {
        int current = starts;
        stage.after(millis, () -> {
            if (starts == current) {
                stage.run(this, _ -> task.run());
            }
        });
    }

    /// Runs a task now, and then at an interval.
    public void every(int millis, Runnable task) {
        after(0, () -> repeat(millis, task));
    }

    private void repeat(int millis, Runnable task) {
        task.run();
        after(millis, () -> repeat(millis, task));
    }

    /// Answers a client's request. Has no effect if the request has timed out or was already
    /// answered.
    ///
    /// @param result the value that a read has found, or the outcome of a write
    public void complete(StageRequest request, String result) {
        stage.complete(request, result);
    }

    /// Adds a line to the list of events that the page shows.
    ///
    /// @param text the name of a display text
    /// @param values the values for its placeholders
    public void note(String text, Object... values) {
        stage.note(id, text, values);
    }

    /// Reports a broken invariant.
    public void violation(String invariant, Object... values) {
        note("violation." + invariant, values);
    }
}
