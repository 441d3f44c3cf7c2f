package io.althing.protocol.zookeeper.connection;

import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A first-in, first-out queue of the unprocessed requests of one connection.
final class RequestQueue {
    /// When this many requests are queued, the member stops reading from the connection.
    @Limit(of = "requests of a connection under way", per = Limit.Per.CONNECTION, beyond = "the connection is not read")
    private static final int COUNT_MAX = 1_000;

    private static final long BYTES_MAX = 4 << 20;

    private static final int TOGETHER_MAX = 500;
    private static final long TOGETHER_BYTES_MAX = 512 << 10;

    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    private long waitingBytes;

    void add(Request request) {
        waiting.add(request);
        waitingBytes += request.sizeBytes();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean isFull() {
        return waiting.size() >= COUNT_MAX || waitingBytes >= BYTES_MAX;
    }

    int size() {
        return waiting.size();
    }

    long sizeBytes() {
        return waitingBytes;
    }

    Request first() {
        return waiting.element();
    }

    Request remove() {
        Request first = waiting.remove();
        waitingBytes -= first.sizeBytes();
        return first;
    }

    /// Returns the paths of the nodes that the first requests read, up to the first other request.
    List<String> pathsOfReads(int countMax) {
        return waiting.stream()
                .limit(countMax)
                .map(ReadRequests::pathOf)
                .takeWhile(Objects::nonNull)
                .toList();
    }

    /// Removes and returns the consecutive writes at the head of the queue that can be replicated
    /// together.
    ///
    /// @param overheadBytes the bytes that each write adds to the log besides the request itself
    /// @param countMax the most writes to return, at least 1
    List<Request> removeWrites(int overheadBytes, long countMax) {
        var writes = new ArrayList<Request>();
        long bytes = 0;
        boolean hasAclChange = false;
        while (!waiting.isEmpty()
                && !hasAclChange
                && TreeOperations.isWrite(waiting.peek().type())
                && writes.size() < Math.min(countMax, TOGETHER_MAX)
                && (writes.isEmpty() || bytes + waiting.peek().sizeBytes() + overheadBytes <= TOGETHER_BYTES_MAX)) {
            bytes += waiting.peek().sizeBytes() + overheadBytes;
            // An ACL change ends the batch: it rewrites the node's data, which can be far larger than the request.
            hasAclChange = waiting.peek().type() == OpCode.SET_ACL;
            writes.add(remove());
        }
        return writes;
    }
}
