package io.althing.tasks.runtime;

import static java.util.Objects.requireNonNull;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.serial.Functions;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.ObjectRef;
import io.ray.api.exception.PendingCallsLimitExceededException;
import io.ray.api.exception.RayException;
import io.ray.api.function.RayFunc;
import io.ray.api.function.RayFuncVoid;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the calls that this process has made, from serialising the arguments to receiving the
/// result. It also keeps the *lineage*: finished tasks that can be run again if their stored result
/// is lost.
final class Calls {
    final Map<Long, PendingCall> pending = new LinkedHashMap<>();
    private final Core core;
    private final Endpoint endpoint;
    private final Map<String, TaskQueue> queues = new HashMap<>();
    private final Map<String, ActorChannel> channels = new HashMap<>();
    private final Set<PendingCall> lineage = new LinkedHashSet<>();
    private final Deque<PendingCall> resolvable = new ArrayDeque<>();
    private final long pendingMax;
    private final int taskRetries;
    private long lineageBytes;
    long lastLease;

    Calls(Core core) {
        this.core = core;
        endpoint = core.endpoint;
        pendingMax = core.settings.number("althing.tasks.max-pending");
        taskRetries = (int) core.settings.number("althing.tasks.max-retries");
        endpoint.on(WireMessage.Result.class, this::received);
        endpoint.on(WireMessage.Granted.class, (from, granted) -> eachQueue(queue -> queue.granted(granted)));
        endpoint.on(WireMessage.Busy.class, (from, busy) -> eachQueue(queue -> queue.busy(busy.lease())));
        endpoint.on(WireMessage.Denied.class, (from, denied) -> eachQueue(queue -> queue.denied(denied)));
        endpoint.on(WireMessage.Wanted.class, (from, wanted) -> eachQueue(queue -> queue.wanted(wanted.lease())));
        endpoint.on(
                WireMessage.Stolen.class,
                (from, stolen) -> eachQueue(queue -> queue.stolen(from.address(), stolen.calls())));
        endpoint.onLoss((peer, loss) -> routes().forEach(route -> route.lost(peer, loss)));
        endpoint.onTick(() -> {
            List.copyOf(queues.keySet()).forEach(key -> tick(queues, key));
            List.copyOf(channels.keySet()).forEach(key -> tick(channels, key));
        });
    }

    /// Serialises the arguments of a call. The caller does not hold the lock. The references that
    /// must stay reachable until [#pin] is called are added to `held`.
    List<PendingCall.Parameter> parameters(
            Functions.Named function, @Nullable Object[] arguments, int inlineBytesMax, List<Ref<?>> held) {
        List<PendingCall.Parameter> parameters = new ArrayList<>(arguments.length);
        for (Object argument : arguments) {
            Ref<?> ref;
            if (argument instanceof ObjectRef<?> reference) {
                ref = core.objects.local(reference);
            } else {
                ObjectData.Encoded encoded = core.data.encode(
                        argument,
                        endpoint.address(),
                        () -> "Argument " + (parameters.size() + 1) + " of " + function.name());
                if (encoded.value().sizeBytes() <= inlineBytesMax) {
                    held.addAll(encoded.refs());
                    parameters.add(new PendingCall.Parameter(null, encoded.value()));
                    continue;
                }
                ref = core.data.own(encoded, function.callSite());
            }
            held.add(ref);
            parameters.add(new PendingCall.Parameter(ref.slot, null));
        }
        return parameters;
    }

    /// Increments the reference count of each object in `held`, and adds its key to `pins`. The
    /// caller must release those keys later.
    void pin(List<Ref<?>> held, List<OwnedKey> pins) {
        for (Ref<?> ref : held) {
            core.objects.counter.acquire(ref.slot.key);
            pins.add(ref.slot.key);
        }
    }

    /// Submits a task if `demand` is given, or otherwise a method call to `actor`. Returns the
    /// reference to the result. This method acquires the lock itself.
    @SuppressWarnings("ReachabilityFenceUsage") // After an exception the references are not needed.
    Ref<Object> submit(
            RayFunc func,
            @Nullable Object[] arguments,
            String name,
            ControlView.@Nullable Demand demand,
            @Nullable ActorRef<?> actor,
            String lane) {
        if (core.directory.isExpelled()) {
            throw new RayException("The call is refused: " + Directory.EXPELLED);
        }
        core.objects.heap.collectIfGrown();
        Functions.Named function = Functions.name(func);
        List<Ref<?>> held = new ArrayList<>(0);
        List<PendingCall.Parameter> parameters = parameters(function, arguments, ObjectData.INLINE_BYTES_MAX, held);
        if (actor != null && actor.anchor != null) {
            held.add(actor.anchor);
        }
        core.directory.follow();
        synchronized (endpoint) {
            ActorChannel channel = actor == null ? null : channel(actor.id);
            if (pending.size() >= pendingMax) {
                throw new PendingCallsLimitExceededException(
                        pending.size() + " calls of this process have no result yet. "
                                + "Wait for some with Ray.wait, or raise althing.tasks.max-pending.");
            } else if (actor != null
                    && actor.maxPendingCalls > 0
                    && requireNonNull(channel).size() >= actor.maxPendingCalls) {
                throw new PendingCallsLimitExceededException("The actor " + actor.id + " has " + actor.maxPendingCalls
                        + " calls of this process to answer, which is its maxPendingCalls. Wait for a result first.");
            }
            Ref<Object> result = core.objects.create(function.callSite());
            PendingCall call = new PendingCall(result.slot, function, parameters);
            result.slot.call = call;
            call.name = name.isEmpty() ? function.name() : name;
            call.isVoid = func instanceof RayFuncVoid;
            call.demand = demand;
            call.lane = lane;
            call.actor = actor == null ? "" : actor.id;
            call.retriesLeft = actor == null ? taskRetries : actor.maxTaskRetries;
            pin(held, call.pins);
            pending.put(call.id(), call);
            if (channel != null) {
                channel.add(call);
            } else {
                resolve(call);
            }
            Reference.reachabilityFence(held);
            return result;
        }
    }

    ActorChannel channel(String actor) {
        ActorChannel channel = channels.computeIfAbsent(actor, any -> new ActorChannel(core, actor));
        return channel;
    }

    void pumpAll() {
        routes().forEach(Route::pump);
    }

    /// Fails a call with an error that comes from the runtime rather than from the user's code.
    void fail(PendingCall call, Failure failure) {
        finish(call, failure.after(call.describe() + " failed: ").toValue(), System.currentTimeMillis() * 1000, 0);
    }

    void finish(PendingCall call, Packed value, long startMicros, long durationMicros) {
        if (pending.remove(call.id()) == null) {
            return;
        }
        core.monitor.ended(call, value, startMicros, durationMicros);
        boolean isLineage = value.isStored()
                && call.demand != null
                && core.objects.owned.containsKey(call.result.key)
                && call.reconstructions < core.settings.number("althing.tasks.max-reconstructions");
        // Store the result before releasing the arguments, because the result may contain references that only the
        // arguments keep alive.
        core.objects.set(call.result, value);
        if (isLineage) {
            keepLineage(call);
        } else {
            unpin(call);
        }
    }

    /// Runs a task again because its result was lost. Returns false if the finished task is no
    /// longer kept for this purpose.
    boolean reconstruct(PendingCall call) {
        if (!lineage.remove(call)) {
            return false;
        }
        lineageBytes -= call.lineageBytes;
        call.reconstructions++;
        call.attempt++;
        call.worker = "";
        call.route = null;
        pending.put(call.id(), call);
        resolve(call);
        return true;
    }

    void forgetLineage(PendingCall call) {
        if (lineage.remove(call)) {
            lineageBytes -= call.lineageBytes;
            unpin(call);
        }
    }

    private void keepLineage(PendingCall call) {
        call.lineageBytes = 256;
        for (PendingCall.Parameter parameter : call.parameters) {
            Packed value = parameter.slot() == null ? parameter.value() : parameter.slot().value;
            call.lineageBytes += value == null ? 0 : value.sizeBytes();
        }
        lineage.add(call);
        lineageBytes += call.lineageBytes;
        while (!lineage.isEmpty() && lineageBytes > core.settings.number("althing.tasks.lineage-bytes")) {
            forgetLineage(lineage.iterator().next());
        }
    }

    private void unpin(PendingCall call) {
        call.result.call = null;
        for (OwnedKey key : call.pins) {
            core.objects.counter.release(key);
        }
    }

    /// Queues a task as soon as all its arguments have values, or fails it if an argument has
    /// failed. An error can propagate through a chain of tasks of any length, so recursive calls
    /// only add work to the loop of the outermost call.
    private void resolve(PendingCall task) {
        resolvable.add(task);
        if (resolvable.size() > 1) {
            return;
        }
        while (!resolvable.isEmpty()) {
            PendingCall call = resolvable.element();
            Slot missing = call.missingArgument();
            Packed failed = call.failedArgument();
            try {
                if (failed != null) {
                    finish(call, failed, System.currentTimeMillis() * 1000, 0);
                } else if (missing != null) {
                    core.objects.await(missing, () -> resolve(call));
                } else {
                    queue(call).add(call);
                }
            } finally {
                resolvable.remove();
            }
        }
    }

    private TaskQueue queue(PendingCall call) {
        Map<String, Long> bytesByNode = new HashMap<>();
        for (PendingCall.Parameter parameter : call.parameters) {
            Packed value = parameter.slot() == null ? null : parameter.slot().value;
            if (value != null && value.isStored()) {
                bytesByNode.merge(value.node(), value.sizeBytes(), Long::sum);
            }
        }
        String preferred = bytesByNode.isEmpty()
                ? core.nodeAddress()
                : Collections.max(bytesByNode.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
        ControlView.Demand demand = requireNonNull(call.demand);
        String key = demand.resources().isEmpty() && demand.group().isEmpty() ? preferred : preferred + demand;
        TaskQueue queue = queues.computeIfAbsent(key, any -> new TaskQueue(core, key, demand, preferred));
        return queue;
    }

    private void received(Endpoint.Sender from, WireMessage.Result result) {
        PendingCall call = pending.get(result.id());
        if (call != null && call.route != null && call.worker.equals(from.address())) {
            Route route = call.route;
            route.answered(call, result.durationMicros());
            Packed value = result.value();
            if (value.isFailure()) {
                value = Failure.from(value)
                        .after(call.describe() + " failed in the worker " + call.worker + ": ")
                        .toValue();
            }
            finish(call, value, result.startMicros(), result.durationMicros());
            route.pump();
        }
        if (!result.value().nested().isEmpty()) {
            core.objects.counter.whenRegistered(() -> from.reply().accept(new WireMessage.Done()));
        }
    }

    private void eachQueue(Consumer<TaskQueue> action) {
        List.copyOf(queues.values()).forEach(action);
    }

    private List<Route> routes() {
        List<Route> routes = new ArrayList<>(queues.values());
        routes.addAll(channels.values());
        return routes;
    }

    private static void tick(Map<String, ? extends Route> routes, String key) {
        if (!requireNonNull(routes.get(key)).tick()) {
            routes.remove(key);
        }
    }
}
