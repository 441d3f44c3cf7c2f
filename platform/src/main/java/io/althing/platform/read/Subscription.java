package io.althing.platform.read;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.usage.WatchCounter;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// A handle to one caller's subscription to changes of the state; see [StateAccess#follow] and
/// [StateAccess#observe]. The subscription ends when it is closed, when the caller loses the
/// permission, or when the member shuts down. Thread-safe.
public final class Subscription implements AutoCloseable {
    final Caller caller;
    private final StateReaders readers;
    private final ReadPermission permission;
    private final Consumer<RequestException> onEnd;
    private final WatchCounter counter;
    private final AtomicBoolean isOver = new AtomicBoolean();

    /// The task that [#whileOpen] has wrapped. It is dropped when the subscription ends.
    private final AtomicReference<Runnable> task = new AtomicReference<>(() -> {});

    private volatile List<ChangeFeed> feeds = List.of();
    private volatile Runnable resume = () -> {};
    private volatile Runnable release = () -> {};

    Subscription(StateReaders readers, Caller caller, ReadPermission permission, Consumer<RequestException> onEnd) {
        this.readers = readers;
        this.caller = caller;
        this.permission = permission;
        this.onEnd = onEnd;
        this.counter = readers.userMeters.watchCounter();
    }

    /// Counts this subscription towards its user's limit of watches. Ends it if the limit is
    /// reached.
    void count() {
        try {
            counter.add(caller);
        } catch (RequestException e) {
            fail(e);
        }
    }

    /// Resumes the delivery of values after [Observer#isReady] has returned false.
    public void resume() {
        resume.run();
    }

    void onResume(Runnable action) {
        resume = action;
    }

    /// Sets an action that runs when this subscription ends in any way. It may run twice.
    void onRelease(Runnable action) {
        release = action;
        if (isOver.get()) {
            action.run();
        }
    }

    /// Adds an action that runs when this subscription ends in any way. It may run twice.
    public void whenEnded(Runnable action) {
        Runnable earlier = release;
        onRelease(() -> {
            earlier.run();
            action.run();
        });
    }

    /// Wraps the subscription's only task for a queue. After the subscription has ended, the result
    /// does nothing and no longer refers to the request, whose memory no connection counts any
    /// more.
    Runnable whileOpen(Runnable work) {
        // The lambda must not capture `this`, which refers to the request too.
        AtomicReference<Runnable> current = task;
        current.set(work);
        return () -> current.get().run();
    }

    /// Replaces the watches ([ChangeFeed]s) that this subscription owns, and closes the old ones.
    void hold(List<ChangeFeed> next) {
        feeds.forEach(ChangeFeed::close);
        feeds = next;
        if (isOver.get()) {
            next.forEach(ChangeFeed::close);
        }
    }

    /// Checks the caller's permission, and ends the subscription if it is lost. Returns whether the
    /// subscription is still open.
    boolean isAllowed() {
        if (permission.check(readers.member.store().authorizer(), caller) instanceof Failure failure) {
            fail(RequestErrors.of(failure));
        }
        return !isOver.get();
    }

    boolean isOver() {
        return isOver.get();
    }

    void fail(RequestException error) {
        if (end()) {
            onEnd.accept(error);
        }
    }

    private boolean end() {
        if (isOver.getAndSet(true)) {
            return false;
        }
        readers.subscriptions.remove(this);
        task.set(() -> {});
        counter.close();
        feeds.forEach(ChangeFeed::close);
        release.run();
        return true;
    }

    /// Ends the subscription without calling its error callback. A callback that is already running
    /// may still finish.
    @Override
    public void close() {
        end();
    }
}
