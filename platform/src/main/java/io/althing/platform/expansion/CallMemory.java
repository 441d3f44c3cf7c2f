package io.althing.platform.expansion;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import java.util.function.LongConsumer;

/// Counts the memory that one gRPC call holds, until the call ends. The server closes the connections
/// that hold the most before the heap is full. Requests count by themselves; a service adds what it
/// keeps for its client besides. Any thread; its lock guards its fields.
public final class CallMemory {
    static final Context.Key<CallMemory> CURRENT = Context.key("althing-call-memory");

    private final LongConsumer connection;

    @GuardedBy("this")
    private long heldBytes;

    @GuardedBy("this")
    private long requestBytes;

    @GuardedBy("this")
    private boolean isClaimed;

    @GuardedBy("this")
    private boolean isOver;

    CallMemory(LongConsumer connection) {
        this.connection = connection;
    }

    /// Returns the memory of the call that the current thread handles. Outside of a call it counts nothing.
    public static CallMemory current() {
        return CURRENT.get() instanceof CallMemory memory ? memory : new CallMemory(_ -> {});
    }

    /// Counts bytes that are held from now on; a negative number gives them back.
    public void hold(long bytes) {
        synchronized (this) {
            if (isOver || bytes == 0) {
                return;
            }
            heldBytes += bytes;
        }
        connection.accept(bytes);
    }

    synchronized void received(long bytes) {
        requestBytes = bytes;
        isClaimed = false;
    }

    /// Returns the memory of the call's latest request, for work that keeps it after the call has ended.
    public synchronized long requestBytes() {
        return requestBytes;
    }

    /// Returns [#requestBytes] once and then 0, so that a request with many reads counts only once.
    public synchronized long claimRequest() {
        long bytes = isClaimed ? 0 : requestBytes;
        isClaimed = true;
        return bytes;
    }

    void release() {
        long bytes;
        synchronized (this) {
            bytes = isOver ? 0 : heldBytes;
            isOver = true;
        }
        if (bytes != 0) {
            connection.accept(-bytes);
        }
    }
}
