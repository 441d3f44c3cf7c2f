package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerLogReader;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one pod: prepares its volumes and ports, runs the init containers and then the main
/// containers, and stops them. It needs a member only to read a ConfigMap or a Secret for the first
/// time. Thread-safe.
public final class PodWorker {
    private static final Duration DRAIN_MAX = Duration.ofSeconds(3);

    private final PodSetup setup;
    private final List<ContainerWorker> inits;
    private final List<ContainerWorker> containers;
    private final long startMillis;

    /// The start on the monotonic clock, so that a jump of the wall clock does not end the pod.
    private final long startNanos;

    private final boolean wasFinished;
    private volatile long killNanos = System.nanoTime() + Wakeups.FOREVER.toNanos();
    private volatile boolean isStopping;
    private volatile boolean isSuspended;
    private volatile boolean isPrepared;
    private volatile boolean isInitialized;
    private volatile PodStatuses.@Nullable Failure failure;
    private volatile boolean hasEnded;

    /// @param directory the pod's own directory; it may contain files from an earlier run of the
    ///     agent
    public PodWorker(PodHost host, ObjectNode pod, Path directory) {
        this.setup = new PodSetup(host, pod, directory);
        this.inits = workers(pod.at("/spec/initContainers"), true);
        this.containers = workers(pod.at("/spec/containers"), false);
        long reportedMillis = Timestamps.millis(pod.at("/status/startTime"));
        this.startMillis = reportedMillis > 0 ? reportedMillis : System.currentTimeMillis();
        this.startNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - startMillis);
        this.wasFinished = isFinished(pod);
    }

    private List<ContainerWorker> workers(JsonNode list, boolean isInit) {
        return ObjectJson.stream(list)
                .map(each -> new ContainerWorker(setup, each, isInit, this::graceLeft))
                .toList();
    }

    private static boolean isFinished(JsonNode pod) {
        return List.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText());
    }

    public void start() {
        update(setup.pod());
        Thread.startVirtualThread(() -> {
            try {
                run();
            } finally {
                stopContainers();
                setup.release();
                if (!isSuspended) {
                    deleteEmptyDirs();
                }
                hasEnded = true;
                setup.changed();
            }
        });
    }

    /// Accepts a newer version of the pod, and stops the pod if it is being deleted or has
    /// finished.
    public void update(ObjectNode pod) {
        setup.update(pod);
        if (isFinished(pod)) {
            // A finished pod counts neither for its node nor for a quota, so it must not keep running.
            stop(0);
        } else if (Metadata.isDeleting(pod)) {
            stop(pod.at("/metadata/deletionGracePeriodSeconds").asLong(graceSeconds()));
        }
    }

    public ObjectNode pod() {
        return setup.pod();
    }

    private long graceSeconds() {
        return setup.pod().at("/spec/terminationGracePeriodSeconds").asLong(30);
    }

    /// Stops the pod permanently. A later call can shorten the grace period.
    public synchronized void stop(long graceSeconds) {
        long nanos = System.nanoTime()
                + Duration.ofSeconds(Math.clamp(graceSeconds, 0, Integer.MAX_VALUE))
                        .toNanos();
        killNanos = nanos - killNanos < 0 ? nanos : killNanos;
        isStopping = true;
        setup.changed();
    }

    /// Stops the processes because the agent is stopping. The pod is not reported as finished, so
    /// the next agent starts it again.
    public synchronized void suspend(long graceSecondsMax) {
        isSuspended = !isStopping && !hasEnded;
        stop(Math.min(graceSecondsMax, graceSeconds()));
    }

    private Duration graceLeft() {
        return Duration.ofNanos(killNanos - System.nanoTime());
    }

    /// Returns whether all processes of the pod have ended and none will start again.
    public boolean hasEnded() {
        return hasEnded;
    }

    /// Returns a number that grows whenever the pod or its status may have changed.
    public long changeCount() {
        return setup.changeCount();
    }

    /// Waits for a condition that is checked after each change. Returns whether it became true.
    public boolean await(BooleanSupplier condition, Duration timeout) {
        return setup.wakeups().await(condition, timeout);
    }

    private void run() {
        while (!isStopping && !(isAllowed() && prepareDirectory() && prepareVolumes() && prepareNetwork())) {
            pause(() -> false);
        }
        isPrepared = !isStopping;
        setup.changed();
        for (ContainerWorker init : inits) {
            if (!isStopping) {
                init.start();
                supervise(() -> !init.isActive() || (init.isSidecar() && init.isInitialized()));
            }
            if (isStopping || (!init.isActive() && !init.isInitialized())) {
                return;
            }
        }
        if (!isStopping) {
            isInitialized = true;
            containers.forEach(ContainerWorker::start);
            supervise(() -> containers.stream().noneMatch(ContainerWorker::isActive));
        }
    }

    /// Waits until the condition is true or the pod must stop. In the meantime, periodically
    /// refreshes the volumes, and checks the protections and the limits on storage.
    private void supervise(BooleanSupplier condition) {
        // Refresh on another thread, so that an unresponsive member cannot delay a stop.
        Thread refresh = Thread.ofVirtual().unstarted(() -> {});
        Thread measuring = refresh;
        while (!pause(condition)) {
            setup.checkProtections();
            refresh = refresh.isAlive() ? refresh : Thread.startVirtualThread(this::prepareVolumes);
            measuring = measuring.isAlive() ? measuring : Thread.startVirtualThread(this::checkStorage);
        }
        refresh.interrupt();
        measuring.interrupt();
    }

    /// A pod that has ended counts for no quota, so its files must not stay until it is deleted.
    private void deleteEmptyDirs() {
        for (JsonNode volume : pod().at("/spec/volumes")) {
            try {
                if (setup.isIsolated() && volume.has("emptyDir")) {
                    PodFiles.delete(setup.volumes().folderOf(volume));
                }
            } catch (IOException e) {
                setup.host().events().accept(NodeEvent.warning(pod(), "", "FailedToDeleteVolume", e.toString()));
            }
        }
    }

    /// Waits until containers have ended. The pod chooses its grace period, so its limits on storage
    /// still apply in the meantime.
    private void awaitEnd(BooleanSupplier condition) {
        while (!await(condition, setup.host().refreshInterval())) {
            checkStorage();
        }
    }

    private void checkStorage() {
        if (!setup.isIsolated()) {
            return;
        }
        try {
            new StorageLimits(
                            setup,
                            Stream.concat(inits.stream(), containers.stream()).toList())
                    .violation()
                    .ifPresent(why -> fail("Evicted", why, 0));
        } catch (IOException e) {
            setup.host()
                    .events()
                    .accept(NodeEvent.warning(
                            pod(), "", "FailedToMeasure", "the limits on storage are not checked: " + e.getMessage()));
        } catch (InterruptedException _) {
            // The containers have ended.
        }
    }

    private synchronized void fail(String reason, String message, long graceSeconds) {
        if (failure == null && !hasEnded) {
            failure = new PodStatuses.Failure(reason, message);
            setup.host().events().accept(NodeEvent.warning(pod(), "", reason, message));
            stop(graceSeconds);
        }
    }

    private boolean pause(BooleanSupplier condition) {
        long deadlineSeconds = setup.pod().at("/spec/activeDeadlineSeconds").asLong(Integer.MAX_VALUE);
        Duration left = Duration.ofSeconds(deadlineSeconds).minusNanos(System.nanoTime() - startNanos);
        if (!left.isPositive() && !isStopping) {
            fail("DeadlineExceeded", "Pod was active on the node longer than the specified deadline", graceSeconds());
        }
        Duration interval = setup.host().refreshInterval();
        return await(() -> isStopping || condition.getAsBoolean(), left.compareTo(interval) < 0 ? left : interval);
    }

    private boolean isAllowed() {
        if (!setup.host().runsCommands()) {
            cannotPrepare("CommandsDisabled", "this node runs no commands: start its agent with --enable-commands");
        }
        try {
            setup.admit();
            return setup.host().runsCommands();
        } catch (ContainerException e) {
            cannotPrepare("Failed", e.reason(), String.valueOf(e.getMessage()));
            return false;
        }
    }

    private boolean prepareDirectory() {
        try {
            JsonNode spec = pod().path("spec");
            if (PodAccess.prepare(setup.directory(), spec, setup.isIsolated()) instanceof Integer group) {
                setup.volumes()
                        .shareWith(group, spec.at("/securityContext/fsGroup").isNumber());
            }
            return true;
        } catch (IOException e) {
            cannotPrepare("FailedCreatePodSandBox", "cannot prepare the directory of the pod: " + e.getMessage());
            return false;
        }
    }

    private boolean prepareVolumes() {
        boolean areAllPrepared = true;
        try {
            setup.volumes().prepareAccount();
        } catch (IOException | ContainerException e) {
            areAllPrepared = false;
            cannotPrepare("FailedMount", "MountVolume.SetUp failed for the service account: " + e.getMessage());
        }
        for (JsonNode volume : pod().at("/spec/volumes")) {
            try {
                setup.volumes().prepare(volume);
            } catch (IOException | ContainerException | InvalidPathException | ApiStatusException e) {
                areAllPrepared = false;
                cannotPrepare(
                        "FailedMount",
                        "MountVolume.SetUp failed for volume " + volume.path("name") + " : "
                                + (e instanceof ContainerException || volume.has("persistentVolumeClaim")
                                        ? e.getMessage()
                                        : e));
            }
        }
        return areAllPrepared;
    }

    private boolean prepareNetwork() {
        try {
            setup.prepareNetwork();
            return true;
        } catch (IOException e) {
            cannotPrepare("FailedCreatePodSandBox", String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void cannotPrepare(String reason, String message) {
        cannotPrepare(reason, "ContainerCreating", message);
    }

    private void cannotPrepare(String reason, String waitingReason, String message) {
        if (!Thread.currentThread().isInterrupted()) {
            setup.host().events().accept(NodeEvent.warning(pod(), "", reason, message));
        }
        if (!isPrepared) {
            containers.stream()
                    .map(ContainerWorker::state)
                    .filter(state -> !state.hasRun())
                    .forEach(state -> state.waiting(waitingReason, message));
        }
    }

    /// Drains the connections and stops all containers. Sidecars stop last, in reverse order,
    /// because the other containers may need them.
    private void stopContainers() {
        if (containers.stream().anyMatch(ContainerWorker::isActive)) {
            Duration half = graceLeft().dividedBy(2);
            setup.host()
                    .draining()
                    .await(setup.address(), setup.listeningPorts(), half.compareTo(DRAIN_MAX) < 0 ? half : DRAIN_MAX);
        }
        stop(graceSeconds());
        containers.forEach(ContainerWorker::stop);
        awaitEnd(() -> containers.stream().noneMatch(ContainerWorker::isActive));
        for (ContainerWorker init : inits.reversed()) {
            init.stop();
            awaitEnd(() -> !init.isActive());
        }
    }

    /// Returns the `status` of the given pod object, updated with the current state of its
    /// containers on this node.
    public JsonNode status(ObjectNode pod) {
        if (wasFinished || isFinished(pod)) {
            return pod.path("status");
        }
        var progress = new PodStatuses.Progress(
                startMillis, isPrepared, isInitialized, isStopping, hasEnded && !isSuspended, failure);
        return new PodStatuses(pod, inits, containers, progress)
                .status(
                        setup.host().address().getHostAddress(),
                        setup.hasAddress() ? setup.address().getHostAddress() : "",
                        setup.ports());
    }

    /// Returns a reader for the log of a container.
    ///
    /// @throws IOException if there is no such log; the message is sent to the client
    public ContainerLogReader log(LogRequest request) throws IOException {
        return container(request.container()).log(request);
    }

    /// Returns the current run of a container.
    ///
    /// @throws IOException if the container is not running; the message is sent to the client
    public RunningContainer running(String name) throws IOException {
        return container(name).running();
    }

    private ContainerWorker container(String name) throws IOException {
        return Stream.concat(inits.stream(), containers.stream())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IOException("container " + name + " is not valid for pod " + Metadata.name(pod())));
    }

    /// Returns the address at which the pod listens for a `containerPort`.
    ///
    /// @throws IOException if the pod has no such port; the message is sent to the client
    public InetSocketAddress addressOf(int containerPort) throws IOException {
        if (hasEnded || !isPrepared || !(setup.isIsolated() || setup.ports().containsKey(containerPort))) {
            throw new IOException("the pod is not running, or does not declare the containerPort " + containerPort
                    + ". Only declared ports are forwarded");
        }
        return new InetSocketAddress(setup.address(), setup.actualPort(containerPort));
    }

    /// Returns an unconnected socket that can reach the result of [#addressOf].
    public Socket newSocket() throws IOException {
        return setup.sandbox().newSocket();
    }
}
