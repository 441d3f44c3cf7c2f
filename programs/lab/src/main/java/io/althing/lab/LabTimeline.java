package io.althing.lab;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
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
    private final TreeMap<Integer, JsonObject> last = new TreeMap<>();
    private JsonArray messages = new JsonArray();
    private JsonArray states = new JsonArray();
    private JsonArray notes = new JsonArray();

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
        JsonObject out = new JsonObject();
        out.addProperty("timeline", number);
        out.addProperty("until", labCluster.nowMillis() - 1);
        out.addProperty("isLast", isLast);
        out.add("states", states);
        out.add("messages", messages);
        out.add("notes", notes);
        states = new JsonArray();
        messages = new JsonArray();
        notes = new JsonArray();
        return new Piece(out.toString(), isReported, isLast);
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
        JsonObject state = state(member);
        if (!state.equals(last.put(member, state))) {
            JsonObject reported = new JsonObject();
            reported.addProperty("at", atMillis);
            state.asMap().forEach(reported::add);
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
        JsonObject each = new JsonObject();
        each.addProperty("from", sentMessage.from());
        each.addProperty("to", sentMessage.to());
        each.addProperty("kind", kind(sentMessage.message()));
        each.addProperty("term", sentMessage.message().term());
        each.addProperty("sent", sentMessage.sentMillis());
        each.addProperty("arrives", sentMessage.arrivesMillis());
        each.addProperty("isLost", sentMessage.isLost());
        messages.add(each);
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
        };
    }

    @Override
    public void noted(int atMillis, int member, String text) {
        if (isReported() && !text.isEmpty()) {
            JsonObject note = new JsonObject();
            note.addProperty("at", atMillis);
            note.addProperty("member", member);
            note.addProperty("text", text);
            notes.add(note);
        }
    }

    private JsonObject state(int member) {
        Raft raft = labCluster.raft(member);
        JsonObject out = new JsonObject();
        out.addProperty("member", member);
        out.addProperty("isUp", raft != null);
        if (raft == null) {
            out.addProperty("term", labCluster.disk(member).hardState().term());
        } else {
            Raft.RaftStatus status = raft.status();
            out.addProperty("role", status.role().name().toLowerCase(Locale.ROOT));
            out.addProperty("term", status.term());
            out.addProperty("vote", status.vote() == null ? 0 : status.vote().value());
            out.addProperty(
                    "leader", status.leader() == null ? 0 : status.leader().value());
            out.addProperty("commit", status.commitIndex());
            out.addProperty("isVoter", status.configuration().isVoter(status.self()));
        }
        JsonArray log = new JsonArray();
        for (LogEntry logEntry : labCluster.disk(member).log()) {
            log.add(logEntry.term() + ":" + text(logEntry));
        }
        out.add("log", log);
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
