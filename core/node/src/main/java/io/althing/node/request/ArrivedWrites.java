package io.althing.node.request;

import static io.althing.node.request.WriteThresholds.BUSY_COMMANDS_MIN;

import io.althing.store.module.WorkClass;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The write requests that other threads have submitted, and that the core thread has not taken
/// yet. [#hasDue] says whether they must be sent now, or may wait so that more requests share one
/// batch; see [WriteQueue]. Thread-safe.
final class ArrivedWrites {
    private final ConcurrentLinkedQueue<WriteRequest> requests = new ConcurrentLinkedQueue<>();

    /// The number of requests that must be sent without delay.
    private final AtomicInteger urgent = new AtomicInteger();

    /// The number of requests that must be sent as soon as the member is not busy.
    private final AtomicInteger ordinary = new AtomicInteger();

    private final Consumer<WriteRequest> refuseAsStopped;
    private volatile boolean isBusy;
    private volatile boolean isStopped;

    ArrivedWrites(Consumer<WriteRequest> refuseAsStopped) {
        this.refuseAsStopped = refuseAsStopped;
    }

    void add(WriteRequest request) {
        count(request, 1);
        requests.add(request);
        // Check after adding, so that either this thread or the one in `stop` finds the request.
        if (isStopped) {
            refuseAll();
        }
    }

    /// Refuses the requests that have arrived, and all later ones.
    void stop() {
        isStopped = true;
        refuseAll();
    }

    private void refuseAll() {
        for (WriteRequest request = poll(); request != null; request = poll()) {
            refuseAsStopped.accept(request);
        }
    }

    @Nullable
    WriteRequest peek() {
        return requests.peek();
    }

    @Nullable
    WriteRequest poll() {
        WriteRequest request = requests.poll();
        if (request != null) {
            count(request, -1);
        }
        return request;
    }

    private void count(WriteRequest request, int sign) {
        if (!request.isDeferred()) {
            (request.workClass() == WorkClass.ORDINARY ? ordinary : urgent).addAndGet(sign);
        }
    }

    /// Notes how many commands the open batches have.
    void setOpenCommands(int commands) {
        isBusy = commands >= BUSY_COMMANDS_MIN;
    }

    boolean isBusy() {
        return isBusy;
    }

    /// Returns whether a request must not wait for others.
    ///
    /// @param waitingCommands the number of all commands of this member that are in no batch yet
    boolean hasDue(int waitingCommands) {
        return urgent.get() > 0 || ordinary.get() > 0 && !WritePolicy.holdsOrdinary(isBusy, waitingCommands);
    }
}
