package io.althing.feature.tasks.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ListTaskReportsResponse;
import io.althing.api.v1.TaskCall;
import io.althing.api.v1.TaskReport;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// Collects the reports that drivers and workers send to this member, so that operators can list
/// recent calls and objects. The reports are only a sample, and are kept only in memory.
/// Thread-safe: this object's lock guards all fields.
public final class ProcessReports {
    @Limit(
            of = "calls of tasks and actors that a member lists",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the oldest is forgotten",
            harmless = "the list is only for display")
    private static final int CALLS_MAX = 1_000;

    @Limit(
            of = "drivers and workers whose objects a member lists",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the longest silent one is forgotten",
            harmless = "the list is only for display")
    private static final int PROCESSES_MAX = 500;

    private static final int CALL_BYTES_MAX = 4 << 10;
    private static final int REPORT_CALLS_MAX = 200;

    /// The maximum size of the objects that are kept from one report. Further objects are dropped.
    private static final int REPORT_BYTES_MAX = 16 << 10;

    private static final int ADDRESS_CHARS_MAX = 256;
    private static final Duration SILENCE = Duration.ofSeconds(15);

    private record Received(String pool, TaskReport report, long atNanos) {}

    private record Reporter(String pool, String address) {}

    private record Call(Reporter caller, String id) {}

    private final LongSupplier clockNanos;
    private final UnaryOperator<String> ownerOfPool;

    @GuardedBy("this")
    private final SequencedMap<Reporter, Received> processes = new LinkedHashMap<>();

    @GuardedBy("this")
    private final SequencedMap<Call, TaskCall> calls = new LinkedHashMap<>();

    @GuardedBy("this")
    private long finished;

    @GuardedBy("this")
    private long failed;

    public ProcessReports(LongSupplier clockNanos, UnaryOperator<String> ownerOfPool) {
        this.ownerOfPool = ownerOfPool;
        this.clockNanos = clockNanos;
    }

    synchronized void add(String pool, TaskReport report) {
        if (report.getProcess().length() > ADDRESS_CHARS_MAX
                || report.getCallsCount() > REPORT_CALLS_MAX
                || report.getCallsList().stream().anyMatch(call -> call.getSerializedSize() > CALL_BYTES_MAX)) {
            throw new IllegalArgumentException("a report has an address of at most 256 characters, and at most "
                    + REPORT_CALLS_MAX + " calls of 4 KiB each");
        }
        var process = new Reporter(pool, report.getProcess());
        Received earlier = processes.remove(process);
        TaskReport before = earlier == null ? TaskReport.getDefaultInstance() : earlier.report;
        finished += Math.max(0, report.getFinished() - before.getFinished());
        failed += Math.max(0, report.getFailed() - before.getFailed());
        processes.put(process, new Received(pool, withObjects(report, Integer.MAX_VALUE), clockNanos.getAsLong()));
        for (TaskCall call : report.getCallsList()) {
            calls.putLast(
                    new Call(process, call.getId()),
                    call.toBuilder()
                            .setJob(report.getJob())
                            .setCaller(report.getProcess())
                            .build());
        }
        FairShares.surplus(calls.keySet(), calls.size() - CALLS_MAX, call -> ownerOfPool.apply(call.caller.pool))
                .forEach(calls::remove);
        FairShares.surplus(processes.keySet(), processes.size() - PROCESSES_MAX, each -> ownerOfPool.apply(each.pool))
                .forEach(processes::remove);
    }

    /// Returns a copy of the report with at most `objectsMax` objects. The copy has no calls, and
    /// no fields that this version does not know.
    private static TaskReport withObjects(TaskReport report, int objectsMax) {
        var copy = TaskReport.newBuilder()
                .setJob(report.getJob())
                .setProcess(report.getProcess())
                .setFinished(report.getFinished())
                .setFailed(report.getFailed())
                .setPending(report.getPending())
                .setObjectCount(report.getObjectCount())
                .setObjectBytes(report.getObjectBytes());
        long bytes = 0;
        for (var object : report.getObjectsList()) {
            // Count at least 64 bytes, because an empty object takes memory too.
            bytes += Math.max(64, object.getSerializedSize());
            if (bytes > REPORT_BYTES_MAX || copy.getObjectsCount() == objectsMax) {
                break;
            }
            copy.addObjects(object);
        }
        return copy.build();
    }

    /// Returns the current reports and the most recent calls of a pool.
    ///
    /// @param job the job to list; 0 for all jobs
    @SuppressWarnings("GuardedBy") // The lambda runs at once, while the lock is held.
    synchronized ListTaskReportsResponse list(String pool, int job, int limit) {
        var response = ListTaskReportsResponse.newBuilder();
        int objectsLeft = limit;
        for (Received received : current()) {
            TaskReport report = received.report;
            if (received.pool.equals(pool) && (job == 0 || report.getJob() == job)) {
                TaskReport listed = withObjects(report, objectsLeft);
                objectsLeft -= listed.getObjectsCount();
                response.addProcesses(listed);
            }
        }
        calls.reversed().entrySet().stream()
                .filter(entry -> entry.getKey().caller.pool.equals(pool))
                .map(Map.Entry::getValue)
                .filter(call -> job == 0 || call.getJob() == job)
                .limit(limit)
                .forEach(call -> response.addCalls(
                        isLost(pool, call) ? call.toBuilder().setState("LOST").build() : call));
        return response.build();
    }

    @GuardedBy("this")
    private boolean isLost(String pool, TaskCall call) {
        return (call.getState().equals("PENDING") || call.getState().equals("RUNNING"))
                && !(processes.get(new Reporter(pool, call.getCaller())) instanceof Received last && isCurrent(last));
    }

    private boolean isCurrent(Received received) {
        return clockNanos.getAsLong() - received.atNanos < SILENCE.toNanos();
    }

    @GuardedBy("this")
    private List<Received> current() {
        return processes.values().stream().filter(this::isCurrent).toList();
    }

    @GuardedBy("this")
    private long sum(ToLongFunction<TaskReport> figure) {
        return current().stream().map(Received::report).mapToLong(figure).sum();
    }

    public synchronized void writeMetrics(PrometheusText out) {
        out.counter("althing_tasks_calls_total", "Calls of tasks and actors that have ended, as callers report them.");
        out.sample(finished, "outcome", "finished");
        out.sample(failed, "outcome", "failed");
        out.gauge("althing_tasks_pending_calls", "Calls of tasks and actors that have not ended.")
                .sample(sum(TaskReport::getPending));
        out.gauge("althing_tasks_object_bytes", "Size of the objects that drivers and workers own.")
                .sample(sum(TaskReport::getObjectBytes));
    }
}
