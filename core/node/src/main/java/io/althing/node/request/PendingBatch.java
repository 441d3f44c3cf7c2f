package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.metrics.WriteEvent;
import io.althing.node.metrics.WriteLatencyMetrics;
import io.althing.store.command.CommandResult;
import java.util.List;
import java.util.function.Consumer;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/// A batch of this member's own commands that is being replicated, with the callbacks of the
/// clients that wait for it.
///
/// Only the thread that removes the batch from the open batches of the [WriteQueue] may answer it.
/// Only the core thread changes `addressedTerm` and `addressedNanos`.
public final class PendingBatch {
    public final long id;
    public final byte[] payload;
    public final long arrivedNanos;
    final long deadlineNanos;
    final WaitingWrites.Selection selection;
    private final List<Consumer<Outcome<CommandResult>>> replies;
    private final List<WriteLatencyMetrics.Listener> latencyListeners;

    /// The Flight Recorder event, whose timing starts when the batch is created; null if the
    /// recorder is not initialized.
    private final @Nullable WriteEvent event = FlightRecorder.isInitialized() ? new WriteEvent() : null;

    /// The term of the leader to which the batch was sent; 0 while it waits to be sent.
    public long addressedTerm;

    /// Set by the apply thread while it removes the batch from the open batches, if the core thread
    /// has more to do for it than to release its place.
    @Nullable
    BatchLeftovers leftovers;

    /// When it was last sent to a leader.
    public long addressedNanos;

    PendingBatch(
            long id,
            byte[] payload,
            long arrivedNanos,
            long deadlineNanos,
            WaitingWrites.Selection selection,
            List<Consumer<Outcome<CommandResult>>> replies,
            List<WriteLatencyMetrics.Listener> latencyListeners) {
        this.id = id;
        this.payload = payload;
        this.arrivedNanos = arrivedNanos;
        this.deadlineNanos = deadlineNanos;
        this.selection = selection;
        this.replies = replies;
        this.latencyListeners = latencyListeners;
    }

    /// For a batch of bulk writes, returns the user who sent them, or an empty string for an
    /// anonymous caller. Returns null for other batches.
    public @Nullable String bulkUser() {
        return selection.bulkUser();
    }

    /// Returns the number of commands in the batch.
    int count() {
        return replies.size();
    }

    Consumer<Outcome<CommandResult>> reply(int position) {
        return replies.get(position);
    }

    /// Answers the commands, except for the postponed ones, which the [WriteQueue] has taken back.
    public void answer(List<CommandResult> commandResults) {
        for (int i = 0; i < replies.size(); i++) {
            if (!commandResults.get(i).isPostponed()) {
                replies.get(i).accept(new Outcome.Answered<>(commandResults.get(i)));
            }
        }
    }

    /// Reports the latency to listeners and to the Flight Recorder.
    public void record(long index, WriteLatencyMetrics.Timestamps timestamps) {
        latencyListeners.forEach(listener -> listener.completed(timestamps));
        if (event != null) {
            commit(event, index, timestamps);
        }
    }

    private void commit(WriteEvent event, long index, WriteLatencyMetrics.Timestamps timestamps) {
        event.end();
        if (event.shouldCommit()) {
            event.index = index;
            event.commands = count();
            event.bytes = payload.length;
            event.queued = timestamps.addressedNanos() - timestamps.arrivedNanos();
            event.journal =
                    timestamps.journalledNanos() == 0 ? 0 : timestamps.journalledNanos() - timestamps.addressedNanos();
            event.commit = timestamps.committedNanos() - timestamps.addressedNanos();
            event.apply = timestamps.answeredNanos() - timestamps.committedNanos();
            event.commit();
        }
    }

    void fail(Reason reason, boolean isDefinite) {
        for (Consumer<Outcome<CommandResult>> reply : replies) {
            reply.accept(new Outcome.Unavailable<>(reason, isDefinite));
        }
    }
}
