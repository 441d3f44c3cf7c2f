package io.althing.platform.read;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.usage.WatchCounter;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// What one caller follows. It ends when it is closed, when the caller loses the permission, and
/// before the member stops. Any thread.
public final class Subscription implements AutoCloseable {
    final Caller caller;
    private final StateReaders readers;
    private final ReadPermission permission;
    private final Consumer<RequestException> onEnd;
    private final WatchCounter counter;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile List<ChangeFeed> feeds = List.of();
    private volatile Runnable resume = () -> {};

    Subscription(StateReaders readers, Caller caller, ReadPermission permission, Consumer<RequestException> onEnd) {
        this.readers = readers;
        this.caller = caller;
        this.permission = permission;
        this.onEnd = onEnd;
        this.counter = readers.userMeters.watchCounter();
    }

    /// Counts this as a watch of its user; ends it if the user has as many as it may.
    void count() {
        try {
            counter.add(caller);
        } catch (RequestException e) {
            fail(e);
        }
    }

    /// Tells an observation that its [Observer#isReady] may be true again.
    public void resume() {
        resume.run();
    }

    void onResume(Runnable action) {
        resume = action;
    }

    /// Replaces the feeds.
    void hold(List<ChangeFeed> next) {
        feeds.forEach(ChangeFeed::close);
        feeds = next;
        if (isOver.get()) {
            next.forEach(ChangeFeed::close);
        }
    }

    /// Returns whether this goes on; ends it if the caller has lost the permission.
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
        counter.close();
        feeds.forEach(ChangeFeed::close);
        return true;
    }

    /// Ends this without a callback. A callback that is under way may still finish.
    @Override
    public void close() {
        end();
    }
}
