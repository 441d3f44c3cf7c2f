package io.althing.platform.expansion;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import java.util.function.LongConsumer;

/// Tracks the memory that one gRPC call holds, and charges it to the call's connection until the
/// call ends. When memory runs low, the server closes the connections that hold the most.
///
/// Requests are counted automatically. A service calls [#hold] for anything else that it keeps for
/// its client. Thread-safe.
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

    /// Returns the tracker of the gRPC call that the current thread is handling. Outside of a call,
    /// returns a tracker that charges nothing.
    public static CallMemory current() {
        return CURRENT.get() instanceof CallMemory memory ? memory : new CallMemory(_ -> {});
    }

    /// Adds bytes to the memory that the call holds. A negative number releases them. Everything is
    /// released when the call ends.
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

    /// Returns the estimated memory of the call's latest request. Use it to account for work that
    /// keeps the request after the call has ended.
    public synchronized long requestBytes() {
        return requestBytes;
    }

    /// Returns [#requestBytes] the first time that it is called for a request, and 0 afterwards. So
    /// a request that queues several reads is counted only once.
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
