package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.node.ControlRequests;
import io.althing.tasks.wire.Log;
import io.althing.tasks.wire.Note;
import io.althing.tasks.wire.Threads;
import io.ray.api.exception.RayException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A process's copy of the control state, and its way to change that state.
final class Directory {
    static final String EXPELLED =
            "the cluster has ended the job, because it did not hear from the driver in time. Start the program again.";

    private final Core core;
    private final @Nullable ControlStore store;
    private final AtomicBoolean following = new AtomicBoolean();
    private volatile ControlView view = new ControlView(-1, List.of(), List.of(), List.of(), List.of());
    private volatile Map<String, ControlView.Actor> actors = Map.of();

    Directory(Core core, @Nullable ControlStore store) {
        this.core = core;
        this.store = store;
    }

    ControlView view() {
        return view;
    }

    ControlView.@Nullable Actor actor(String id) {
        return actors.get(id);
    }

    /// Whether the cluster has ended the job of this driver.
    boolean isExpelled() {
        return store != null && store.sessionLeftMillis() < 0;
    }

    /// Sends a request to the control store and waits. The caller must not hold the lock.
    Note request(Note request) {
        Note answer = store != null
                ? ControlRequests.execute(store, request)
                : core.ask(core.nodeAddress(), new Note.Control(request));
        if (answer instanceof Note.Refused refused) {
            throw refused.badArgument()
                    ? new IllegalArgumentException(refused.reason())
                    : new RayException("The control store did not answer: " + refused.reason());
        }
        return answer;
    }

    /// Sends a request in the background. If it fails, the end of the job has the same effect.
    void requestLater(Note request) {
        core.background.execute(() -> {
            try {
                request(request);
            } catch (RuntimeException e) {
                if (!core.endpoint.isClosed() && !(request instanceof Note.Report)) {
                    Log.warn(String.valueOf(e.getMessage()));
                }
            }
        });
    }

    /// Reads the current state.
    ControlView refresh() {
        return read(0, 0);
    }

    /// Waits up to `timeoutMillis` for a change.
    ControlView awaitChange(ControlView seen, long timeoutMillis) {
        follow();
        synchronized (core.endpoint) {
            try {
                if (view.revision() == seen.revision()) {
                    core.endpoint.wait(Math.max(1, timeoutMillis));
                }
            } catch (InterruptedException e) {
                throw Core.interrupted(e);
            }
            return view;
        }
    }

    /// Keeps the copy current from now on. A worker that calls nothing never does so.
    void follow() {
        if (following.get() || following.getAndSet(true)) {
            return;
        }
        Threads.daemon("view", () -> {
                    while (!core.endpoint.isClosed()) {
                        try {
                            read(view.revision(), 5000);
                        } catch (RuntimeException e) {
                            // Calls go on with the last state while the store is unreachable.
                            Threads.pause();
                        }
                    }
                })
                .start();
    }

    private ControlView read(long afterRevision, long waitMillis) {
        ControlView next = ((Note.Viewed) request(new Note.ReadView(afterRevision, waitMillis))).view();
        synchronized (core.endpoint) {
            if (next.revision() > view.revision()) {
                Map<String, ControlView.Actor> byId = new HashMap<>();
                next.actors().forEach(actor -> byId.put(actor.spec().id(), actor));
                actors = byId;
                view = next;
                core.calls.pumpAll();
                core.endpoint.notifyAll();
            }
            return view;
        }
    }
}
