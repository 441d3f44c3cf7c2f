package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.agent.node.runtime.ContainerLog;
import io.althing.agent.node.runtime.ContainerLogReader;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.agent.node.runtime.ImageRequest;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.PodResources;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one container of a pod, and restarts it according to the restart policy, with exponential
/// back-off.
final class ContainerWorker {
    private static final Duration BACK_OFF_MAX = Duration.ofMinutes(5);

    /// A run that lasts longer than this resets the back-off, so the next restart is immediate.
    private static final Duration STABLE_RUN = Duration.ofMinutes(10);

    private static final int START_ERROR_CODE = 128;
    private static final int MESSAGE_LINES = 20;
    private static final int MESSAGE_BYTES_MAX = 2048;

    /// As in Kubernetes, the containers of a pod share this length for their termination messages.
    private static final int POD_MESSAGES_LENGTH_MAX = 12 << 10;

    private final PodSetup setup;
    private volatile JsonNode container;
    private final boolean isInit;
    private final ContainerState state;
    private final ContainerLog log;
    private final Supplier<Duration> graceLeft;
    private volatile boolean isStopping;
    private volatile boolean isActive;
    private volatile @Nullable RunningContainer current;
    private Duration backOff = Duration.ZERO;
    private Duration pullBackOff = Duration.ZERO;
    private boolean wasUnhealthy;

    /// @param graceLeft returns the time until the processes of the pod are killed
    ContainerWorker(PodSetup setup, JsonNode container, boolean isInit, Supplier<Duration> graceLeft) {
        this.setup = setup;
        this.container = container;
        this.isInit = isInit;
        this.graceLeft = graceLeft;
        String name = container.path("name").asText();
        JsonNode reported = ObjectJson.stream(
                        setup.pod().path("status").path(isInit ? "initContainerStatuses" : "containerStatuses"))
                .filter(each -> each.path("name").asText().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
        this.state = new ContainerState(
                container,
                reported,
                setup.pod().at("/spec/initContainers").isEmpty() ? "ContainerCreating" : "PodInitializing",
                setup.directory().resolve("states").resolve(name),
                setup::changed);
        this.log = new ContainerLog(setup.directory().resolve("logs").resolve(name), ContainerLog.BYTES_MAX);
    }

    String name() {
        return container.path("name").asText();
    }

    /// Returns the container as the pod declared it at the last start.
    JsonNode container() {
        return container;
    }

    private JsonNode declared() {
        return PodResources.containers(setup.pod().path("spec"))
                .filter(each -> each.path("name").asText().equals(name()))
                .findFirst()
                .orElse(container);
    }

    /// Returns whether the image has changed since the last start. No other field of a container
    /// can change.
    boolean hasNewImage() {
        return !declared().path("image").equals(container.path("image"));
    }

    Optional<Path> changedFiles() {
        return Optional.ofNullable(current).flatMap(RunningContainer::changedFiles);
    }

    /// Waits before the next attempt. A new image is tried at once.
    private void pause(Duration time) {
        setup.wakeups().await(() -> isStopping || hasNewImage(), time);
    }

    ContainerState state() {
        return state;
    }

    /// Returns whether this is a sidecar, which is an init container that keeps running beside the
    /// main containers.
    boolean isSidecar() {
        return isInit && container.path("restartPolicy").asText().equals("Always");
    }

    /// Returns whether this is a main container or a sidecar, and not an init container that runs
    /// to completion.
    boolean isLongRunning() {
        return !isInit || isSidecar();
    }

    /// Returns whether the containers after this init container may start.
    boolean isInitialized() {
        return isSidecar() ? state.is("started") : state.hasSucceeded();
    }

    RunningContainer running() throws IOException {
        if (current instanceof RunningContainer running && !running.exit().isDone()) {
            return running;
        }
        throw new IOException("container " + name() + " is not running; `kubectl describe pod` shows why");
    }

    boolean isActive() {
        return isActive;
    }

    boolean isStopping() {
        return isStopping;
    }

    Duration graceLeft() {
        return graceLeft.get();
    }

    void start() {
        isActive = true;
        // Use a platform thread. Starting and finding processes would block carrier threads, which the proxy's
        // virtual threads need.
        Thread.ofPlatform().name("container").daemon().start(() -> {
            try {
                run();
            } finally {
                isActive = false;
                setup.changed();
            }
        });
    }

    void stop() {
        isStopping = true;
        setup.changed();
    }

    private void run() {
        while (!isStopping && (!state.isTerminated() || isRestarted())) {
            if (state.isTerminated() && backOff.isPositive() && !hasNewImage()) {
                String where = Metadata.name(setup.pod()) + "_" + Metadata.namespace(setup.pod()) + "("
                        + Metadata.uid(setup.pod()) + ")";
                long seconds = backOff.toSeconds();
                state.waiting(
                        "CrashLoopBackOff",
                        "back-off " + (seconds < 60 ? "" : seconds / 60 + "m") + seconds % 60
                                + "s restarting failed container=" + name() + " pod=" + where);
                warning("BackOff", "Back-off restarting failed container " + name() + " in pod " + where);
                pause(backOff);
            }
            if (state.hasRun()) {
                backOff = doubled(backOff);
            }
            boolean hasRun = false;
            while (!isStopping && !hasRun) {
                hasRun = runOnce();
            }
        }
        state.cancelRestart();
    }

    private Duration doubled(Duration delay) {
        Duration doubled = delay.isZero() ? setup.host().backOff() : delay.multipliedBy(2);
        return doubled.compareTo(BACK_OFF_MAX) < 0 ? doubled : BACK_OFF_MAX;
    }

    private String pullImage() throws ContainerException {
        return setup.sandbox()
                .pull(new ImageRequest(
                        container,
                        setup.isIsolated()
                                ? setup.references()
                                        .registryLogins(why -> warning("FailedToRetrieveImagePullSecret", why))
                                : List.of(),
                        () -> normal("Pulling", "Pulling image " + container.path("image")),
                        this::isStopping));
    }

    private boolean isRestarted() {
        String policy =
                isSidecar() ? "Always" : setup.pod().at("/spec/restartPolicy").asText("Always");
        return (wasUnhealthy && hasNewImage())
                || !policy.equals("Never")
                        && (!state.hasSucceeded() || wasUnhealthy || (policy.equals("Always") && isLongRunning()));
    }

    /// Runs the container once, and blocks until it ends. Returns false, after a pause, if the
    /// container could not be created and the attempt does not count as a run.
    private boolean runOnce() {
        if (hasNewImage()) {
            container = declared();
            backOff = Duration.ZERO;
            pullBackOff = Duration.ZERO;
        }
        int number = state.nextRun();
        log.begin(number);
        try {
            ContainerSpec spec = setup.resolve(container);
            String imageId = pullImage();
            pullBackOff = Duration.ZERO;
            RunningContainer running = setup.sandbox().start(spec, output -> log.write(number, output));
            long startNanos = System.nanoTime();
            current = running;
            state.running(number, running.id(), container.path("image").asText(), imageId);
            normal("Started", "Started container " + name());
            var run = new ContainerRun(setup, this, container, running);
            int code = run.supervise();
            wasUnhealthy = run.hasFailed();
            state.terminated(
                    number,
                    code,
                    code == 0 ? "Completed" : running.wasOutOfMemory() ? "OOMKilled" : "Error",
                    code == 0 || !running.terminationMessage().isEmpty()
                            ? shortened(running.terminationMessage())
                            : lastLines(number),
                    code == 0 && !isLongRunning());
            backOff = System.nanoTime() - startNanos > STABLE_RUN.toNanos() ? Duration.ZERO : backOff;
            return true;
        } catch (ContainerException e) {
            String message = String.valueOf(e.getMessage());
            warning("Failed", "Error: " + message);
            if (e.reason().equals(ContainerException.START_ERROR)) {
                // The log is the first place where users look for the cause of a CrashLoopBackOff.
                byte[] line = ("the node cannot start the program: " + message + "\n").getBytes(StandardCharsets.UTF_8);
                log.write(number, new ByteArrayInputStream(line));
                state.terminated(number, START_ERROR_CODE, e.reason(), message, false);
                return true;
            }
            state.waiting(e.reason(), message);
            pause(setup.host().refreshInterval());
            if (e.reason().equals(ContainerException.PULL_ERROR)) {
                state.waiting("ImagePullBackOff", "Back-off pulling image: " + message);
                pullBackOff = doubled(pullBackOff);
                pause(pullBackOff);
            }
            return false;
        } finally {
            log.end();
        }
    }

    private String shortened(String message) {
        long lengthMax = POD_MESSAGES_LENGTH_MAX
                / PodResources.containers(setup.pod().path("spec")).count();
        return message.substring(0, (int) Math.min(message.length(), lengthMax));
    }

    private String lastLines(int run) {
        var out = new ByteArrayOutputStream();
        if (container.path("terminationMessagePolicy").asText().equals("FallbackToLogsOnError")) {
            try {
                new ContainerLogReader(
                                log,
                                run,
                                new LogRequest("", "", false, false, false, 0, MESSAGE_LINES, MESSAGE_BYTES_MAX))
                        .sendTo(out);
            } catch (IOException | InterruptedException e) {
                return "the log cannot be read: " + e;
            }
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /// Returns a reader for the log of the current or the previous run.
    ///
    /// @throws IOException if there is no such run; the message is sent to the client
    ContainerLogReader log(LogRequest request) throws IOException {
        JsonNode status = state.status();
        JsonNode waiting = status.at("/state/waiting");
        String subject = "container \"" + name() + "\" in pod \"" + Metadata.name(setup.pod()) + "\"";
        int run = status.path("restartCount").asInt() - (request.isPrevious() && waiting.isMissingNode() ? 1 : 0);
        if (request.isPrevious() && !status.at("/lastState/terminated").isObject()) {
            throw new IOException("previous terminated " + subject + " not found");
        }
        if (!state.hasRun()) {
            String why = waiting.path("message").asText("");
            throw new IOException(subject + " is waiting to start: "
                    + waiting.path("reason").asText() + (why.isEmpty() ? "" : ": " + why));
        }
        return new ContainerLogReader(log, run, request);
    }

    void normal(String reason, String message) {
        setup.host().events().accept(NodeEvent.normal(setup.pod(), fieldPath(), reason, message));
    }

    void warning(String reason, String message) {
        setup.host().events().accept(NodeEvent.warning(setup.pod(), fieldPath(), reason, message));
    }

    private String fieldPath() {
        return (isInit ? "spec.initContainers{" : "spec.containers{") + name() + "}";
    }
}
