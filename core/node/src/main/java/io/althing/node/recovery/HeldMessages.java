package io.althing.node.recovery;

import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogEntry;
import java.util.ArrayDeque;

/// The messages of one peer that wait for the [PromiseCheck]. The oldest are dropped if the peer sends
/// more than a leader can have in flight, because Raft tolerates lost messages. Not thread-safe.
final class HeldMessages {
    private static final int MESSAGES_MAX = 512;
    private static final long BYTES_MAX = 16 << 20;

    private final ArrayDeque<RaftMessage> messages = new ArrayDeque<>();
    private long bytes;

    void add(RaftMessage message) {
        while (messages.size() >= MESSAGES_MAX || bytes > BYTES_MAX) {
            removeFirst();
        }
        messages.addLast(message);
        bytes += entryBytes(message);
    }

    RaftMessage removeFirst() {
        RaftMessage first = messages.removeFirst();
        bytes -= entryBytes(first);
        return first;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    void clear() {
        messages.clear();
        bytes = 0;
    }

    private static long entryBytes(RaftMessage message) {
        return message instanceof RaftMessage.AppendRequest request
                ? request.entries().stream().mapToLong(LogEntry::sizeBytes).sum()
                : 0;
    }
}
