package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Holds the `ContainerStatus` of one container. The status is also saved in a file, so that a
/// restarted agent does not rerun a container that finished while the cluster was unreachable.
/// Thread-safe.
final class ContainerState {
    private static final System.Logger LOG = System.getLogger(ContainerState.class.getName());
    private static final int KILLED = 137;

    private final Path file;
    private final Runnable onChange;

    /// The current status. It is never modified: each change replaces it with a copy, under the
    /// lock of this object.
    private volatile ObjectNode status;

    /// Restores the status from the file, or else from the API.
    ///
    /// @param reported the container's status in the API, or a missing node
    /// @param firstReason the `waiting` reason of a container that has not started yet
    ContainerState(JsonNode container, JsonNode reported, String firstReason, Path file, Runnable onChange) {
        this.file = file;
        this.onChange = onChange;
        ObjectNode first = earlier(file, reported);
        first.put("name", container.path("name").asText())
                .put("image", container.path("image").asText());
        first.put("imageID", first.path("imageID").asText())
                .put("restartCount", first.path("restartCount").asInt());
        first.withObjectProperty("lastState");
        if (first.at("/state/running").isObject()) {
            terminate(
                    first,
                    KILLED,
                    "ContainerStatusUnknown",
                    "the agent of the node was killed, and has stopped the container at its next start");
        } else if (!first.at("/state/terminated").isObject()) {
            first.put("ready", false)
                    .put("started", false)
                    .putObject("state")
                    .putObject("waiting")
                    .put("reason", firstReason);
        }
        this.status = first;
    }

    private static ObjectNode earlier(Path file, JsonNode reported) {
        try {
            return ObjectJson.parseObject(Files.readAllBytes(file));
        } catch (IOException | ApiStatusException _) {
            return reported instanceof ObjectNode object ? object.deepCopy() : ObjectJson.object();
        }
    }

    ObjectNode status() {
        return status;
    }

    boolean isTerminated() {
        return status.at("/state/terminated").isObject();
    }

    boolean hasSucceeded() {
        return status.at("/state/terminated/exitCode").asInt(-1) == 0;
    }

    boolean is(String flag) {
        return status.path(flag).asBoolean();
    }

    /// Returns whether the container is running or has run before.
    boolean hasRun() {
        return !status.at("/state/waiting").isObject() || hasEarlierRun();
    }

    private boolean hasEarlierRun() {
        return status.at("/lastState/terminated").isObject();
    }

    /// Returns the number of the next run, which becomes the `restartCount`.
    int nextRun() {
        return status.path("restartCount").asInt() + (hasRun() ? 1 : 0);
    }

    void set(String flag, boolean value) {
        change(next -> {
            if (next.at("/state/running").isObject()) {
                next.put(flag, value);
            }
        });
    }

    void waiting(String reason, String message) {
        change(next -> {
            leaveRun(next);
            next.putObject("state").putObject("waiting").put("reason", reason).put("message", message);
        });
    }

    void running(int run, String id, String image, String imageId) {
        change(next -> {
            leaveRun(next);
            next.put("restartCount", run)
                    .put("containerID", id)
                    .put("image", image)
                    .put("imageID", imageId);
            next.putObject("state").putObject("running").put("startedAt", now());
        });
    }

    /// Records that a run has ended.
    ///
    /// @param isReady true for an init container that has succeeded
    void terminated(int run, int exitCode, String reason, String message, boolean isReady) {
        change(next -> {
            leaveRun(next);
            terminate(next, exitCode, reason, message);
            next.put("restartCount", run).put("ready", isReady);
        });
    }

    /// Cancels a pending restart: the status changes from `waiting` back to the result of the last
    /// run.
    void cancelRestart() {
        change(next -> {
            if (next.at("/state/waiting").isObject() && hasEarlierRun()) {
                next.set("state", next.replace("lastState", ObjectJson.object()));
            }
        });
    }

    private static void leaveRun(ObjectNode status) {
        if (status.at("/state/terminated").isObject()) {
            status.set("lastState", status.path("state"));
        }
    }

    private static void terminate(ObjectNode status, int exitCode, String reason, String message) {
        String startedAt = status.at("/state/running/startedAt").asText(now());
        ObjectNode state = status.put("ready", false)
                .put("started", false)
                .putObject("state")
                .putObject("terminated");
        state.put("exitCode", exitCode)
                .put("reason", reason)
                .put("message", message)
                .put("startedAt", startedAt);
        state.put("finishedAt", now())
                .put("containerID", status.path("containerID").asText(""));
        ObjectJson.withoutEmptyTexts(state);
    }

    private static String now() {
        return Timestamps.seconds(System.currentTimeMillis());
    }

    private synchronized void change(Consumer<ObjectNode> change) {
        ObjectNode next = status.deepCopy();
        change.accept(next);
        if (!next.equals(status)) {
            try {
                Files.createDirectories(file.getParent());
                PodFiles.replace(file, ObjectJson.bytes(next));
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=container_state_not_saved reason=\"{0}\"", e.toString());
            }
            status = next;
            onChange.run();
        }
    }
}
