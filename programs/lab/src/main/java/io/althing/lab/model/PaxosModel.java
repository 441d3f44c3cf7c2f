package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Single-decree Paxos: five nodes choose one value, once. Each is a proposer, an acceptor and a learner. The source is
/// Lamport, "Paxos Made Simple" (2001), section 2.
final class PaxosModel implements StageModel {
    static final String IGNORES_PROMISE = "accept-without-promise";
    static final String KEEPS_OWN_VALUE = "keep-own-value";
    static final String HAS_NO_DISK = "forget-at-restart";

    private static final int RETRY_MILLIS = 1_200;

    record Proposal(Ballot ballot, String value) {
        static final Proposal NONE = new Proposal(Ballot.NONE, StageRequest.NO_VALUE);

        @Override
        public String toString() {
            return value + "@" + ballot;
        }
    }

    /// Phase 1a: a proposer asks the acceptors to promise a ballot.
    record Prepare(Ballot ballot) implements StageMessage.Round {}

    /// Phase 1b: an acceptor promises a ballot, and reports the last proposal that it has accepted.
    record Promise(Ballot ballot, Proposal accepted) implements StageMessage {}

    /// Phase 2a: a proposer asks the acceptors to accept a value.
    record Accept(Proposal proposal) implements StageMessage.Round {}

    /// Phase 2b: an acceptor confirms that it has accepted a proposal.
    record Accepted(Proposal proposal) implements StageMessage {}

    record Reject(Ballot promised) implements StageMessage {}

    record Chosen(String value) implements StageMessage {}

    /// The state that a node must keep on stable storage (section 2.5 of the paper).
    private static final class Disk {
        Ballot promised = Ballot.NONE;
        Proposal accepted = Proposal.NONE;
        Ballot tried = Ballot.NONE;
    }

    private final ModelOptions options;
    private final Agreement agreement = new Agreement();

    PaxosModel(ModelOptions options) {
        this.options = options;
    }

    @Override
    public Layout layout() {
        return new Layout(SERVERS, SERVERS, "propose", List.of(), 6_000);
    }

    @Override
    public StageNode start(NodeContext context) {
        return new Server(context, options.isOn(HAS_NO_DISK) ? new Disk() : context.disk(Disk.class, Disk::new));
    }

    private final class Server implements StageNode {
        private final NodeContext node;
        private final Disk disk;
        private final List<StageRequest> waiting = new ArrayList<>();
        private final Map<Integer, Proposal> promises = new TreeMap<>();
        private final Set<Integer> acceptors = new TreeSet<>();
        private Ballot highestSeen = Ballot.NONE;
        private @Nullable String learned;

        Server(NodeContext node, Disk disk) {
            this.node = node;
            this.disk = disk;
        }

        @Override
        public void request(StageRequest request) {
            waiting.add(request);
            if (learned != null) {
                learn(learned);
            } else if (waiting.size() == 1) {
                prepare();
            }
        }

        @Override
        public void receive(int from, StageMessage message) {
            switch (message) {
                case Prepare(Ballot ballot) -> onPrepare(from, ballot);
                case Promise promise -> onPromise(from, promise);
                case Accept(Proposal proposal) -> onAccept(from, proposal);
                case Accepted(Proposal proposal) -> onAccepted(from, proposal);
                case Reject(Ballot promised) -> highestSeen = highestSeen.max(promised);
                case Chosen(String value) -> learn(value);
                default -> throw new IllegalArgumentException(message.label());
            }
        }

        // The proposer (section 2.2). A random delay before each retry keeps two proposers from outbidding each
        // other for ever (section 2.4).

        private void prepare() {
            if (!waiting.isEmpty()) {
                disk.tried = disk.tried.max(disk.promised).max(highestSeen).next(node.id());
                promises.clear();
                acceptors.clear();
                node.send(SERVERS, new Prepare(disk.tried));
                node.after(RETRY_MILLIS + node.random().nextInt(RETRY_MILLIS), this::prepare);
            }
        }

        /// Counts a promise, and starts phase 2 once a majority has promised. If those acceptors
        /// have accepted values, the proposer must adopt the one with the highest ballot, because
        /// it may already be chosen (the paper's rule P2c).
        private void onPromise(int from, Promise promise) {
            if (waiting.isEmpty() || !promise.ballot.equals(disk.tried)) {
                return;
            }
            promises.put(from, promise.accepted);
            if (promises.size() == MAJORITY) {
                Proposal highest = Collections.max(promises.values(), Comparator.comparing(Proposal::ballot));
                boolean isFree = highest.equals(Proposal.NONE) || options.isOn(KEEPS_OWN_VALUE);
                if (!isFree) {
                    node.note("paxos.adopts", highest.value, highest.ballot);
                }
                node.send(
                        SERVERS,
                        new Accept(new Proposal(
                                disk.tried, isFree ? waiting.getFirst().name() : highest.value)));
            }
        }

        // The acceptor (section 2.2).

        private void onPrepare(int from, Ballot ballot) {
            if (disk.promised.isBelow(ballot)) {
                disk.promised = ballot;
                node.send(from, new Promise(ballot, disk.accepted));
            } else {
                node.send(from, new Reject(disk.promised));
            }
        }

        /// Accepts a proposal unless this node has promised a higher ballot (the paper's rule P1a).
        private void onAccept(int from, Proposal proposal) {
            if (proposal.ballot.isBelow(disk.promised) && !options.isOn(IGNORES_PROMISE)) {
                node.note("paxos.rejects", proposal.ballot, disk.promised);
                node.send(from, new Reject(disk.promised));
            } else {
                disk.promised = disk.promised.max(proposal.ballot);
                disk.accepted = proposal;
                node.send(from, new Accepted(proposal));
            }
        }

        // The learner (section 2.3). The proposer is the distinguished learner, and tells the others.

        private void onAccepted(int from, Proposal proposal) {
            if (proposal.ballot.equals(disk.tried) && acceptors.add(from) && acceptors.size() == MAJORITY) {
                node.note("paxos.chosen", proposal.value, proposal.ballot);
                node.send(SERVERS, new Chosen(proposal.value));
            }
        }

        private void learn(String value) {
            agreement.learned(node, 1, value);
            learned = value;
            waiting.forEach(request -> node.complete(request, value));
            waiting.clear();
        }

        @Override
        public View view() {
            return new View(
                    waiting.isEmpty() ? "acceptor" : "proposer",
                    "promised " + disk.promised + ", accepted " + disk.accepted,
                    learned == null ? List.of() : List.of(learned));
        }
    }
}
