package io.althing.tasks.runtime;

import static java.util.Objects.requireNonNull;

import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ProcessReport;
import io.althing.tasks.wire.Log;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Logs warnings about calls that take too long, and reports this process's calls and objects to
/// the cluster. The endpoint's lock guards this class.
final class Monitor {
    private static final int ITEMS_MAX = 100;
    private static final int SCANNED_MAX = 10_000;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Core core;
    private final Deque<ProcessReport.TaskEvent> events = new ArrayDeque<>();
    private final Map<String, Long> warnedMillis = new HashMap<>();
    private long finished;
    private long failed;
    private long checkedNanos = System.nanoTime();
    private boolean hadContent;

    Monitor(Core core) {
        this.core = core;
        core.endpoint.onTick(() -> {
            if (System.nanoTime() - checkedNanos > PERIOD_NANOS) {
                checkedNanos = System.nanoTime();
                check();
                report().ifPresent(core.directory::requestLater);
            }
        });
    }

    /// Returns the part of a warning sentence that explains why the requested resources are not
    /// available.
    static String lack(ControlView view, ControlView.Demand demand) {
        if (!demand.group().isEmpty()) {
            return "needs " + demand.resources() + " in the placement group " + demand.group()
                    + ", which is not placed or has less free";
        } else if (view.nodes().isEmpty()) {
            return "needs a node, but no agent offers workers";
        }
        return "needs " + demand.resources()
                + ", which no node has free beside its actors and placement groups. Ask for less, or "
                + "add a node; the first ones have "
                + view.nodes().stream()
                        .limit(5)
                        .map(ControlView.Node::resources)
                        .toList();
    }

    void ended(PendingCall call, Packed value, long startMicros, long durationMicros) {
        String error = "";
        if (value.isFailure()) {
            failed++;
            Failure failure = Failure.from(value);
            error = failure.firstLine();
            if (call.isVoid && failure.kind() != Failure.Kind.ACTOR) {
                // Log the error, because a void call has no result through which the caller could see it.
                warn(call, failure.text());
            }
        } else {
            finished++;
        }
        if (core.mode == Core.Mode.CLUSTER && (events.size() < ITEMS_MAX || value.isFailure())) {
            if (events.size() == ITEMS_MAX) {
                events.remove();
            }
            events.add(event(call, value.isFailure() ? "FAILED" : "FINISHED", startMicros, durationMicros, error));
        }
    }

    /// Returns a sentence that explains why an object has no value yet. This method acquires the
    /// lock itself.
    String describe(Slot slot) {
        synchronized (core.endpoint) {
            return slot.call == null
                    ? "the owner " + slot.key.owner() + " does not have the object yet."
                    : describe(slot.call);
        }
    }

    /// Builds the next report for the cluster. The result is empty if there is nothing to report or
    /// no cluster.
    Optional<WireMessage> report() {
        boolean hasContent = !events.isEmpty() || !core.calls.pending.isEmpty() || !core.objects.owned.isEmpty();
        if (core.mode != Core.Mode.CLUSTER || !(hasContent || hadContent)) {
            return Optional.empty();
        }
        hadContent = hasContent;
        List<ProcessReport.TaskEvent> tasks = new ArrayList<>(events);
        events.clear();
        core.calls.pending.values().stream()
                .limit(ITEMS_MAX)
                .forEach(call -> tasks.add(
                        call.worker.isEmpty()
                                ? event(call, "PENDING", call.calledMillis * 1000, 0, "")
                                : event(call, "RUNNING", call.sentMillis * 1000, 0, "")));
        List<ProcessReport.OwnedObject> objects = new ArrayList<>();
        core.objects.owned.values().stream()
                .limit(SCANNED_MAX)
                .filter(slot -> slot.value != null)
                .sorted(Comparator.comparingLong(
                        slot -> -requireNonNull(slot.value).sizeBytes()))
                .limit(ITEMS_MAX)
                .forEach(slot -> {
                    Packed value = requireNonNull(slot.value);
                    objects.add(new ProcessReport.OwnedObject(
                            slot.key.toString(),
                            value.sizeBytes(),
                            value.node(),
                            slot.callSite,
                            core.objects.counter.holders(slot.key)));
                });
        return Optional.of(new WireMessage.Report(new ProcessReport(
                core.job.id(),
                core.endpoint.address(),
                finished,
                failed,
                core.calls.pending.size(),
                core.objects.owned.size(),
                core.objects.ownedBytes,
                tasks,
                objects)));
    }

    private static ProcessReport.TaskEvent event(
            PendingCall call, String state, long startMicros, long durationMicros, String error) {
        return new ProcessReport.TaskEvent(
                call.result.key.toString(),
                call.name,
                call.actor,
                state,
                call.worker,
                startMicros,
                durationMicros,
                call.attempt,
                call.function.callSite(),
                error.substring(0, Math.min(error.length(), 500)));
    }

    private void check() {
        if (core.directory.isExpelled()) {
            Failure failure = new Failure(Failure.Kind.RUNTIME, Directory.EXPELLED, "", new byte[0]);
            List.copyOf(core.calls.pending.values()).forEach(call -> core.calls.fail(call, failure));
        }
        long now = System.currentTimeMillis();
        long afterMillis = core.settings.number("althing.tasks.warn-after-millis");
        for (PendingCall call :
                core.calls.pending.values().stream().limit(SCANNED_MAX).toList()) {
            boolean sent = !call.worker.isEmpty();
            boolean infeasible = !sent && call.route != null && call.route.isInfeasible();
            if (!call.warned
                    && now - (sent ? call.sentMillis : call.calledMillis) > (infeasible ? 1000 : afterMillis)) {
                call.warned = true;
                warn(call, describe(call));
            }
        }
    }

    private static String describe(PendingCall call) {
        String state;
        if (!call.worker.isEmpty()) {
            state = "has been in the worker " + call.worker + " for "
                    + (System.currentTimeMillis() - call.sentMillis) / 1000
                    + " s without a result. If it never ends, a thread dump of that worker shows why";
        } else if (call.route == null || call.missingArgument() != null) {
            state = "waits for an argument";
        } else {
            state = call.route.obstacle();
        }
        return call.describe() + " " + state + ".";
    }

    /// Logs a warning, at most once a minute for each call site.
    private void warn(PendingCall call, String text) {
        long now = System.currentTimeMillis();
        if (now - warnedMillis.getOrDefault(call.function.callSite(), 0L) > 60_000) {
            warnedMillis.put(call.function.callSite(), now);
            Threads.daemon("warning", () -> Log.warn(text)).start();
        }
    }
}
