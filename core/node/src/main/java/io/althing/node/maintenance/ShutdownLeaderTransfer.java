package io.althing.node.maintenance;

import io.althing.node.LeaderInfo;
import io.althing.node.condition.Warmth;
import io.althing.node.membership.TransferTarget;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Transfers leadership before this member stops (Raft thesis §3.10), so that the cluster is not
/// without a leader for an election timeout. Used on the core thread only.
public final class ShutdownLeaderTransfer {
    private static final System.Logger LOG = System.getLogger(ShutdownLeaderTransfer.class.getName());

    private final Raft raft;
    private final Supplier<LeaderInfo> leadership;
    private final Warmth warmth;
    private final Consumer<RaftInput> step;
    private final Function<MemberId, String> names;
    private final long attemptNanos;
    private final List<Runnable> waiting = new ArrayList<>();
    private long endNanos;
    private long nextAttemptNanos;
    private long searchEndNanos;
    private boolean hasTried;

    /// Creates the transfer without starting it.
    ///
    /// @param names returns the name of a member, for the log
    /// @param attemptNanos how long one attempt may take
    public ShutdownLeaderTransfer(
            Raft raft,
            Supplier<LeaderInfo> leadership,
            Warmth warmth,
            Consumer<RaftInput> step,
            Function<MemberId, String> names,
            long attemptNanos) {
        this.raft = raft;
        this.leadership = leadership;
        this.warmth = warmth;
        this.step = step;
        this.names = names;
        this.attemptNanos = attemptNanos;
    }

    /// Starts the transfer. Runs `done` when another member leads, when no other member can lead,
    /// or after a timeout. If this member is not the leader, runs `done` at once.
    public void begin(long nowNanos, Runnable done) {
        if (!leadership.get().isSelf()) {
            done.run();
            return;
        }
        waiting.add(done);
        endNanos = nowNanos + 2 * attemptNanos;
        searchEndNanos = nowNanos + attemptNanos / 4;
        nextAttemptNanos = nowNanos;
        tick(nowNanos);
    }

    public void tick(long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        if (isOver() || endNanos - nowNanos <= 0) {
            finish();
        } else if (leadership.get().isSelf() && nextAttemptNanos - nowNanos <= 0) {
            attempt(nowNanos);
        }
    }

    /// Returns whether another member is known to lead. Merely stepping down is not enough, because
    /// requests in progress must be forwarded to the new leader.
    private boolean isOver() {
        LeaderInfo now = leadership.get();
        return !now.isSelf() && now.leader() != null;
    }

    private void attempt(long nowNanos) {
        Raft.RaftStatus status = raft.status();
        // If the warm member has not taken over, any member is better than none.
        Optional<MemberId> successor = TransferTarget.select(
                raft.progress(), status.configuration()::isVoter, id -> !hasTried && warmth.isPeerWarm(id));
        if (successor.isEmpty()) {
            // Right after a check of the quorum, no peer counts as active until it has answered a heartbeat.
            if (status.configuration().voters().size() < 2 || searchEndNanos - nowNanos <= 0) {
                finish();
            }
            return;
        }
        hasTried = true;
        LOG.log(
                System.Logger.Level.INFO,
                "event=handing_over term={0} to={1}",
                status.term(),
                names.apply(successor.get()));
        nextAttemptNanos = nowNanos + attemptNanos;
        step.accept(new RaftInput.TransferLeadership(successor.get()));
    }

    private void finish() {
        List<Runnable> done = List.copyOf(waiting);
        waiting.clear();
        done.forEach(Runnable::run);
    }
}
