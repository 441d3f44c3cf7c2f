package io.althing.tasks.runtime;

import static java.util.Objects.requireNonNull;

import io.althing.api.mapping.StageFailures;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Log;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.concurrencygroup.annotations.DefConcurrencyGroup;
import io.ray.api.concurrencygroup.annotations.UseConcurrencyGroup;
import io.ray.api.exception.RayIntentionalSystemExitException;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.ref.Reference;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Executes incoming calls. A worker either runs tasks one at a time, or runs the methods of one
/// actor.
final class Worker {
    /// The key of the call that the current thread is executing.
    static final ThreadLocal<@Nullable OwnedKey> RUNNING = new ThreadLocal<>();

    private static final long COLLECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    volatile ControlView.@Nullable Actor actor;
    private final Core core;
    private final Endpoint endpoint;
    private final ClassLoader loader;
    private final LinkedBlockingDeque<Runnable> waiting = new LinkedBlockingDeque<>();
    private final ThreadPoolExecutor main;
    private final Map<String, ThreadPoolExecutor> lanes = new ConcurrentHashMap<>();
    private final Map<String, String> laneByFunction = new ConcurrentHashMap<>();
    private final List<Object> instances = new CopyOnWriteArrayList<>();
    private volatile long sessionUntilNanos = System.nanoTime();
    private volatile boolean exiting;

    // The endpoint's lock guards the following fields.
    private int unanswered;
    private int blockedThreads;
    private boolean ranSinceCollection;
    private long collectAfterNanos = System.nanoTime() + COLLECT_NANOS;

    private final class Run implements Runnable {
        final String caller;
        final WireMessage.Call call;

        Run(String caller, WireMessage.Call call) {
            this.caller = caller;
            this.call = call;
        }

        @Override
        public void run() {
            execute(caller, call);
        }
    }

    /// Starts the worker and reports it as ready to its node. `onNodeLoss` runs when the connection
    /// to the node is lost, and must stop the worker.
    Worker(Core core, WireMessage.Setup setup, ClassLoader loader, Runnable onNodeLoss) {
        this.core = core;
        this.loader = loader;
        endpoint = core.endpoint;
        main = lane(1, waiting);
        endpoint.on(WireMessage.Call.class, (from, call) -> accept(from.address(), call));
        endpoint.on(WireMessage.Steal.class, (from, steal) -> yieldTasks(from.address()));
        endpoint.on(
                WireMessage.Construct.class,
                (from, construct) -> main.execute(() -> from.reply().accept(construct(construct))));
        endpoint.on(
                WireMessage.Retire.class,
                (from, retire) -> from.reply()
                        .accept(
                                core.objects.owned.isEmpty() && core.calls.pending.isEmpty() && !ownsActors()
                                        ? new WireMessage.Done()
                                        : new WireMessage.Refused("it is an owner", true)));
        endpoint.onLoss((peer, loss) -> {
            if (peer.equals(core.nodeAddress())) {
                onNodeLoss.run();
            }
        });
        endpoint.onTick(this::collect);
        core.worker = this;
        endpoint.start();
        endpoint.send(core.nodeAddress(), new WireMessage.Ready(setup.token()));
    }

    /// Adds `change` (1 or -1) to the number of threads that wait for objects. While a task waits,
    /// the node may give its CPU to other tasks.
    void blocked(int change) {
        synchronized (endpoint) {
            blockedThreads += change;
            if (actor == null && blockedThreads == Math.max(0, change)) {
                endpoint.send(core.nodeAddress(), new WireMessage.Blocked(change > 0));
            }
        }
    }

    void exitActor() {
        core.requireActor();
        exiting = true;
        endpoint.sendLater(core.nodeAddress(), new WireMessage.ExitActor());
        throw new RayIntentionalSystemExitException("The actor has called Ray.exitActor().");
    }

    void close() {
        exiting = true;
        core.close();
        main.shutdownNow();
        lanes.values().forEach(ThreadPoolExecutor::shutdownNow);
    }

    private boolean ownsActors() {
        return core.directory.view().actors().stream()
                .anyMatch(each -> each.phase() != ControlView.Phase.DEAD
                        && !each.spec().detached()
                        && each.spec().owner().equals(endpoint.address()));
    }

    private ThreadPoolExecutor lane(int threads, BlockingQueue<Runnable> queue) {
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                queue,
                body -> Threads.daemon("worker", () -> {
                    Core.OF_THREAD.set(core);
                    Thread.currentThread().setContextClassLoader(loader);
                    body.run();
                }),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    private void accept(String caller, WireMessage.Call call) {
        unanswered++;
        ranSinceCollection = true;
        String lane = call.lane().isEmpty() && !lanes.isEmpty()
                ? laneByFunction.getOrDefault(method(call.function()), "")
                : call.lane();
        lanes.getOrDefault(lane, main).execute(new Run(caller, call));
    }

    /// Removes the class name from a function id, so that an overriding method runs in the same
    /// concurrency group as the overridden one.
    private static String method(String function) {
        return function.substring(function.indexOf('#') + 1);
    }

    private void yieldTasks(String caller) {
        List<Long> stolen = new ArrayList<>();
        for (int left = unanswered / 2; left > 0 && waiting.pollLast() instanceof Run run; left--) {
            stolen.add(run.call.id());
            unanswered--;
        }
        endpoint.send(caller, new WireMessage.Stolen(stolen));
    }

    private void execute(String caller, WireMessage.Call call) {
        if (!mayAnswer()) {
            return;
        }
        Instant start = Instant.now();
        long startNanos = System.nanoTime();
        ObjectData.Encoded result;
        RUNNING.set(new OwnedKey(caller, call.id()));
        try {
            result = core.data.encode(invoke(call), caller, () -> "The result");
        } catch (Throwable e) {
            Throwable thrown = e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
            result = new ObjectData.Encoded(Failure.thrown(core.values, thrown), List.of());
        }
        Thread.interrupted();
        answer(
                caller,
                new WireMessage.Result(
                        call.id(),
                        result.value(),
                        start.getEpochSecond() * 1_000_000 + start.getNano() / 1000,
                        (System.nanoTime() - startNanos) / 1000),
                result.refs());
    }

    private @Nullable Object invoke(WireMessage.Call call) throws ReflectiveOperationException {
        ControlView.Actor current = actor;
        if (call.incarnation() != (current == null ? 0 : current.incarnation())) {
            throw new IllegalStateException(
                    "The call is for the incarnation " + call.incarnation() + ", which this worker does not run.");
        } else if (!call.lane().isEmpty() && !lanes.containsKey(call.lane())) {
            throw new IllegalArgumentException(
                    "The actor has no concurrency group " + call.lane() + ". It has " + lanes.keySet() + ".");
        }
        Executable function = core.functions.find(call.function());
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments().size() + 1);
        if (!instances.isEmpty()) {
            arguments.add(instances.get(instances.size() == 1 ? 0 : Integer.parseInt(call.lane())));
        }
        for (WireMessage.Argument argument : call.arguments()) {
            arguments.add(read(argument));
        }
        return apply(function, arguments);
    }

    private static @Nullable Object apply(Executable function, List<@Nullable Object> arguments)
            throws ReflectiveOperationException {
        if (function instanceof Constructor<?> constructor) {
            return constructor.newInstance(arguments.toArray());
        }
        Object target = Modifier.isStatic(function.getModifiers()) ? null : arguments.remove(0);
        return ((Method) function).invoke(target, arguments.toArray());
    }

    private @Nullable Object read(WireMessage.Argument argument) {
        if (argument.value() != null) {
            try {
                return core.data.decode(argument.value());
            } catch (IOException e) {
                Log.warn("An argument is lost, so the worker asks its owner for it: " + e.getMessage());
            }
        }
        return core.objects.borrow(requireNonNull(argument.key())).get();
    }

    /// Sends a result to the caller. The caller releases the arguments when the result arrives, so
    /// this method first waits until the owners have registered this worker's references.
    /// References inside the result stay counted here until the caller has registered them.
    @SuppressWarnings("ReachabilityFenceUsage") // After an exception the references are not needed.
    private void answer(String caller, WireMessage.Result result, List<Ref<?>> refs) {
        CountDownLatch registered = new CountDownLatch(1);
        List<OwnedKey> lent = new ArrayList<>(0);
        synchronized (endpoint) {
            core.calls.pin(refs, lent);
            core.objects.counter.whenRegistered(registered::countDown);
        }
        Reference.reachabilityFence(refs);
        try {
            registered.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Check the session as late as possible, so that no wait lies between the check and the answer.
        if (mayAnswer()) {
            synchronized (endpoint) {
                send(caller, result, lent);
            }
        }
    }

    private void send(String caller, WireMessage.Result result, List<OwnedKey> lent) {
        unanswered--;
        ranSinceCollection = true;
        if (!lent.isEmpty()) {
            StageFailures.logFailure(
                    endpoint.ask(caller, result).thenRun(() -> lent.forEach(core.objects.counter::release)));
        } else if (actor != null && unanswered > 0) {
            endpoint.sendLater(caller, result);
        } else {
            endpoint.send(caller, result);
        }
    }

    /// Blocks an actor until its node's session is guaranteed to be valid. Returns false if the
    /// worker is exiting. This fences the actor: the control store starts no new incarnation before
    /// that session or this process has ended.
    private boolean mayAnswer() {
        while (actor != null
                && core.mode == Core.Mode.CLUSTER
                && !exiting
                && System.nanoTime() - sessionUntilNanos >= 0) {
            long askedNanos = System.nanoTime();
            if (core.ask(core.nodeAddress(), new WireMessage.AskSession()) instanceof WireMessage.SessionLeft left
                    && left.millis() > 0) {
                sessionUntilNanos = askedNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(left.millis(), 60_000));
            } else {
                Threads.pause();
            }
        }
        return !exiting;
    }

    private WireMessage construct(WireMessage.Construct order) {
        WireMessage.Creation creation = order.creation();
        actor = order.actor();
        RUNNING.set(new OwnedKey(order.actor().spec().owner(), creation.call().id()));
        try {
            Executable function = core.functions.find(creation.call().function());
            for (int i = 0; i < creation.instances() && mayAnswer(); i++) {
                List<@Nullable Object> arguments = new ArrayList<>();
                for (WireMessage.Argument argument : creation.call().arguments()) {
                    arguments.add(read(argument));
                }
                instances.add(requireNonNull(apply(function, arguments), "the factory of the actor returned null"));
            }
            for (WireMessage.Lane lane : creation.lanes()) {
                lanes.put(lane.name(), lane(lane.threads(), new LinkedBlockingQueue<>()));
                lane.functions().forEach(each -> laneByFunction.put(method(each), lane.name()));
            }
            addAnnotatedLanes(instances.get(0).getClass());
            main.setMaximumPoolSize(creation.threads());
            main.setCorePoolSize(creation.threads());
            return new WireMessage.Done();
        } catch (Throwable e) {
            Throwable thrown = e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e;
            String trace = Failure.trace(thrown);
            return new WireMessage.Refused(
                    "its constructor, called at " + creation.callSite() + ", threw "
                            + trace.substring(0, Math.min(trace.length(), 1500)),
                    true);
        }
    }

    private void addAnnotatedLanes(Class<?> actorClass) {
        List<Class<?>> types = new ArrayList<>(List.of(actorClass.getInterfaces()));
        for (Class<?> type = actorClass; type != Object.class; type = type.getSuperclass()) {
            types.add(type);
        }
        for (Class<?> type : types) {
            for (DefConcurrencyGroup group : type.getAnnotationsByType(DefConcurrencyGroup.class)) {
                lanes.putIfAbsent(group.name(), lane(group.maxConcurrency(), new LinkedBlockingQueue<>()));
            }
        }
        for (Class<?> type : types) {
            for (Method method : type.getDeclaredMethods()) {
                UseConcurrencyGroup use = method.getAnnotation(UseConcurrencyGroup.class);
                if (use != null && !lanes.containsKey(use.name())) {
                    throw new IllegalArgumentException(
                            method + " uses the concurrency group " + use.name() + ", which is not defined.");
                } else if (use != null) {
                    String descriptor = MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                            .toMethodDescriptorString();
                    laneByFunction.putIfAbsent(method.getName() + "#" + descriptor, use.name());
                }
            }
        }
    }

    /// Runs the garbage collector when the worker is idle. An idle worker allocates nothing, so it
    /// would otherwise never release its unused references. These collections take at most 2% of
    /// the worker's time.
    private void collect() {
        long now = System.nanoTime();
        if (ranSinceCollection && unanswered == 0 && core.objects.counter.size() > 0 && now - collectAfterNanos > 0) {
            ranSinceCollection = false;
            collectAfterNanos = now + COLLECT_NANOS;
            core.background.execute(() -> {
                long startNanos = System.nanoTime();
                System.gc();
                synchronized (endpoint) {
                    collectAfterNanos += 50 * (System.nanoTime() - startNanos);
                }
            });
        }
    }
}
