package io.althing.tasks.runtime;

import static java.util.Objects.requireNonNull;

import io.althing.tasks.serial.Functions;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.ActorHandle;
import io.ray.api.BaseActorHandle;
import io.ray.api.CppActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.PyActorHandle;
import io.ray.api.WaitResult;
import io.ray.api.concurrencygroup.ConcurrencyGroup;
import io.ray.api.function.CppActorClass;
import io.ray.api.function.CppActorMethod;
import io.ray.api.function.CppFunction;
import io.ray.api.function.PyActorClass;
import io.ray.api.function.PyActorMethod;
import io.ray.api.function.PyFunction;
import io.ray.api.function.RayFunc;
import io.ray.api.function.RayFuncR;
import io.ray.api.id.ActorId;
import io.ray.api.id.PlacementGroupId;
import io.ray.api.id.UniqueId;
import io.ray.api.options.ActorCreationOptions;
import io.ray.api.options.CallOptions;
import io.ray.api.options.PlacementGroupCreationOptions;
import io.ray.api.parallelactor.ParallelActorContext;
import io.ray.api.placementgroup.PlacementGroup;
import io.ray.api.runtime.RayRuntime;
import io.ray.api.runtimecontext.ResourceValue;
import io.ray.api.runtimecontext.RuntimeContext;
import io.ray.api.runtimeenv.RuntimeEnv;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements Ray's runtime interface. Each method acts on behalf of the driver or worker that the
/// calling thread belongs to.
@SuppressWarnings({"rawtypes", "unchecked"}) // The interface has raw types, and lets callers choose those of handles.
public final class AlthingRuntime implements RayRuntime {
    static volatile boolean isWorker;

    private final @Nullable Driver driver;

    /// Starts a driver, unless this JVM is a worker.
    public AlthingRuntime() {
        driver = isWorker ? null : Driver.start(System.getProperties());
    }

    static UnsupportedOperationException unsupported(String what, String instead) {
        return new UnsupportedOperationException("Althing's runtime does not support " + what + ". " + instead
                + ", or put Ray's jar on the class path instead.");
    }

    static String namespace(@Nullable String chosen) {
        return chosen == null || chosen.isEmpty() ? Core.current().job.namespace() : chosen;
    }

    private static UnsupportedOperationException otherLanguage() {
        return unsupported("Python and C++", "Call Java methods");
    }

    private static UnsupportedOperationException environments() {
        return unsupported("runtime environments", "Set ray.job.code-search-path and ray.job.jvm-options.0");
    }

    @Override
    public void shutdown() {
        if (driver != null) {
            driver.stop();
        } else {
            Core.current().endpoint.close();
        }
    }

    @Override
    public <T> ObjectRef<T> put(T value) {
        Core core = Core.current();
        ObjectData.Encoded encoded = core.data.encode(value, core.endpoint.address(), () -> "The value of Ray.put");
        // Record the call site only for large objects, because walking the stack takes longer than the rest of a
        // small put.
        return core.data.own(encoded, encoded.value().isStored() ? Functions.callSite() : "Ray.put");
    }

    @Override
    public <T> ObjectRef<T> put(T value, BaseActorHandle owner) {
        throw unsupported(
                "putting an object for another owner",
                "Let that actor call Ray.put and return the reference in a list");
    }

    @Override
    public <T> T get(ObjectRef<T> ref) {
        return ref.get();
    }

    @Override
    public <T> List<T> get(List<ObjectRef<T>> refs) {
        return get(refs, -1);
    }

    @Override
    public <T> T get(ObjectRef<T> ref, long timeoutMillis) {
        return ref.get(timeoutMillis);
    }

    @Override
    public <T> List<T> get(List<ObjectRef<T>> refs, long timeoutMillis) {
        return Core.current().data.get(refs, timeoutMillis);
    }

    @Override
    public <T> WaitResult<T> wait(List<ObjectRef<T>> references, int count, int timeoutMillis, boolean fetchLocal) {
        List<ObjectRef<T>> ready = new ArrayList<>();
        List<ObjectRef<T>> unready = new ArrayList<>();
        if (!references.isEmpty() && (count < 1 || count > references.size())) {
            throw new IllegalArgumentException(
                    "Ray.wait can wait for 1 to " + references.size() + " of these objects, not " + count + ".");
        }
        ObjectData data = Core.current().data;
        List<Ref<?>> refs = data.local(references);
        data.await(refs, Math.max(0, Math.min(count, refs.size())), false, timeoutMillis);
        Iterator<Ref<?>> each = refs.iterator();
        for (ObjectRef<T> reference : references) {
            (each.next().slot.value != null && ready.size() < count ? ready : unready).add(reference);
        }
        return new WaitResult<>(ready, unready);
    }

    @Override
    public void free(List<ObjectRef<?>> references, boolean localOnly) {
        Core core = Core.current();
        synchronized (core.endpoint) {
            references.forEach(reference -> core.objects.discard(((Ref<?>) reference).slot.key));
        }
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller chooses the type.
    public <T extends BaseActorHandle> T getActorHandle(ActorId id) {
        return (T) new ActorRef<>(
                Core.current()
                        .directory
                        .refresh()
                        .actor(HexFormat.of().formatHex(id.getBytes()))
                        .orElseThrow(() -> new IllegalArgumentException("There is no actor with the id " + id + "."))
                        .spec(),
                null);
    }

    @Override
    public <T extends BaseActorHandle> Optional<T> getActor(String name, @Nullable String namespace) {
        return Actors.find(name, namespace(namespace)).map(handle -> (T) handle);
    }

    @Override
    public void killActor(BaseActorHandle actor, boolean noRestart) {
        Actors.kill((ActorRef<?>) actor, noRestart);
    }

    @Override
    public ObjectRef call(RayFunc function, Object[] arguments, CallOptions options) {
        Core core = Core.current();
        return core.calls.submit(
                function,
                arguments,
                Objects.requireNonNullElse(options.name, ""),
                Group.demand(core, options.resources, options.group, options.bundleIndex),
                null,
                "");
    }

    @Override
    public ObjectRef call(PyFunction function, Object[] arguments, CallOptions options) {
        throw otherLanguage();
    }

    @Override
    public ObjectRef call(CppFunction function, Object[] arguments, CallOptions options) {
        throw otherLanguage();
    }

    @Override
    public ObjectRef callActor(ActorHandle<?> actor, RayFunc method, Object[] arguments, CallOptions options) {
        return Actors.call(
                (ActorRef<?>) actor,
                method,
                arguments,
                Objects.requireNonNullElse(options.name, ""),
                Objects.requireNonNullElse(options.concurrencyGroupName, ""));
    }

    @Override
    public ObjectRef callActor(PyActorHandle actor, PyActorMethod method, Object[] arguments) {
        throw otherLanguage();
    }

    @Override
    public ObjectRef callActor(CppActorHandle actor, CppActorMethod method, Object[] arguments) {
        throw otherLanguage();
    }

    @Override
    public <T> ActorHandle<T> createActor(RayFunc factory, Object[] arguments, ActorCreationOptions options) {
        return Actors.create(factory, arguments, options, 1);
    }

    @Override
    public PyActorHandle createActor(PyActorClass type, Object[] arguments, ActorCreationOptions options) {
        throw otherLanguage();
    }

    @Override
    public CppActorHandle createActor(CppActorClass type, Object[] arguments, ActorCreationOptions options) {
        throw otherLanguage();
    }

    @Override
    public PlacementGroup createPlacementGroup(PlacementGroupCreationOptions options) {
        return Group.create(options);
    }

    @Override
    public RuntimeContext getRuntimeContext() {
        return new RunningContext();
    }

    @Override
    public void exitActor() {
        Core core = Core.current();
        core.requireActor();
        requireNonNull(core.worker).exitActor();
    }

    @Override
    public Map<String, List<ResourceValue>> getAvailableResourceIds() {
        throw unsupported("numbered resources", "Ask for amounts with setResource");
    }

    @Override
    public String getNamespace() {
        return namespace(null);
    }

    @Override
    public UniqueId getCurrentNodeId() {
        return getRuntimeContext().getCurrentNodeId();
    }

    @Override
    public @Nullable PlacementGroup getPlacementGroup(PlacementGroupId id) {
        return Core.current()
                .directory
                .refresh()
                .group(Group.hex(id))
                .map(Group::of)
                .orElse(null);
    }

    @Override
    public @Nullable PlacementGroup getPlacementGroup(String name, @Nullable String namespace) {
        return Core.current().directory.refresh().groups().stream()
                .filter(group -> !group.removed()
                        && group.spec().name().equals(name)
                        && group.spec().namespace().equals(namespace(namespace)))
                .findFirst()
                .map(Group::of)
                .orElse(null);
    }

    @Override
    public List<PlacementGroup> getAllPlacementGroups() {
        return Core.current().directory.refresh().groups().stream()
                .<PlacementGroup>map(Group::of)
                .toList();
    }

    @Override
    public void removePlacementGroup(PlacementGroupId id) {
        Core.current().directory.request(new WireMessage.RemoveGroup(Group.hex(id)));
        Core.current().directory.refresh();
    }

    @Override
    public boolean waitPlacementGroupReady(PlacementGroupId id, int timeoutSeconds) {
        return Group.await(Group.hex(id), timeoutSeconds);
    }

    @Override
    public ConcurrencyGroup createConcurrencyGroup(String name, int threads, List<RayFunc> methods) {
        return new Actors.BuiltGroup(new WireMessage.Lane(
                name,
                threads,
                methods.stream().map(method -> Functions.name(method).id()).toList()));
    }

    /// Returns an empty list, because the worker reads the annotations of the actor's class itself.
    @Override
    public List<ConcurrencyGroup> extractConcurrencyGroups(RayFuncR<?> factory) {
        return new ArrayList<>();
    }

    @Override
    public RuntimeEnv createRuntimeEnv() {
        throw environments();
    }

    @Override
    public RuntimeEnv deserializeRuntimeEnv(String serialized) {
        throw environments();
    }

    @Override
    public ParallelActorContext getParallelActorContext() {
        return new Actors();
    }
}
