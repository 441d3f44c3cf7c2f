package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.node.ControlRequests;
import io.althing.tasks.wire.Log;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.exception.RayException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Caches the control state (nodes, jobs, actors and placement groups) in a driver or worker, and
/// sends changes to the control store.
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

    /// Returns whether the cluster has ended this driver's job because its session has ended.
    boolean isExpelled() {
        return store != null && store.sessionLeftMillis() < 0;
    }

    /// Sends a request to the control store and waits for the response. The caller must not hold
    /// the endpoint's lock.
    WireMessage request(WireMessage request) {
        WireMessage answer = store != null
                ? ControlRequests.execute(store, request)
                : core.ask(core.nodeAddress(), new WireMessage.Control(request));
        if (answer instanceof WireMessage.Refused refused) {
            throw refused.badArgument()
                    ? new IllegalArgumentException(refused.reason())
                    : new RayException("The control store did not answer: " + refused.reason());
        }
        return answer;
    }

    /// Sends a request in the background, without retries. This is only for requests that may be
    /// lost, such as stopping an unused actor, which the end of the job does anyway.
    void requestLater(WireMessage request) {
        core.background.execute(() -> {
            try {
                request(request);
            } catch (RuntimeException e) {
                if (!core.endpoint.isClosed() && !(request instanceof WireMessage.Report)) {
                    Log.warn(String.valueOf(e.getMessage()));
                }
            }
        });
    }

    /// Fetches the current state from the control store, updates the cache, and returns the state.
    ControlView refresh() {
        return read(0, 0);
    }

    /// Waits up to `timeoutMillis` for a view that is newer than `seen`, and returns the latest
    /// view.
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

    /// Starts the thread that keeps the cache up to date, unless it already runs. A worker that
    /// makes no calls never starts it.
    void follow() {
        if (following.get() || following.getAndSet(true)) {
            return;
        }
        Threads.daemon("view", () -> {
                    while (!core.endpoint.isClosed()) {
                        try {
                            read(view.revision(), 5000);
                        } catch (RuntimeException e) {
                            // Calls keep using the cached state while the store is unreachable.
                            Threads.pause();
                        }
                    }
                })
                .start();
    }

    private ControlView read(long afterRevision, long waitMillis) {
        ControlView next = ((WireMessage.Viewed) request(new WireMessage.ReadView(afterRevision, waitMillis))).view();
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
