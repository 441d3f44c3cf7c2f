package io.althing.client.stack;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.ReportRunRequest;
import io.althing.api.v1.RunStep;
import io.althing.api.v1.StacksGrpc;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Reports the progress of an apply to the cluster, so that operators can follow its steps.
/// Thread-safe.
///
/// Reports are only for display, so a report that fails is dropped and does not stop the apply.
/// Write anything that must not be lost to the journal.
public final class RunReporter {
    private static final int STEPS_MAX = 20_000;
    private static final int BATCH_STEPS_MAX = 1_000;
    private static final int BATCH_BYTES_MAX = 512 << 10;
    private static final int DEPENDENCIES_MAX = 200;
    private static final int LINE_CHARS_MAX = 500;
    private static final int DETAIL_CHARS_MAX = 2_000;

    /// A step in the dependency graph of an apply.
    ///
    /// @param id an id that is unique within the run, of up to 500 characters
    /// @param address the resource's address, such as `local_file.motd`
    /// @param action what the step does, such as `create`
    /// @param dependencies the ids of the steps that this step waits for; the first 200 are shown
    public record Step(String id, String address, String action, List<String> dependencies) {}

    private final RemoteStack stack;
    private final String lockId;
    private final long number;
    private final Set<String> shown = new HashSet<>();

    /// The updates that wait to be sent. This object's monitor guards them and `sending`.
    @GuardedBy("this")
    private final Queue<RunStep> unsent = new ArrayDeque<>();

    @GuardedBy("this")
    private CompletableFuture<Boolean> sending = CompletableFuture.completedFuture(true);

    RunReporter(RemoteStack stack, String lockId, long number, List<Step> steps) {
        this.stack = stack;
        this.lockId = lockId;
        this.number = number;
        for (Step step : steps.subList(0, Math.min(steps.size(), STEPS_MAX))) {
            shown.add(step.id());
            List<String> dependencies = step.dependencies();
            unsent.add(RunStep.newBuilder()
                    .setId(step.id())
                    .setAddress(StackFields.cut(step.address(), LINE_CHARS_MAX))
                    .setAction(step.action())
                    .addAllDependencies(dependencies.subList(0, Math.min(dependencies.size(), DEPENDENCIES_MAX)))
                    .build());
        }
        StageFailures.logFailure(send());
    }

    /// Returns the number of the run.
    public long number() {
        return number;
    }

    /// Reports the status of a step without blocking.
    ///
    /// @param detail for a failed step, the error; for `SKIPPED`, the address of the failed step;
    ///     otherwise empty. It must not contain sensitive values.
    public synchronized void update(String id, StackRun.StepStatus status, String detail) {
        if (shown.contains(id)) {
            unsent.add(RunStep.newBuilder()
                    .setId(id)
                    .setStatus(RunStep.Status.valueOf(status.name()))
                    .setDetail(StackFields.cut(detail, DETAIL_CHARS_MAX))
                    .build());
            StageFailures.logFailure(send());
        }
    }

    private synchronized CompletableFuture<Boolean> send() {
        if (sending.isDone() && !unsent.isEmpty()) {
            sending = new CompletableFuture<>();
            sendNext();
        }
        return sending;
    }

    private synchronized void sendNext() {
        if (unsent.isEmpty()) {
            sending.complete(true);
            return;
        }
        var batch = request();
        for (int bytes = 0; !unsent.isEmpty() && bytes < BATCH_BYTES_MAX && batch.getStepsCount() < BATCH_STEPS_MAX; ) {
            bytes += unsent.element().getSerializedSize();
            batch.addSteps(unsent.remove());
        }
        stack.rpc()
                .idempotent(StacksGrpc.getReportRunMethod(), batch.build(), Function.identity())
                .directly((response, failure) -> sendNext());
    }

    private ReportRunRequest.Builder request() {
        return ReportRunRequest.newBuilder().setName(stack.name()).setLockId(lockId);
    }

    /// Sends the remaining reports, marks the run as finished, and waits for the response. Call
    /// this before releasing the lock, or the run counts as interrupted.
    ///
    /// @param summary a one-line summary without sensitive values
    /// @throws io.althing.client.error.AlthingException if the cluster does not confirm the end of
    ///     the run
    public void finish(boolean succeeded, String summary) {
        send().join();
        var status = succeeded ? io.althing.api.v1.StackRun.Status.SUCCEEDED : io.althing.api.v1.StackRun.Status.FAILED;
        stack.change(
                StacksGrpc.getReportRunMethod(),
                request()
                        .setStatus(status)
                        .setSummary(StackFields.cut(summary, LINE_CHARS_MAX))
                        .build());
    }
}
