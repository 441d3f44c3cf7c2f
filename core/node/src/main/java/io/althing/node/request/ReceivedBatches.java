package io.althing.node.request;

import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.MemberId;
import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Proposes the batches that other members forward to this member as their leader. Used on the core
/// thread only.
///
/// A batch can arrive twice in one term, if its sender lost the connection and could not know
/// whether the first copy arrived. It is then proposed only once.
public final class ReceivedBatches {
    /// How many batch ids are remembered for each sender, to detect duplicates. It is far more than
    /// a sender has open at a time.
    private static final int REMEMBERED_MAX = 1024;

    private record Origin(MemberId from, long term, long batchId) {}

    private static final class Seen {
        final TreeSet<Long> ids = new TreeSet<>();
        final ArrayDeque<Long> inOrder = new ArrayDeque<>();

        boolean add(long id) {
            if (!ids.add(id)) {
                return false;
            }
            inOrder.add(id);
            if (inOrder.size() > REMEMBERED_MAX) {
                ids.remove(inOrder.remove());
            }
            return true;
        }

        void forget(long id) {
            ids.remove(id);
            inOrder.remove(id);
        }
    }

    private final PeerNetwork peerNetwork;
    private final Consumer<RaftInput.Proposal> propose;
    private final TreeMap<Long, Origin> proposed = new TreeMap<>();
    private final TreeMap<MemberId, Seen> seen = new TreeMap<>();
    private long term;
    private long ledTerm;
    private long lastProposalId;

    public ReceivedBatches(PeerNetwork peerNetwork, Consumer<RaftInput.Proposal> propose) {
        this.peerNetwork = peerNetwork;
        this.propose = propose;
    }

    /// This member leads `newTerm` from now on.
    public void leads(long newTerm) {
        ledTerm = newTerm;
        // Forget the batches that were still waiting for their turn when this member's earlier leadership ended.
        proposed.clear();
    }

    /// Proposes a forwarded batch, unless it is a duplicate. A batch for a term that this process
    /// has not led is ignored, not refused.
    ///
    /// A refusal promises that the batch was not appended in its term and never will be. Only the
    /// process that led that term can know this, because the same member may have appended the
    /// batch before a restart. After a wrong refusal, the sender would write the batch twice.
    /// Without a response it only waits longer, until it applies an entry of a later term.
    public void received(MemberId from, PeerMessage.Forward forward) {
        received(from, forward, propose);
    }

    /// Handles a forwarded batch of bulk writes, such as messages or large values. It is treated
    /// like any other batch, but is proposed only when `admission` gives it its turn.
    public void received(MemberId from, PeerMessage.ForwardBulk bulk, BulkAdmission admission) {
        received(
                from,
                bulk.forward(),
                proposal -> admission.add(bulk.user(), proposal.payload(), () -> propose.accept(proposal)));
    }

    private void received(MemberId from, PeerMessage.Forward forward, Consumer<RaftInput.Proposal> next) {
        if (forward.term() != ledTerm || forward.term() < term) {
            return;
        }
        if (forward.term() > term) {
            term = forward.term();
            seen.clear();
        }
        if (!seen.computeIfAbsent(from, any -> new Seen()).add(forward.batchId())) {
            return;
        }
        // Use negative proposal ids, because this member's own batches have positive ones.
        long proposalId = --lastProposalId;
        proposed.put(proposalId, new Origin(from, forward.term(), forward.batchId()));
        next.accept(new RaftInput.Proposal(proposalId, forward.term(), forward.payload()));
    }

    public void accepted(long proposalId) {
        proposed.remove(proposalId);
    }

    public void refused(long proposalId) {
        Origin origin = proposed.remove(proposalId);
        if (origin != null) {
            Seen from = seen.get(origin.from);
            if (from != null) {
                from.forget(origin.batchId);
            }
            peerNetwork.send(origin.from, new PeerMessage.ForwardRefused(origin.term, origin.batchId));
        }
    }
}
