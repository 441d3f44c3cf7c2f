package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageNode;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftOptions;
import io.althing.raft.RaftRole;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// Adapts the production Raft code to run as one node of a model. The log entries are strings.
public final class RaftReplica {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long ELECTION_NANOS = 1_000 * NANOS_PER_MILLI;
    private static final long HEARTBEAT_NANOS = 150 * NANOS_PER_MILLI;
    private static final int TICK_MILLIS = 10;

    private interface Envelope extends StageMessage {
        RaftMessage message();

        @Override
        default String label() {
            return message().getClass().getSimpleName() + "[term=" + message().term() + "]";
        }
    }

    private record Request(RaftMessage message) implements Envelope, StageMessage.Round {}

    private record Answer(RaftMessage message) implements Envelope {}

    private record Beat(RaftMessage message) implements Envelope, StageMessage.Background {}

    record Forward(String entry) implements StageMessage {}

    private final NodeContext node;
    private final LabDisk disk;
    private final Raft raft;
    private final Consumer<String> stateMachine;
    private long proposals;

    /// The length of the log before the current step. The Lab counts rounds of messages, and
    /// sending these older entries to a lagging follower does not count as a new round.
    private int earlierEntries;

    /// @param stateMachine is called with each committed entry; after a restart it gets all entries
    ///     again
    RaftReplica(NodeContext node, List<Integer> members, Consumer<String> stateMachine) {
        this.node = node;
        this.stateMachine = stateMachine;
        disk = node.disk(
                LabDisk.class,
                () -> new LabDisk(
                        Configuration.of(members.stream().map(MemberId::new).toList())));
        RaftOptions options = optionsOf(node.id() == 1 && !node.isRestarted());
        raft = new Raft(new MemberId(node.id()), options, node.random(), disk.recovered(), nowNanos());
        node.every(TICK_MILLIS, () -> {
            if (raft.nextDeadlineNanos() <= nowNanos()) {
                step(new RaftInput.Tick());
            }
        });
    }

    /// Returns the Raft options, with the timeouts that all nodes in the lab use.
    ///
    /// @param isFreshStart lets the node begin an election early
    public static RaftOptions optionsOf(boolean isFreshStart) {
        RaftOptions usual = RaftOptions.withTimes(ELECTION_NANOS, HEARTBEAT_NANOS);
        return new RaftOptions(
                ELECTION_NANOS,
                HEARTBEAT_NANOS,
                isFreshStart,
                usual.appendMaxBytes(),
                usual.inflightMaxMessages(),
                usual.inflightMaxBytes(),
                usual.uncommittedMaxBytes(),
                usual.windowMaxBytes());
    }

    private long nowNanos() {
        return node.nowMillis() * NANOS_PER_MILLI;
    }

    boolean isLeader() {
        return raft.status().role() == RaftRole.LEADER;
    }

    /// Sends an entry to the leader. The entry may be lost, for example if this node knows no
    /// leader.
    void submit(String entry) {
        MemberId leader = raft.status().leader();
        if (leader != null) {
            node.send((int) leader.value(), new Forward(entry));
        }
    }

    /// Handles a Raft message or a forwarded entry. Returns false for any other message.
    boolean receive(int from, StageMessage message) {
        if (message instanceof Envelope envelope) {
            step(new RaftInput.Received(new MemberId(from), envelope.message()));
        } else if (message instanceof Forward(String entry)) {
            step(new RaftInput.Propose(
                    List.of(new RaftInput.Proposal(++proposals, 0, entry.getBytes(StandardCharsets.UTF_8)))));
        }
        return message instanceof Envelope || message instanceof Forward;
    }

    private void step(RaftInput first) {
        earlierEntries = disk.log().size();
        Deque<RaftInput> inputs = new ArrayDeque<>(List.of(first));
        while (!inputs.isEmpty()) {
            raft.step(nowNanos(), inputs.remove())
                    .forEach(effect -> disk.execute(effect, inputs, this::send, this::observe));
        }
    }

    private void observe(RaftEffect effect) {
        if (effect instanceof RaftEffect.Commit(var entries)) {
            entries.forEach(entry -> stateMachine.accept(textOf(entry)));
        } else if (effect instanceof RaftEffect.RoleChanged change && change.role() == RaftRole.LEADER) {
            node.note("raft.leads", change.term());
        }
    }

    private void send(RaftEffect.Send send) {
        RaftMessage message = send.raftMessage();
        node.send(
                (int) send.to().value(),
                switch (message) {
                    case RaftMessage.Heartbeat _, RaftMessage.HeartbeatReply _ -> new Beat(message);
                    case RaftMessage.VoteRequest _ -> new Request(message);
                    case RaftMessage.AppendRequest append
                    when append.entries().stream().anyMatch(entry -> entry.index() > earlierEntries) ->
                        new Request(message);
                    default -> new Answer(message);
                });
    }

    private static String textOf(LogEntry entry) {
        return entry.kind() == EntryKind.COMMAND
                ? new String(entry.payload(), StandardCharsets.UTF_8)
                : LogRegister.NO_OP;
    }

    /// Returns what the page shows of this node.
    ///
    /// @param state a description of the state machine, shown after the term; may be empty
    StageNode.View view(String state) {
        Raft.RaftStatus status = raft.status();
        return new StageNode.View(
                isLeader() ? "leader" : status.role() == RaftRole.FOLLOWER ? "follower" : "candidate",
                "term " + status.term() + (state.isEmpty() ? "" : ", " + state),
                disk.log().stream()
                        .map(entry -> textOf(entry) + (entry.index() > status.commitIndex() ? "?" : ""))
                        .toList());
    }
}
