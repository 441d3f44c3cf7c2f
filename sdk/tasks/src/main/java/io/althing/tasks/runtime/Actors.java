package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.serial.Functions;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.RecordCodec;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.concurrencygroup.ConcurrencyGroup;
import io.ray.api.exception.RayException;
import io.ray.api.function.RayFunc;
import io.ray.api.function.RayFuncR;
import io.ray.api.id.JobId;
import io.ray.api.options.ActorCreationOptions;
import io.ray.api.options.ActorLifetime;
import io.ray.api.parallelactor.ParallelActorContext;
import io.ray.api.parallelactor.ParallelActorHandle;
import io.ray.api.parallelactor.ParallelActorInstance;
import java.io.Serializable;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates, finds, calls and kills actors.
final class Actors implements ParallelActorContext {
    /// The largest constructor argument that is stored in the control store. A larger argument is
    /// stored as an object and passed by reference.
    private static final int ARGUMENT_BYTES_MAX = 8 << 10;

    /// A concurrency group that the user's program has created through Ray's API.
    record BuiltGroup(WireMessage.Lane lane) implements ConcurrencyGroup {}

    private record Parallel<A>(ActorRef<A> handle, int parallelism) implements ParallelActorHandle<A>, Serializable {
        @Override
        public ParallelActorInstance<A> getInstance(int index) {
            return new ParallelActorInstance<>(this, Objects.checkIndex(index, parallelism));
        }

        @Override
        public int getParallelism() {
            return parallelism;
        }

        @Override
        public ActorHandle<?> getHandle() {
            return handle;
        }
    }

    @SuppressWarnings("ReachabilityFenceUsage") // After an exception the references are not needed.
    static <T> ActorRef<T> create(
            RayFunc factory, @Nullable Object[] arguments, ActorCreationOptions options, int instances) {
        Core core = Core.current();
        if (options.isAsync) {
            throw AlthingRuntime.unsupported("setAsync, which is for Python", "Use setMaxConcurrency");
        }
        Functions.Named function = Functions.name(factory);
        ControlView.ActorSpec spec = spec(core, function, options);
        List<Ref<?>> held = new ArrayList<>();
        List<WireMessage.Argument> encoded = new ArrayList<>();
        for (PendingCall.Parameter parameter : core.calls.parameters(function, arguments, ARGUMENT_BYTES_MAX, held)) {
            encoded.add(new WireMessage.Argument(
                    parameter.slot() == null ? null : parameter.slot().key, parameter.value()));
        }
        List<WireMessage.Lane> lanes = new ArrayList<>();
        for (ConcurrencyGroup group :
                Objects.requireNonNullElse(options.concurrencyGroups, List.<ConcurrencyGroup>of())) {
            lanes.add(((BuiltGroup) group).lane());
        }
        // The anchor object holds references to the constructor's arguments, because each restart needs them again.
        Packed value = Packed.inline(
                Packed.Format.BYTES,
                new byte[0],
                held.stream().map(ref -> ref.slot.key).toList());
        Ref<?> anchor = core.data.own(new ObjectData.Encoded(value, held), function.callSite());
        WireMessage.Creation creation = new WireMessage.Creation(
                new WireMessage.Call(anchor.slot.key.number(), function.id(), encoded, 0, ""),
                function.callSite(),
                Math.max(1, options.maxConcurrency),
                instances,
                lanes,
                Objects.requireNonNullElse(options.jvmOptions, List.of()));
        core.directory.request(new WireMessage.CreateActor(spec, RecordCodec.encode(creation)));
        core.directory.follow();
        boolean counted = spec.name().isEmpty() && !spec.detached();
        synchronized (core.endpoint) {
            if (counted) {
                anchor.slot.onFree = () -> core.directory.requestLater(
                        new WireMessage.StopActor(spec.id(), "no handle refers to it any more"));
            } else if (!held.isEmpty()) {
                core.objects.counter.acquire(anchor.slot.key);
            }
            Reference.reachabilityFence(anchor);
        }
        return new ActorRef<>(spec, counted ? anchor : null);
    }

    private static ControlView.ActorSpec spec(Core core, Functions.Named function, ActorCreationOptions options) {
        ActorLifetime lifetime = options.lifetime != null
                ? options.lifetime
                : ActorLifetime.valueOf(
                        core.settings.text("ray.job.default-actor-lifetime").toUpperCase(Locale.ROOT));
        // As in Ray, an actor's id ends with the id of its job.
        String id = Endpoint.randomHex(12)
                + HexFormat.of().formatHex(JobId.fromInt(core.job.id()).getBytes());
        return new ControlView.ActorSpec(
                id,
                core.job.id(),
                AlthingRuntime.namespace(options.namespace),
                Objects.requireNonNullElse(options.name, ""),
                function.className(),
                lifetime == ActorLifetime.DETACHED,
                core.endpoint.address(),
                core.node == null ? "" : core.node.id(),
                Group.demand(core, options.resources, options.group, options.bundleIndex),
                options.maxRestarts,
                options.maxTaskRetries,
                options.maxPendingCalls);
    }

    static Ref<Object> call(ActorRef<?> actor, RayFunc method, @Nullable Object[] arguments, String name, String lane) {
        Core core = Core.current();
        // Refresh first, so that the channel can treat an actor that is missing from the directory as ended.
        if (core.directory.actor(actor.id) == null) {
            core.directory.refresh();
        }
        return core.calls.submit(method, arguments, name, null, actor, lane);
    }

    static Optional<ActorRef<?>> find(String name, String namespace) {
        return Core.current().directory.refresh().actors().stream()
                .filter(actor -> actor.phase() != ControlView.Phase.DEAD
                        && !name.isEmpty()
                        && actor.spec().name().equals(name)
                        && actor.spec().namespace().equals(namespace))
                .findFirst()
                .map(actor -> new ActorRef<>(actor.spec(), null));
    }

    static void kill(ActorRef<?> handle, boolean noRestart) {
        Core core = Core.current();
        if (noRestart) {
            core.directory.request(new WireMessage.StopActor(handle.id, "it was killed at " + Functions.callSite()));
        }
        ControlView view = core.directory.refresh();
        ControlView.Actor actor = view.actor(handle.id).orElse(null);
        for (ControlView.Node node : view.nodes()) {
            // Only the node knows when the actor's process has ended, so only the node may trigger the restart.
            if (actor != null && !noRestart && actor.node().equals(node.id())) {
                synchronized (core.endpoint) {
                    core.calls.channel(handle.id).killed(actor.incarnation());
                }
                if (core.ask(node.address(), new WireMessage.Restart(handle.id, actor.incarnation(), view.revision()))
                        instanceof WireMessage.Refused refused) {
                    synchronized (core.endpoint) {
                        core.calls.channel(handle.id).survived();
                    }
                    throw new RayException("The actor could not be killed: " + refused.reason() + ".");
                }
            }
        }
    }

    @Override
    public <A> ParallelActorHandle<A> createParallelActorExecutor(int parallelism, RayFuncR<A> factory) {
        List<ConcurrencyGroup> groups = new ArrayList<>();
        for (int i = 0; i < parallelism; i++) {
            groups.add(new BuiltGroup(new WireMessage.Lane(Integer.toString(i), 1, List.of())));
        }
        ActorCreationOptions options =
                new ActorCreationOptions.Builder().setConcurrencyGroups(groups).build();
        return new Parallel<>(create(factory, new Object[0], options, parallelism), parallelism);
    }

    @Override
    @SuppressWarnings("unchecked") // Ray's API types the reference by the method's result.
    public <A, R> ObjectRef<R> submitTask(ParallelActorHandle<A> actor, int index, RayFunc method, Object[] arguments) {
        return (ObjectRef<R>) call((ActorRef<?>) actor.getHandle(), method, arguments, "", Integer.toString(index));
    }
}
