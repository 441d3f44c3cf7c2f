package io.althing.upgrade;

import io.althing.access.ProtocolWrites;
import io.althing.access.ProtocolWrites.Protocol;
import io.althing.access.ProtocolWrites.Receipt;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/// Writes over all protocols at once, each on its own thread and at all members in turn. A write
/// that fails is not repeated, and may or may not have taken effect.
final class WriteLoad implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final ProtocolWrites writes;
    private final int members;
    private final Queue<Receipt> acknowledged = new ConcurrentLinkedQueue<>();
    private final List<Writer> writers = new ArrayList<>();
    private volatile boolean isClosed;

    private final class Writer {
        final Protocol protocol;
        final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
        final AtomicIntegerArray successesAt = new AtomicIntegerArray(members);
        volatile String lastFailure = "none";

        Writer(Protocol protocol) {
            this.protocol = protocol;
        }

        private void run() {
            for (int number = 0; !isClosed; number++) {
                try {
                    acknowledged.add(writes.write(protocol, number % members, "write" + number));
                    successesAt.incrementAndGet(number % members);
                } catch (Exception | AssertionError e) {
                    lastFailure = e.toString();
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /// Starts the threads.
    WriteLoad(ProtocolWrites writes, int members) {
        this.writes = writes;
        this.members = members;
        for (Protocol protocol : Protocol.values()) {
            writers.add(new Writer(protocol));
        }
        writers.forEach(writer -> writer.thread.start());
    }

    /// Waits until each protocol has written at each member since this call.
    void awaitWritesAtAllMembers() {
        List<Runnable> waits = new ArrayList<>();
        for (Writer writer : writers) {
            for (int i = 0; i < members; i++) {
                int member = i;
                int before = writer.successesAt.get(member);
                waits.add(() -> {
                    if (!Polling.isTrueWithin(LIMIT, () -> writer.successesAt.get(member) > before)) {
                        throw new AssertionError("no write over " + writer.protocol + " succeeds at member " + member
                                + "; the last failure: " + writer.lastFailure);
                    }
                });
            }
        }
        waits.forEach(Runnable::run);
    }

    /// Returns the writes that the cluster has acknowledged. The list is complete after [#close].
    List<Receipt> acknowledged() {
        return List.copyOf(acknowledged);
    }

    @Override
    public void close() {
        isClosed = true;
        Polling.await("the writers end", LIMIT, () -> writers.stream().noneMatch(writer -> writer.thread.isAlive()));
    }
}
