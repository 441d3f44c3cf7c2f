package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation.ReportCall;
import io.althing.node.environment.Cancellable;
import io.althing.platform.controller.ControllerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Briefly holds back the outcomes for which no client is waiting, so that they share a log entry
/// with later outcomes. If the leader changes meanwhile, the new leader repeats their calls, as it
/// repeats any call without a reported outcome. Use it only on the coordinator's scheduler.
final class HeldOutcomes {
    private static final long HOLD_MILLIS = 50;

    /// A call counts as under way until its outcome is written, so held outcomes must not use up
    /// the calls that a participant may have.
    private static final int HELD_MAX = CallsUnderWay.OF_PARTICIPANT_MAX / 2;

    private final ControllerContext context;
    private final Consumer<List<ReportCall>> writer;
    private final List<ReportCall> held = new ArrayList<>();
    private @Nullable Cancellable timer;

    HeldOutcomes(ControllerContext context, Consumer<List<ReportCall>> writer) {
        this.context = context;
        this.writer = writer;
    }

    /// @param isUrgent whether one of the outcomes must be written now. All others go with it
    void addAll(List<ReportCall> reports, boolean isUrgent) {
        held.addAll(reports);
        if (isUrgent || held.size() >= HELD_MAX) {
            release();
        } else if (timer == null && !held.isEmpty()) {
            timer = context.schedule(HOLD_MILLIS, this::release);
        }
    }

    private void release() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        List<ReportCall> released = List.copyOf(held);
        held.clear();
        writer.accept(released);
    }
}
