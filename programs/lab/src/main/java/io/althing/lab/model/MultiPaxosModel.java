package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Models Multi-Paxos: one instance of Paxos for each position of a log. A leader runs phase 1 once
/// for all positions, and then needs only phase 2. The source is Lamport, "Paxos Made Simple"
/// (2001), section 3.
///
/// Unlike in Raft, a node with an outdated log can become leader, because it learns the missing
/// entries in phase 1. Positions can be chosen in any order.
final class MultiPaxosModel implements StageModel {
    private static final int HEARTBEAT_MILLIS = 150;
    private static final int ELECTION_MILLIS = 1_000;

    record Prepare(Ballot ballot, int from) implements StageMessage.Round {}

    record Promise(Ballot ballot, Map<Integer, PaxosModel.Proposal> accepted) implements StageMessage {
        @Override
        public String label() {
            return "Promise[ballot=" + ballot + ", accepted=" + accepted.size() + "]";
        }
    }

    record Accept(int slot, PaxosModel.Proposal proposal) implements StageMessage.Round {}

    record Accepted(int slot, PaxosModel.Proposal proposal) implements StageMessage {}

    record Reject(Ballot promised) implements StageMessage {}

    record Chosen(int slot, String value) implements StageMessage {}

    record Forward(String value) implements StageMessage {}

    record Heartbeat(Ballot ballot) implements StageMessage.Background {}

    /// Tells the leader how many positions the sender has applied, so that the leader can send the
    /// missing values.
    record Learned(int count) implements StageMessage.Background {}

    private static final class Disk {
        final TreeMap<Integer, PaxosModel.Proposal> accepted = new TreeMap<>();
        Ballot promised = Ballot.NONE;
    }

    /// The leader's state in phase 2 for one position: its proposal, and the acceptors that have
    /// accepted it.
    private record Vote(PaxosModel.Proposal proposal, Set<Integer> acceptors, int sentMillis) {}

    private final ModelOptions options;
    private final Agreement agreement = new Agreement();

    MultiPaxosModel(ModelOptions options) {
        this.options = options;
    }

    @Override
    public Layout layout() {
        return LogRegister.LAYOUT;
    }

    @Override
    public StageNode start(NodeContext context) {
        return new Server(context);
    }

    private final class Server implements StageNode {
        private final NodeContext node;
        private final Disk disk;
        private final LogRegister register;
        private final TreeMap<Integer, String> chosen = new TreeMap<>();
        private final Map<Integer, Promise> promises = new TreeMap<>();
        private final Map<Integer, Vote> votes = new TreeMap<>();

        /// The ballot with which this node leads or tries to become leader; null if it does
        /// neither.
        private @Nullable Ballot own;

        private int firstSlot;
        private int nextSlot;
        private int electionMillis;

        /// The number of positions that this node had applied at its last heartbeat. Only those are
        /// sent again to followers, because newer values may still be in transit.
        private int announced;

        Server(NodeContext node) {
            this.node = node;
            disk = node.disk(Disk.class, Disk::new);
            register = new LogRegister(node, agreement);
            if (node.id() != 1 || node.isRestarted()) {
                postponeElection();
            }
            node.every(HEARTBEAT_MILLIS, this::tick);
        }

        private boolean isLeader() {
            return own != null && promises.size() >= MAJORITY;
        }

        private void postponeElection() {
            electionMillis = node.nowMillis() + ELECTION_MILLIS + node.random().nextInt(ELECTION_MILLIS);
        }

        private void tick() {
            if (own != null && isLeader()) {
                announced = register.applied();
                node.send(SERVERS, new Heartbeat(own));
                new TreeMap<>(votes).forEach((slot, vote) -> {
                    if (node.nowMillis() - vote.sentMillis > ELECTION_MILLIS) {
                        propose(slot, vote.proposal.value());
                    }
                });
            } else if (node.nowMillis() >= electionMillis) {
                prepare();
            }
        }

        @Override
        public void request(StageRequest request) {
            node.send(
                    disk.promised.node() == 0 ? node.id() : disk.promised.node(),
                    new Forward(register.entryFor(request)));
        }

        @Override
        public void receive(int from, StageMessage message) {
            switch (message) {
                case Prepare prepare -> onPrepare(from, prepare);
                case Promise promise -> onPromise(from, promise);
                case Accept accept -> onAccept(from, accept);
                case Accepted accepted -> onAccepted(from, accepted);
                case Reject(Ballot promised) -> follow(promised);
                case Chosen(int slot, String value) -> learn(slot, value);
                case Forward(String value) -> propose(nextSlot++, value);
                case Heartbeat(Ballot ballot) ->
                    node.send(from, follow(ballot) ? new Learned(register.applied()) : new Reject(disk.promised));
                case Learned(int count) ->
                    chosen.subMap(count, false, Math.max(count, announced), true)
                            .forEach((slot, value) -> node.send(from, new Chosen(slot, value)));
                default -> throw new IllegalArgumentException(message.label());
            }
        }

        // The leader.

        /// Starts phase 1 with a new ballot. One message covers all positions that this node has
        /// not applied.
        private void prepare() {
            Ballot ballot = disk.promised.next(node.id());
            follow(ballot);
            own = ballot;
            firstSlot = register.applied() + 1;
            promises.clear();
            votes.clear();
            node.send(SERVERS, new Prepare(ballot, firstSlot));
        }

        /// Counts a promise. With a majority, this node is the leader: it proposes again every
        /// value that may have been chosen, and fills the gaps with no-op entries.
        private void onPromise(int from, Promise promise) {
            if (!promise.ballot.equals(own) || isLeader()) {
                return;
            }
            promises.put(from, promise);
            if (isLeader()) {
                var highest = new TreeMap<Integer, PaxosModel.Proposal>();
                promises.values()
                        .forEach(each -> each.accepted.forEach((slot, proposal) -> highest.merge(
                                slot, proposal, (a, b) -> a.ballot().isBelow(b.ballot()) ? b : a)));
                node.note("paxos.leads", promise.ballot, highest.size());
                for (nextSlot = firstSlot; highest.ceilingKey(nextSlot) != null; nextSlot++) {
                    PaxosModel.Proposal known = highest.get(nextSlot);
                    propose(nextSlot, known == null ? LogRegister.NO_OP : known.value());
                }
            }
        }

        private void propose(int slot, String value) {
            if (own != null && isLeader()) {
                var proposal = new PaxosModel.Proposal(own, value);
                votes.put(slot, new Vote(proposal, new TreeSet<>(), node.nowMillis()));
                node.send(SERVERS, new Accept(slot, proposal));
            }
        }

        private void onAccepted(int from, Accepted accepted) {
            Vote vote = votes.get(accepted.slot);
            if (vote != null
                    && vote.proposal.equals(accepted.proposal)
                    && vote.acceptors.add(from)
                    && vote.acceptors.size() == MAJORITY) {
                votes.remove(accepted.slot);
                node.send(SERVERS, new Chosen(accepted.slot, vote.proposal.value()));
            }
        }

        // The acceptor.

        /// Promises a ballot. Returns false, and changes nothing, if this node has already promised
        /// a higher one.
        private boolean follow(Ballot ballot) {
            if (ballot.isBelow(disk.promised)) {
                return false;
            }
            disk.promised = ballot;
            own = ballot.equals(own) ? own : null;
            postponeElection();
            return true;
        }

        private void onPrepare(int from, Prepare prepare) {
            node.send(
                    from,
                    follow(prepare.ballot)
                            ? new Promise(prepare.ballot, new TreeMap<>(disk.accepted.tailMap(prepare.from)))
                            : new Reject(disk.promised));
        }

        private void onAccept(int from, Accept accept) {
            if (follow(accept.proposal.ballot()) || options.isOn(PaxosModel.IGNORES_PROMISE)) {
                disk.accepted.put(accept.slot, accept.proposal);
                node.send(from, new Accepted(accept.slot, accept.proposal));
            } else {
                node.note("paxos.rejects", accept.proposal.ballot(), disk.promised);
                node.send(from, new Reject(disk.promised));
            }
        }

        // The learner. It applies a position only after all earlier ones.

        private void learn(int slot, String value) {
            agreement.learned(node, slot, value);
            chosen.putIfAbsent(slot, value);
            for (String next = chosen.get(register.applied() + 1);
                    next != null;
                    next = chosen.get(register.applied() + 1)) {
                register.apply(next);
            }
        }

        @Override
        public View view() {
            List<String> log = new ArrayList<>();
            for (int slot = 1; chosen.ceilingKey(slot) != null || disk.accepted.ceilingKey(slot) != null; slot++) {
                PaxosModel.Proposal accepted = disk.accepted.get(slot);
                log.add(chosen.getOrDefault(slot, accepted == null ? "?" : accepted.value() + "?"));
            }
            return new View(
                    isLeader() ? "leader" : own != null ? "candidate" : "acceptor", "promised " + disk.promised, log);
        }
    }
}
