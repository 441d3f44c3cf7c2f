package io.althing.raft.script;

import io.althing.raft.HardState;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftEvent;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// The text format of messages and effects in transcripts.
final class TranscriptFormat {
    private TranscriptFormat() {}

    static String message(RaftMessage raftMessage) {
        return switch (raftMessage) {
            case RaftMessage.VoteRequest(var term, var last, var isPreVote, var isTransfer) ->
                (isPreVote ? "pre-vote? term " : "vote? term ") + term + " last " + last
                        + (isTransfer ? " transfer" : "");
            case RaftMessage.VoteReply(var term, var isPreVote, var isGranted) ->
                (isPreVote ? "pre-vote " : "vote ") + (isGranted ? "yes" : "no") + " term " + term;
            case RaftMessage.AppendRequest(var term, var previous, var entries, var commitIndex, var round) ->
                "append term " + term + " after " + previous + " [" + entries(entries) + "] commit " + commitIndex
                        + round(round);
            case RaftMessage.AppendReply(var term, var isAccepted, var matchIndex, var hint, var round) ->
                isAccepted
                        ? "append ok term " + term + " match " + matchIndex + round(round)
                        : "append no term " + term + " after " + matchIndex + " hint " + hint + round(round);
            case RaftMessage.Heartbeat(var term, var commitIndex, var round) ->
                "heartbeat term " + term + " commit " + commitIndex + round(round);
            case RaftMessage.HeartbeatReply(var term, var round) -> "heartbeat ok term " + term + round(round);
            case RaftMessage.Committed(var term, var commitIndex) -> "committed term " + term + " " + commitIndex;
            case RaftMessage.TimeoutNow(var term) -> "timeout-now term " + term;
            case RaftMessage.ReadIndexRequest(var term, var readId) -> "read-index? term " + term + " read " + readId;
            case RaftMessage.ReadIndexReply(var term, var readId, var index) ->
                "read-index term " + term + " read " + readId + " at " + index;
            case RaftMessage.BarrierRequest(var term, var id) -> "barrier? term " + term + " id " + id;
            case RaftMessage.BarrierReply(var term, var id, var index) ->
                "barrier term " + term + " id " + id + " at " + index;
        };
    }

    private static String round(long round) {
        return round == 0 ? "" : " round " + round;
    }

    /// Returns one line per effect, and one more per message that waits for a write.
    static List<String> effect(MemberId self, RaftEffect raftEffect) {
        return switch (raftEffect) {
            case RaftEffect.Persist persist -> persist(self, persist);
            case RaftEffect.Send(var to, var raftMessage) -> List.of(self + " > " + to + " " + message(raftMessage));
            case RaftEffect.Commit(var entries) -> List.of(self + " commits " + entries(entries));
            case RaftEffect.Accepted(var id, var position) -> List.of(self + " accepts " + id + " at " + position);
            case RaftEffect.Refused(var id, var reason) -> List.of(self + " refuses " + id + " " + reason);
            case RaftEffect.ReadReady(var id, var index) -> List.of(self + " may read " + id + " at " + index);
            case RaftEffect.ReadRefused(var id, var reason) -> List.of(self + " refuses read " + id + " " + reason);
            case RaftEffect.FetchEntries(var peer, var from, var max) ->
                List.of(self + " fetches from " + from + " for " + peer);
            case RaftEffect.SendSnapshot(var to, var from, var term, var indexMin) ->
                List.of(self + " requests a snapshot for " + to + " from " + from + " term " + term + " index min "
                        + indexMin);
            case RaftEffect.InstallSnapshot(var point) ->
                List.of(self + " installs the snapshot at " + point.position());
            case RaftEffect.RoleChanged(var role, var term, var leader) ->
                List.of(self + " is " + role + " term " + term + (leader == null ? "" : " leader " + leader));
            case RaftEffect.ConfigurationChanged(var index, var configuration) ->
                List.of(self + " configuration at " + index + ": " + configuration(configuration));
            // The other events are visible in messages and in RoleChanged already.
            case RaftEffect.Report(var raftEvent) ->
                raftEvent instanceof RaftEvent.TransferFailed(var to, var term, var reason)
                        ? List.of(self + " fails to transfer leadership to " + to + " in term " + term + ": " + reason)
                        : List.of();
        };
    }

    private static List<String> persist(MemberId self, RaftEffect.Persist persist) {
        List<String> lines = new ArrayList<>();
        HardState state = persist.hardState();
        String vote = state == null || state.vote() == null ? "" : " vote " + state.vote();
        lines.add(self + " writes #" + persist.sequence() + (state == null ? "" : " term " + state.term() + vote)
                + (persist.entries().isEmpty() ? "" : " [" + entries(persist.entries()) + "]"));
        persist.whenDurable().forEach(send -> lines.add("    then > " + send.to() + " " + message(send.raftMessage())));
        return lines;
    }

    static String entries(Collection<LogEntry> entries) {
        return entries.stream().map(TranscriptFormat::entry).collect(Collectors.joining(", "));
    }

    static String entry(LogEntry logEntry) {
        String payload = switch (logEntry.kind()) {
            case NOOP -> "noop";
            case COMMAND -> new String(logEntry.payload(), StandardCharsets.UTF_8);
            case CONFIGURATION -> configuration(Configuration.decode(logEntry.payload()));
        };
        return logEntry.position()
                + (logEntry.kind() == EntryKind.CONFIGURATION ? " {" + payload + "}" : " " + payload);
    }

    static String configuration(Configuration configuration) {
        return "voters" + ids(configuration.voters())
                + (configuration.outgoing().isEmpty() ? "" : " outgoing" + ids(configuration.outgoing()))
                + (configuration.learners().isEmpty() ? "" : " learners" + ids(configuration.learners()))
                + (configuration.learnersNext().isEmpty() ? "" : " learners-next" + ids(configuration.learnersNext()));
    }

    private static String ids(Collection<MemberId> ids) {
        return ids.stream().map(id -> " " + id).collect(Collectors.joining());
    }

    static String status(Raft.RaftStatus status, long applied) {
        return status.self() + " " + status.role() + " term " + status.term() + " leader "
                + (status.leader() == null ? "-" : status.leader()) + " last " + status.last() + " commit "
                + status.commitIndex() + " applied " + applied;
    }
}
