package io.althing.example.transfer.process;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.CallHandler;
import io.althing.client.transaction.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/// Simulates an unreliable network. Some calls are lost before the work is done, and some replies
/// are lost after it. Other calls arrive late, or arrive a second time seconds later.
record UnreliableCalls(CallHandler handler) implements CallHandler {
    private static final int PERCENT = 100;

    /// The longest delay of a call. It is deliberately longer than the caller's timeout.
    static final Duration DELAY_MAX = Duration.ofSeconds(4);

    @Override
    public Reply handle(Call call) throws Exception {
        return switch (ThreadLocalRandom.current().nextInt(PERCENT)) {
            case 0 -> throw new IOException("the call is lost");
            case 1 -> {
                handler.handle(call);
                throw new IOException("the reply is lost");
            }
            case 2 -> {
                delay();
                yield handler.handle(call);
            }
            case 3, 4 -> {
                Thread.ofVirtual().start(() -> repeat(call));
                yield handler.handle(call);
            }
            default -> handler.handle(call);
        };
    }

    private void repeat(Call call) {
        try {
            delay();
            handler.handle(call);
        } catch (Exception _) {
            // No caller waits for the duplicate call, so its error is ignored.
        }
    }

    private static void delay() {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(DELAY_MAX.toNanos()));
    }
}
