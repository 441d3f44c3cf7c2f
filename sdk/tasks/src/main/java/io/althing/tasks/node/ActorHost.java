package io.althing.tasks.node;

import io.althing.api.mapping.StageFailures;
import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Log;
import io.althing.tasks.wire.RecordCodec;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Starts and stops actors so that this node runs exactly the incarnations that the control store
/// has placed on it. It lets an actor restart only after the worker process has ended.
/// The lock of the node's endpoint guards this class.
final class ActorHost {
    private static final class Hosted {
        final ControlView.Actor actor;
        WorkerPool.@Nullable Claim claim;
        WorkerPool.@Nullable Worker worker;
        String finalReason = "";
        boolean stopped;

        Hosted(ControlView.Actor actor) {
            this.actor = actor;
        }
    }

    private final Endpoint endpoint;
    private final String node;
    private final WorkerPool pool;
    private final ControlStore store;
    private final ExecutorService background;
    private final Map<String, Hosted> hosted = new HashMap<>();
    /// Requests to restart an actor. A caller can learn of an incarnation before this node does, so
    /// a request is kept until the node has seen the same revision.
    private final Set<WireMessage.Restart> restarts = new HashSet<>();

    private long revision = -1;

    ActorHost(Endpoint endpoint, String node, WorkerPool pool, ControlStore store, ExecutorService background) {
        this.endpoint = endpoint;
        this.node = node;
        this.pool = pool;
        this.store = store;
        this.background = background;
        endpoint.on(WireMessage.Restart.class, (from, restart) -> {
            restarts.add(restart);
            applyRestarts();
            from.reply().accept(new WireMessage.Done());
        });
        endpoint.on(
                WireMessage.ExitActor.class,
                (from, exit) -> hosted.values().stream()
                        .filter(one -> one.worker != null && one.worker.address.equals(from.address()))
                        .forEach(this::exit));
        endpoint.onLoss((peer, loss) -> stopAll(
                one -> !one.actor.spec().detached() && one.actor.spec().owner().equals(peer),
                "the process that created it, " + peer + ", is gone; a detached actor would outlive it"));
    }

    void update(ControlView view) {
        Map<String, ControlView.Actor> placed = new HashMap<>();
        view.actors().stream()
                .filter(actor -> actor.node().equals(node) && actor.phase() != ControlView.Phase.DEAD)
                .forEach(actor -> placed.put(actor.spec().id(), actor));
        for (Hosted one : List.copyOf(hosted.values())) {
            ControlView.Actor current = placed.get(one.actor.spec().id());
            if (current == null || current.incarnation() != one.actor.incarnation()) {
                hosted.remove(one.actor.spec().id());
                stop(one, "");
            }
        }
        placed.forEach((id, actor) -> view.job(actor.spec().job()).ifPresent(job -> {
            if (!hosted.containsKey(id)) {
                Hosted one = new Hosted(actor);
                hosted.put(id, one);
                if (!actor.spec().detached()) {
                    endpoint.watch(actor.spec().owner());
                }
                untilStored(() -> claim(one, job, store.creation(id)));
            }
        }));
        revision = view.revision();
        applyRestarts();
    }

    private void applyRestarts() {
        for (WireMessage.Restart restart : restarts) {
            Hosted one = hosted.get(restart.actor());
            if (one != null && one.actor.incarnation() == restart.incarnation()) {
                stop(one, "");
            }
        }
        restarts.removeIf(restart -> restart.revision() <= revision);
    }

    private void claim(Hosted one, ControlView.Job job, byte[] bytes) {
        synchronized (endpoint) {
            if (one.stopped || bytes.length == 0 || endpoint.isClosed()) {
                return;
            }
            try {
                WireMessage.Creation creation = RecordCodec.decode(WireMessage.Creation.class, bytes);
                one.claim = new WorkerPool.Claim(
                        job,
                        creation.jvmOptions(),
                        true,
                        worker -> construct(one, creation, worker),
                        reason -> stop(one, reason));
                pool.claim(one.claim);
            } catch (RuntimeException e) {
                stop(one, "its node cannot read how to construct it: " + e);
            }
        }
    }

    private void construct(Hosted one, WireMessage.Creation creation, WorkerPool.Worker worker) {
        one.worker = worker;
        worker.onEnd = reason -> report(one, reason);
        StageFailures.logFailure(endpoint.ask(worker.address, new WireMessage.Construct(one.actor, creation))
                .thenAccept(answer -> {
                    if (answer instanceof WireMessage.Done) {
                        untilStored(() ->
                                store.actorStarted(one.actor.spec().id(), one.actor.incarnation(), worker.address));
                    } else if (answer instanceof WireMessage.Refused refused && refused.badArgument()) {
                        stop(one, refused.reason());
                    }
                }));
    }

    /// Records the death of an actor that has called `Ray.exitActor()`. The worker is killed when
    /// [#update] sees that record. Callers learn of the exit when the worker's connection closes,
    /// and by then the actor's name must be free. The worker answers no call in the meantime.
    private void exit(Hosted one) {
        one.finalReason = "it called Ray.exitActor()";
        String reason = one.finalReason;
        untilStored(() -> store.actorStopped(one.actor.spec().id(), one.actor.incarnation(), false, reason));
    }

    private void stopAll(Predicate<Hosted> which, String finalReason) {
        hosted.values().stream().filter(which).toList().forEach(one -> stop(one, finalReason));
    }

    /// Stops an incarnation. If `finalReason` is empty, the actor may restart. Otherwise the actor
    /// dies with that reason.
    private void stop(Hosted one, String finalReason) {
        if (one.stopped) {
            return;
        }
        one.stopped = true;
        if (one.finalReason.isEmpty()) {
            one.finalReason = finalReason;
        }
        if (one.worker != null) {
            one.worker.kill();
            return;
        } else if (one.claim != null) {
            pool.withdraw(one.claim);
        }
        report(one, "it was killed before it had started");
    }

    private void report(Hosted one, String reason) {
        one.stopped = true;
        if (one.equals(hosted.get(one.actor.spec().id()))) {
            boolean restart = one.finalReason.isEmpty();
            String text = restart ? reason : one.finalReason;
            untilStored(() -> store.actorStopped(one.actor.spec().id(), one.actor.incarnation(), restart, text));
        }
    }

    private void untilStored(Runnable request) {
        background.execute(() -> {
            for (int tries = 0; !endpoint.isClosed(); tries++) {
                try {
                    request.run();
                    return;
                } catch (RuntimeException e) {
                    if (tries == 0) {
                        Log.warn("The control store did not take the state of an actor. The node tries again: " + e);
                    }
                    Threads.pause();
                }
            }
        });
    }
}
