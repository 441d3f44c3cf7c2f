package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Queues and sends the calls from this process to one actor. Calls are sent in order, and to only
/// one incarnation of the actor at a time.
final class ActorChannel implements Route {
    private static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Core core;
    private final String id;
    private final Deque<PendingCall> queue = new ArrayDeque<>();
    private final Set<PendingCall> sent = new LinkedHashSet<>();
    private String address = "";
    private long killedIncarnation;
    private boolean killedWithSent;
    private boolean broken;
    private long brokenNanos;
    private long firstBrokenNanos;
    private @Nullable Slot awaited;
    private boolean pumping;

    ActorChannel(Core core, String id) {
        this.core = core;
        this.id = id;
    }

    int size() {
        return queue.size() + sent.size();
    }

    void add(PendingCall call) {
        call.route = this;
        queue.add(call);
        pump();
    }

    /// Records that this process is killing an incarnation of the actor. Queued calls fail unless
    /// they have a retry left, even if the incarnation has not started yet. Later calls wait for
    /// the next incarnation.
    void killed(long incarnation) {
        killedIncarnation = incarnation;
        killedWithSent = !sent.isEmpty();
        Set<PendingCall> ended = new LinkedHashSet<>(queue);
        ended.removeIf(PendingCall::takeRetry);
        queue.removeAll(ended);
        ended.forEach(call -> fail(call, "was killed before it had received the call."));
    }

    /// Undoes [#killed] after the kill has failed, so that calls go to the current incarnation
    /// again.
    void survived() {
        killedIncarnation = 0;
    }

    @Override
    public void pump() {
        // Prevent recursion: failing one call can trigger this method again, if its result is an argument of the
        // next call.
        if (!pumping) {
            pumping = true;
            try {
                sendQueued();
            } finally {
                pumping = false;
            }
        }
    }

    @Override
    public void answered(PendingCall call, long durationMicros) {
        sent.remove(call);
        broken = false;
    }

    @Override
    public void lost(String peer, Endpoint.Loss loss) {
        if (!peer.equals(address)) {
            return;
        }
        brokenNanos = System.nanoTime();
        firstBrokenNanos = broken ? firstBrokenNanos : brokenNanos;
        broken = true;
        List<PendingCall> unanswered = List.copyOf(sent);
        List<PendingCall> failed = new ArrayList<>();
        sent.clear();
        for (int i = unanswered.size() - 1; i >= 0; i--) {
            PendingCall call = unanswered.get(i);
            if ((loss == Endpoint.Loss.UNREACHED && !killedWithSent) || call.takeRetry()) {
                call.worker = "";
                queue.addFirst(call);
            } else {
                failed.add(call);
            }
        }
        killedWithSent = false;
        failed.forEach(call -> fail(
                call,
                "died or became unreachable in the worker " + peer + " before it had answered. "
                        + "The call may have run. setMaxRestarts and setMaxTaskRetries repeat such calls."));
        pump();
    }

    @Override
    public boolean tick() {
        pump();
        ControlView.Actor actor = core.directory.actor(id);
        return size() > 0
                || (actor != null
                        && actor.phase() != ControlView.Phase.DEAD
                        && actor.incarnation() == killedIncarnation);
    }

    @Override
    public String obstacle() {
        ControlView.Actor actor = core.directory.actor(id);
        if (actor != null && isInfeasible()) {
            return "waits for its actor, which "
                    + Monitor.lack(core.directory.view(), actor.spec().demand());
        }
        return actor != null && actor.phase() == ControlView.Phase.ALIVE
                ? "waits behind an earlier call of its actor"
                : "waits for its actor to start";
    }

    @Override
    public boolean isInfeasible() {
        ControlView.Actor actor = core.directory.actor(id);
        return actor != null && actor.phase() == ControlView.Phase.PENDING;
    }

    private void sendQueued() {
        ControlView.Actor actor = core.directory.actor(id);
        while (!queue.isEmpty()) {
            PendingCall call = queue.element();
            Packed failed = call.failedArgument();
            Slot missing = call.missingArgument();
            if (actor == null || actor.phase() == ControlView.Phase.DEAD) {
                fail(queue.remove(), actor == null ? "has ended." : "has ended: " + actor.reason());
            } else if (failed != null) {
                core.calls.finish(queue.remove(), failed, System.currentTimeMillis() * 1000, 0);
            } else if (missing != null) {
                awaitArgument(missing);
                return;
            } else if (!isOpen(actor)) {
                return;
            } else if (broken && brokenNanos - firstBrokenNanos > UNREACHABLE_NANOS) {
                fail(
                        queue.remove(),
                        "has been unreachable at " + address + " for 30 s. Check the network between the machines.");
                broken = !queue.isEmpty();
            } else {
                WireMessage.Call message = queue.remove().sendTo(address, actor.incarnation());
                if (sent.isEmpty()) {
                    core.endpoint.send(address, message);
                } else {
                    core.endpoint.sendLater(address, message);
                }
                sent.add(call);
            }
        }
    }

    private boolean isOpen(ControlView.Actor actor) {
        if (actor.phase() != ControlView.Phase.ALIVE || actor.incarnation() == killedIncarnation) {
            return false;
        } else if (!actor.address().equals(address)) {
            // Wait until the calls to the previous incarnation are answered or lost, to keep the order. That
            // connection will close soon.
            if (!sent.isEmpty()) {
                return false;
            }
            address = actor.address();
            broken = false;
        }
        return !(broken && System.nanoTime() - brokenNanos < REDIAL_NANOS)
                && core.endpoint.backlogBytes(address) < BACKLOG_BYTES_MAX;
    }

    private void awaitArgument(Slot missing) {
        if (!missing.equals(awaited)) {
            awaited = missing;
            core.objects.await(missing, () -> {
                awaited = null;
                pump();
            });
        }
    }

    private void fail(PendingCall call, String what) {
        core.calls.fail(call, new Failure(Failure.Kind.ACTOR, "the actor " + id + " " + what, id, new byte[0]));
    }
}
