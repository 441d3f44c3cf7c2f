package io.althing.lab;

import io.althing.lab.model.LabDisk;
import io.althing.lab.model.RaftReplica;
import io.althing.lab.stage.LabNetwork;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftInvariant;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftOptions;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulated cluster of five members, which advances in virtual time, one millisecond per step.
/// The members run the production [Raft] code; only clock, disk and network are simulated.
final class LabCluster {
    static final int MEMBERS = 5;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// Receives the events of the simulation.
    interface Observer {
        void sent(LabNetwork.SentMessage<RaftMessage> sentMessage);

        void changed(int member);

        void noted(int atMillis, int member, String text);
    }

    private final long seed;
    private final Observer observer;
    private final List<LabScript.Move> moves;
    private final LabNetwork<RaftMessage> labNetwork;
    private final LabDisk[] labDisks = new LabDisk[MEMBERS + 1];
    private final @Nullable Raft[] rafts = new Raft[MEMBERS + 1];
    private final List<LogEntry> committed = new ArrayList<>();

    /// The next millisecond to simulate.
    private int nowMillis;

    private int nextMove;
    private int proposals;

    LabCluster(LabScript labScript, Observer observer) {
        this.seed = labScript.seed();
        this.moves = new ArrayList<>(labScript.moves());
        this.observer = observer;
        this.labNetwork = new LabNetwork<>(random(0));
        Configuration founders = voters(labScript.voters());
        for (int i = 1; i <= MEMBERS; i++) {
            labDisks[i] = new LabDisk(founders);
        }
    }

    private RandomGenerator random(int part) {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(seed * (MEMBERS + 1) + part);
    }

    private static Configuration voters(int count) {
        return Configuration.of(
                IntStream.rangeClosed(1, count).mapToObj(MemberId::new).toList());
    }

    private long nowNanos() {
        return nowMillis * NANOS_PER_MILLI;
    }

    /// Returns the Raft instance of a member, or null while the member is down.
    @Nullable
    Raft raft(int member) {
        return rafts[member];
    }

    LabDisk disk(int member) {
        return labDisks[member];
    }

    /// Returns the next millisecond to simulate.
    int nowMillis() {
        return nowMillis;
    }

    /// Schedules more moves, which are user actions such as a crash or a write.
    ///
    /// @param more the moves, sorted by time
    /// @throws IllegalArgumentException if a move lies in the past or before an existing one, or if
    ///     there are too many
    void add(List<LabScript.Move> more) {
        if (more.isEmpty()) {
            return;
        }
        int first = more.getFirst().atMillis();
        if (first < nowMillis) {
            throw new IllegalArgumentException("a move at " + first + " ms is in the past of a simulation at "
                    + nowMillis + " ms: start it again");
        }
        LabScript.require(
                moves.isEmpty() || moves.getLast().atMillis() <= first, "the time of a move before earlier ones");
        LabScript.require(moves.size() + more.size() <= LabScript.MOVES_MAX, "the number of moves");
        moves.addAll(more);
    }

    /// Simulates one millisecond.
    void step() {
        if (nowMillis == 0) {
            for (int i = 1; i <= MEMBERS; i++) {
                start(i, true);
            }
        }
        while (nextMove < moves.size() && moves.get(nextMove).atMillis() <= nowMillis) {
            move(moves.get(nextMove++));
        }
        for (LabNetwork.SentMessage<RaftMessage> each = labNetwork.next(nowMillis);
                each != null;
                each = labNetwork.next(nowMillis)) {
            deliver(each.to(), new RaftInput.Received(new MemberId(each.from()), each.message()));
        }
        for (int i = 1; i <= MEMBERS; i++) {
            Raft raft = rafts[i];
            if (raft != null && raft.nextDeadlineNanos() <= nowNanos()) {
                deliver(i, new RaftInput.Tick());
            }
        }
        nowMillis++;
    }

    private void move(LabScript.Move move) {
        int a = move.a();
        switch (move.action()) {
            case CRASH -> {
                rafts[a] = null;
                observer.changed(a);
            }
            case START -> {
                if (rafts[a] == null) {
                    start(a, false);
                }
            }
            case CUT -> labNetwork.cut(a, move.b(), true);
            case JOIN -> labNetwork.cut(a, move.b(), false);
            case SLOW -> labNetwork.slow(a, move.b(), true);
            case FAST -> labNetwork.slow(a, move.b(), false);
            case PROPOSE -> {
                byte[] value = ("v" + ++proposals).getBytes(StandardCharsets.UTF_8);
                deliver(a, new RaftInput.Propose(List.of(new RaftInput.Proposal(proposals, 0, value))));
            }
            case TRANSFER -> deliverToAll(new RaftInput.TransferLeadership(new MemberId(a)));
            case MEMBERS -> deliverToAll(new RaftInput.ChangeConfiguration(0, voters(a)));
        }
    }

    /// Delivers an input to all members. This is for inputs that only the leader accepts, so that
    /// the caller need not find the leader.
    private void deliverToAll(RaftInput raftInput) {
        for (int i = 1; i <= MEMBERS; i++) {
            deliver(i, raftInput);
        }
    }

    private void start(int member, boolean isFirst) {
        RaftOptions options = RaftReplica.optionsOf(isFirst);
        RandomGenerator random = random(member + nowMillis * (MEMBERS + 1));
        rafts[member] = new Raft(new MemberId(member), options, random, labDisks[member].recovered(), nowNanos());
        observer.changed(member);
    }

    private void deliver(int member, RaftInput raftInput) {
        Raft raft = rafts[member];
        if (raft == null) {
            return;
        }
        Deque<RaftInput> raftInputs = new ArrayDeque<>(List.of(raftInput));
        while (!raftInputs.isEmpty()) {
            for (RaftEffect raftEffect : raft.step(nowNanos(), raftInputs.remove())) {
                labDisks[member].execute(
                        raftEffect, raftInputs, send -> send(member, send), effect -> observe(member, effect));
            }
        }
        observer.changed(member);
    }

    private void observe(int member, RaftEffect raftEffect) {
        switch (raftEffect) {
            case RaftEffect.Commit(var entries) -> {
                entries.forEach(this::commit);
                labDisks[member].applied(entries.getLast().index());
            }
            case RaftEffect.Refused(var id, var reason) ->
                observer.noted(nowMillis, member, id == 0 ? "" : "refused: " + reason);
            case RaftEffect.RoleChanged(var role, var term, var _) ->
                observer.noted(nowMillis, member, role + " in term " + term);
            default -> {}
        }
    }

    private void send(int from, RaftEffect.Send send) {
        observer.sent(labNetwork.send(from, (int) send.to().value(), send.raftMessage(), nowMillis));
    }

    /// Records a committed entry, and checks that no member has committed a different entry at the
    /// same index (Raft §5.4.3).
    private void commit(LogEntry logEntry) {
        if (logEntry.index() > committed.size()) {
            committed.add(logEntry);
        }
        LogEntry known = committed.get((int) logEntry.index() - 1);
        RaftInvariant.check(
                known.equals(logEntry), "two members commit different entries", known.index(), logEntry.term());
    }
}
