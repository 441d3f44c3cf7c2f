package io.althing.client.stack;

import io.althing.api.v1.ReportRunRequest;
import io.althing.api.v1.RunStep;
import io.althing.api.v1.StacksGrpc;
import io.althing.client.rpc.RetryMode;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Tells the cluster how far an apply has come, so that operators see its graph. Any thread.
///
/// Reports only serve people, so one that fails is dropped and does not stop the apply. What an
/// apply must not lose belongs into the journal.
public final class RunReporter {
    private static final int STEPS_MAX = 20_000;
    private static final int BATCH_STEPS_MAX = 1_000;
    private static final int BATCH_BYTES_MAX = 512 << 10;
    private static final int DEPENDENCIES_MAX = 200;
    private static final int LINE_CHARS_MAX = 500;
    private static final int DETAIL_CHARS_MAX = 2_000;

    /// A step of the graph.
    ///
    /// @param id unique in its run, of up to 500 characters
    /// @param address such as `local_file.motd`
    /// @param action such as `create`
    /// @param dependencies the ids of the steps that it waits for; the first 200 are shown
    public record Step(String id, String address, String action, List<String> dependencies) {}

    private final RemoteStack stack;
    private final String lockId;
    private final long number;
    private final Set<String> shown = new HashSet<>();

    /// Guarded by this object, as is `sending`.
    private final Queue<RunStep> unsent = new ArrayDeque<>();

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
        send();
    }

    /// Returns the number of the run.
    public long number() {
        return number;
    }

    /// Reports the status of a step. Does not block.
    ///
    /// @param detail without sensitive values: the error, or for `SKIPPED` the address of the step
    ///     that has failed; else empty
    public synchronized void update(String id, StackRun.StepStatus status, String detail) {
        if (shown.contains(id)) {
            unsent.add(RunStep.newBuilder()
                    .setId(id)
                    .setStatus(RunStep.Status.valueOf(status.name()))
                    .setDetail(StackFields.cut(detail, DETAIL_CHARS_MAX))
                    .build());
            send();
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
                .ask(StacksGrpc.getReportRunMethod(), batch.build(), RetryMode.DEDUPLICATED, Function.identity())
                .directly((response, failure) -> sendNext());
    }

    private ReportRunRequest.Builder request() {
        return ReportRunRequest.newBuilder().setName(stack.name()).setLockId(lockId);
    }

    /// Ends the run after all reports. Blocks. Call it before the lock is released, or the run
    /// counts as interrupted.
    ///
    /// @param summary one line without sensitive values
    /// @throws io.althing.client.error.AlthingException if the cluster has not confirmed it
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
