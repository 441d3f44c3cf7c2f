package io.althing.tasks.runtime;

import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.JobSettings;
import io.althing.tasks.node.ProcessLauncher;
import io.althing.tasks.serial.AllowList;
import io.althing.tasks.serial.Functions;
import io.althing.tasks.serial.Marshaller;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.exception.RayException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/// Holds the components of one driver or worker. The monitor of its endpoint guards the state of
/// all these components.
public final class Core {
    /// The core of the current thread. It is needed when workers run as threads in the driver's
    /// JVM.
    static final InheritableThreadLocal<@Nullable Core> OF_THREAD = new InheritableThreadLocal<>();

    static volatile @Nullable Core ofProcess;

    /// How a process runs. `STANDALONE` uses a node inside the driver, `THREADS` also runs the
    /// workers as threads of the driver, and `CLUSTER` uses the nodes of a cluster.
    enum Mode {
        STANDALONE,
        THREADS,
        CLUSTER
    }

    final Endpoint endpoint;
    final ControlView.Job job;
    final JobSettings settings;
    final Mode mode;
    final ControlView.@Nullable Node node;
    final Functions functions;
    final Marshaller values;
    final Directory directory;
    final ObjectTable objects;
    final ObjectData data;
    final Calls calls;
    final Monitor monitor;
    final ExecutorService background = Threads.pool("background", 1);
    volatile @Nullable Worker worker;

    /// Creates the components. `store` is null in a worker. `node` is null in a driver whose
    /// machine has no node.
    Core(
            String host,
            String secret,
            ControlView.Job job,
            Mode mode,
            ControlView.@Nullable Node node,
            @Nullable ControlStore store,
            ClassLoader loader) {
        this.job = job;
        this.mode = mode;
        this.node = node;
        settings = new JobSettings(job.settings());
        endpoint =
                new Endpoint(host, secret, mode == Mode.CLUSTER ? settings.number("althing.tasks.silence-millis") : 0);
        boolean isWorkerProcess = store == null && mode != Mode.THREADS;
        AllowList allowList = new AllowList(
                loader,
                isWorkerProcess ? ProcessLauncher.withJars(job.codePath()) : List.of(),
                settings.text("althing.tasks.allowed-classes"));
        functions = new Functions(allowList);
        values = new Marshaller(allowList);
        directory = new Directory(this, store);
        objects = new ObjectTable(this);
        data = new ObjectData(this);
        calls = new Calls(this);
        monitor = new Monitor(this);
    }

    /// Returns the core of the driver or worker that the calling thread belongs to.
    public static Core current() {
        Core core = OF_THREAD.get();
        if (core == null) {
            core = ofProcess;
        }
        if (core == null) {
            throw new IllegalStateException("The runtime does not run. Call Ray.init() first.");
        }
        return core;
    }

    /// Returns the actor that this worker runs.
    ///
    /// @throws IllegalStateException if this process does not run an actor
    public ControlView.Actor requireActor() {
        Worker current = worker;
        ControlView.Actor actor = current == null ? null : current.actor;
        if (actor == null) {
            throw new IllegalStateException("Only the code of an actor can call this method.");
        }
        return actor;
    }

    /// Returns the number of objects that this process owns.
    public int ownedObjects() {
        synchronized (endpoint) {
            return objects.owned.size();
        }
    }

    String nodeAddress() {
        return node == null ? "" : node.address();
    }

    /// Sends a request to another process and waits for the response. The caller must not hold the
    /// endpoint's lock.
    WireMessage ask(String peer, WireMessage question) {
        try {
            return endpoint.ask(peer, question).get();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    static RayException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new RayException("The thread was interrupted while it waited.", cause);
    }

    void close() {
        synchronized (endpoint) {
            endpoint.close();
            objects.close();
        }
        background.shutdownNow();
    }
}
