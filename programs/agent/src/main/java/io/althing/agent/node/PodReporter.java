package io.althing.agent.node;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.api.RepeatedFailure;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.pod.PodWorker;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Writes the status of one pod to the API, and deletes a terminating pod once its processes have
/// ended. The reporter has its own thread, so a slow member never blocks the pod.
final class PodReporter {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /// How long the reporter waits for further changes before it writes. So a start and the
    /// readiness that follows it cause only one write.
    private static final Duration DEBOUNCE_TIME = Duration.ofMillis(20);

    private final NodeApi api;
    private final PodWorker worker;
    private final Wakeups progress = new Wakeups();
    private volatile boolean isGone;
    private volatile boolean isClosed;
    private volatile long reportedCount = -1;

    /// The newest known version of the pod. It is the response to the last write while the watch
    /// lags behind.
    private ObjectNode written;

    /// The status that was last sent. The server may normalize a status, so comparing only with the
    /// stored status could cause endless writes.
    private @Nullable JsonNode sent;

    PodReporter(NodeApi api, PodWorker worker) {
        this.api = api;
        this.worker = worker;
        this.written = worker.pod();
    }

    PodWorker worker() {
        return worker;
    }

    /// Stops the pod because its object no longer exists.
    void gone(long graceSeconds) {
        if (!isGone) {
            isGone = true;
            worker.stop(graceSeconds);
        }
    }

    /// Writes the status after each change. Returns when the pod's object no longer exists.
    void run() {
        var failure =
                new RepeatedFailure("report the pod " + Metadata.namespace(written) + "/" + Metadata.name(written));
        while (worker.await(() -> isGone || (!isClosed && worker.changeCount() != reportedCount), Wakeups.FOREVER)
                && !worker.await(() -> isGone, DEBOUNCE_TIME)) {
            long count = worker.changeCount();
            try {
                report();
                failure.succeeded();
                reportedCount = count;
                progress.signal();
            } catch (IOException | ApiStatusException e) {
                // A conflict or a deleted pod is not a failure: the watch will deliver the change.
                if (!(e instanceof ApiStatusException refusal && (refusal.code() == 409 || refusal.code() == 404))) {
                    failure.failed(e);
                }
                worker.await(() -> worker.changeCount() != count, RETRY_PAUSE);
            }
        }
    }

    private void report() throws IOException {
        boolean hasEnded = worker.hasEnded();
        ObjectNode watched = worker.pod();
        if (Metadata.revision(watched) > Metadata.revision(written)) {
            written = watched;
            sent = null;
        }
        JsonNode status = worker.status(written);
        if (!status.equals(written.path("status")) && !status.equals(sent)) {
            written = api.updateStatus(PODS, written.deepCopy().set("status", status));
            sent = status;
        }
        if (hasEnded && written.at("/metadata/deletionGracePeriodSeconds").asLong() > 0) {
            api.deleteNow(PODS, written);
        }
    }

    /// Waits up to the timeout until the current status is written, and then stops reporting.
    void finish(Duration timeout) {
        long count = worker.changeCount();
        progress.await(() -> reportedCount >= count || isGone, timeout);
        isClosed = true;
    }
}
