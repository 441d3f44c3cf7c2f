package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.RaftLog;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the effects of one step, and enforces this rule: a message that depends on a write is
/// sent only after that write is durable.
///
/// All writes of a step become one [RaftEffect.Persist], which carries the dependent messages. If
/// the step writes nothing but an earlier write is still pending, the messages are attached to an
/// empty `Persist`. If no write is pending, they are sent at once.
final class EffectBuffer {
    private final RaftLog log;
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<RaftEffect.Send> dependentMessages = new ArrayList<>();
    private List<RaftEffect> raftEffects = new ArrayList<>();
    private @Nullable HardState hardState;
    private long sequence;

    EffectBuffer(RaftLog log) {
        this.log = log;
    }

    void write(HardState state) {
        hardState = state;
    }

    void write(List<LogEntry> appended) {
        if (!entries.isEmpty()
                && appended.getFirst().index() <= entries.getLast().index()) {
            // The entries were replaced within this step, so the journal never needs their first version.
            entries.removeIf(logEntry -> logEntry.index() >= appended.getFirst().index());
        }
        entries.addAll(appended);
    }

    /// Sends a message that depends on no write.
    void send(MemberId to, RaftMessage raftMessage) {
        raftEffects.add(new RaftEffect.Send(to, raftMessage));
    }

    /// Sends a message only after everything written so far is durable.
    void sendWhenDurable(MemberId to, RaftMessage raftMessage) {
        dependentMessages.add(new RaftEffect.Send(to, raftMessage));
    }

    void add(RaftEffect raftEffect) {
        raftEffects.add(raftEffect);
    }

    /// Returns the sequence number that the write of the current step will get.
    long sequence() {
        return sequence + 1;
    }

    /// Ends the step and returns its effects in order.
    List<RaftEffect> finishStep() {
        boolean isWrite = hardState != null || !entries.isEmpty();
        if (isWrite || (!dependentMessages.isEmpty() && log.hasPendingWrites())) {
            sequence++;
            log.handedToJournal(sequence);
            raftEffects.addFirst(new RaftEffect.Persist(sequence, hardState, entries, dependentMessages));
        } else {
            raftEffects.addAll(dependentMessages);
        }
        hardState = null;
        entries.clear();
        dependentMessages.clear();
        List<RaftEffect> closed = raftEffects;
        raftEffects = new ArrayList<>();
        return closed;
    }
}
