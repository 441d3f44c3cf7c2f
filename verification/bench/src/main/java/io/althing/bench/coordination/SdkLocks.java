package io.althing.bench.coordination;

import com.google.protobuf.ByteString;
import io.althing.bench.client.SdkClients;
import io.althing.bench.system.BenchCluster;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/// Clients that compete for one lock through Althing's SDK. As in real programs, each client knows
/// all members and has one session for all its locks.
final class SdkLocks implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final SdkClients clients = new SdkClients();
    private final MutualExclusionCheck mutualExclusionCheck = new MutualExclusionCheck();

    static SdkLocks connect(BenchCluster benchCluster, int count) throws IOException {
        SdkLocks locks = new SdkLocks();
        // Callbacks run on network threads, like those of the other systems' stubs. They must not
        // block.
        AlthingOptions options = AlthingOptions.defaults()
                .callbacks(Runnable::run)
                .session(SessionOptions.defaults().ttl(TTL));
        for (int i = 0; i < count; i++) {
            locks.clients.connect(benchCluster.endpoints(), options);
        }
        try {
            locks.clients.awaitServed(client -> client.locks().lockState("any"));
        } catch (IOException e) {
            locks.close();
            throw e;
        }
        return locks;
    }

    /// Adds a client of the lock.
    BenchLock lock(int number) {
        Althing client = clients.of(number);
        AtomicReference<Grant> held = new AtomicReference<>();
        return new BenchLock() {
            @Override
            public CompletionStage<Held> acquire() {
                return client.locks().lock("lock").acquire().future().thenApply(grant -> {
                    mutualExclusionCheck.enter();
                    held.set(grant);
                    return new Held(0, ByteString.EMPTY);
                });
            }

            @Override
            public CompletionStage<Long> release(Held ofNow) {
                mutualExclusionCheck.leave();
                return held.get().release().future().thenApply(_ -> 0L);
            }
        };
    }

    @Override
    public void close() {
        clients.close();
    }
}
