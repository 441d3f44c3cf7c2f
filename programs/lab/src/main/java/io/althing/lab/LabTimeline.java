package io.althing.lab;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.lab.stage.LabNetwork;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogEntry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Runs a [LabCluster] in short slices of virtual time, called pieces, and reports the events of
/// each piece as JSON. The size of the pieces does not affect the events.
final class LabTimeline implements LabCluster.Observer {
    /// The maximum virtual time that is simulated in one go (a *piece*). It limits how long other
    /// browser pages wait for their turn, and how much work is wasted on a page that has
    /// disconnected.
    private static final int PIECE_MILLIS = 1_000;

    /// A piece (one slice of the simulation) ends early when it has this many events.
    private static final int PIECE_ROWS_MAX = 200;

    /// The events of one piece.
    ///
    /// @param isReported whether to send the piece to the page; false while the simulation has not
    ///     reached the requested start time
    /// @param isLast whether the piece completes the request
    record Piece(String json, boolean isReported, boolean isLast) {}

    private final int number;
    private final int fromMillis;
    private final LabCluster labCluster;
    private final Set<Integer> changed = new TreeSet<>();
    private final TreeMap<Integer, ObjectNode> last = new TreeMap<>();
    private ArrayNode messages = JsonTrees.array();
    private ArrayNode states = JsonTrees.array();
    private ArrayNode notes = JsonTrees.array();

    LabTimeline(LabRequest.Start start) {
        this.number = start.timeline();
        this.fromMillis = start.fromMillis();
        this.labCluster = new LabCluster(start.labScript(), this);
    }

    int number() {
        return number;
    }

    /// Schedules more moves.
    ///
    /// @throws IllegalArgumentException if a move lies in the past, or there are too many
    void add(List<LabScript.Move> moves) {
        labCluster.add(moves);
    }

    /// Simulates the next piece. Call this repeatedly until [Piece#isLast] is true.
    ///
    /// @param untilMillis the last millisecond to simulate
    /// @param isToChange whether to stop early, as soon as the state of a member changes
    Piece next(int untilMillis, boolean isToChange) {
        int end = Math.min(untilMillis, labCluster.nowMillis() + PIECE_MILLIS - 1);
        while (labCluster.nowMillis() <= end && rows() < PIECE_ROWS_MAX && !(isToChange && hasChanged())) {
            play();
        }
        boolean isLast = labCluster.nowMillis() > untilMillis || isToChange && hasChanged();
        boolean isReported = isLast || labCluster.nowMillis() > fromMillis;
        ObjectNode out = JsonTrees.object()
                .put("timeline", number)
                .put("until", labCluster.nowMillis() - 1)
                .put("isLast", isLast);
        out.set("states", states);
        out.set("messages", messages);
        out.set("notes", notes);
        states = JsonTrees.array();
        messages = JsonTrees.array();
        notes = JsonTrees.array();
        return new Piece(JsonTrees.write(out), isReported, isLast);
    }

    private int rows() {
        return states.size() + messages.size() + notes.size();
    }

    private boolean hasChanged() {
        return !states.isEmpty() || !notes.isEmpty();
    }

    private void play() {
        int atMillis = labCluster.nowMillis();
        labCluster.step();
        if (atMillis == fromMillis - 1) {
            // Reporting starts with the next step. Remember the current states, so that only changes are reported.
            for (int member = 1; member <= LabCluster.MEMBERS; member++) {
                last.put(member, state(member));
            }
        } else if (atMillis >= fromMillis) {
            changed.forEach(member -> reportChange(atMillis, member));
        }
        changed.clear();
    }

    private void reportChange(int atMillis, int member) {
        ObjectNode state = state(member);
        if (!state.equals(last.put(member, state))) {
            ObjectNode reported = JsonTrees.object().put("at", atMillis);
            state.forEachEntry(reported::set);
            states.add(reported);
        }
    }

    private boolean isReported() {
        return labCluster.nowMillis() >= fromMillis;
    }

    @Override
    public void changed(int member) {
        changed.add(member);
    }

    @Override
    public void sent(LabNetwork.SentMessage<RaftMessage> sentMessage) {
        if (!isReported()) {
            return;
        }
        messages.addObject()
                .put("from", sentMessage.from())
                .put("to", sentMessage.to())
                .put("kind", kind(sentMessage.message()))
                .put("term", sentMessage.message().term())
                .put("sent", sentMessage.sentMillis())
                .put("arrives", sentMessage.arrivesMillis())
                .put("isLost", sentMessage.isLost());
    }

    private static String kind(RaftMessage raftMessage) {
        return switch (raftMessage) {
            case RaftMessage.VoteRequest request -> request.isPreVote() ? "preVote" : "vote";
            case RaftMessage.VoteReply reply -> reply.isGranted() ? "granted" : "denied";
            case RaftMessage.AppendRequest request -> request.entries().isEmpty() ? "probe" : "append";
            case RaftMessage.AppendReply reply -> reply.isAccepted() ? "accepted" : "rejected";
            case RaftMessage.Heartbeat _ -> "heartbeat";
            case RaftMessage.HeartbeatReply _ -> "heartbeatReply";
            case RaftMessage.Committed _ -> "committed";
            case RaftMessage.TimeoutNow _ -> "timeoutNow";
            case RaftMessage.ReadIndexRequest _ -> "read";
            case RaftMessage.ReadIndexReply _ -> "readReply";
            case RaftMessage.BarrierRequest _, RaftMessage.BarrierReply _ ->
                throw new IllegalStateException("no member of the Lab abstains: " + raftMessage);
        };
    }

    @Override
    public void noted(int atMillis, int member, String text) {
        if (isReported() && !text.isEmpty()) {
            notes.addObject().put("at", atMillis).put("member", member).put("text", text);
        }
    }

    private ObjectNode state(int member) {
        Raft raft = labCluster.raft(member);
        ObjectNode out = JsonTrees.object().put("member", member).put("isUp", raft != null);
        if (raft == null) {
            out.put("term", labCluster.disk(member).hardState().term());
        } else {
            Raft.RaftStatus status = raft.status();
            out.put("role", status.role().name().toLowerCase(Locale.ROOT));
            out.put("term", status.term());
            out.put("vote", status.vote() == null ? 0 : status.vote().value());
            out.put("leader", status.leader() == null ? 0 : status.leader().value());
            out.put("commit", status.commitIndex());
            out.put("isVoter", status.configuration().isVoter(status.self()));
        }
        ArrayNode log = out.putArray("log");
        for (LogEntry logEntry : labCluster.disk(member).log()) {
            log.add(logEntry.term() + ":" + text(logEntry));
        }
        return out;
    }

    private static String text(LogEntry logEntry) {
        return switch (logEntry.kind()) {
            case NOOP -> "–";
            case COMMAND -> new String(logEntry.payload(), StandardCharsets.UTF_8);
            case CONFIGURATION -> "cfg";
        };
    }
}
