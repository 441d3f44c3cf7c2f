package io.althing.platform.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class DeferredCallTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final DeferredCall<String, String> deferred =
            new DeferredCall<>(new SilentCall(), new Metadata(), (_, _) -> new Handler());

    /// A service that responds while it holds a lock can cause an event on that thread, as it does
    /// behind the JSON gateway. A buffered event may wait for the same lock.
    @Test
    void anEventDoesNotWaitForTheBufferedOnesAndComesAfterThem() {
        deferred.onMessage("wait for another thread");
        deferred.onHalfClose();
        assertThat(events).isEmpty();

        deferred.start();
        deferred.onComplete();
        assertThat(events).containsExactly("message", "half close", "ready", "complete");
    }

    @Test
    void theEndOfACallArrivesAfterAnEventHasThrown() {
        deferred.onMessage("throw");
        deferred.onComplete();
        assertThatThrownBy(deferred::start).isInstanceOf(IllegalStateException.class);
        assertThat(events).containsExactly("complete");
    }

    private final class Handler extends ServerCall.Listener<String> {
        @Override
        public void onMessage(String message) {
            if (message.equals("throw")) {
                throw new IllegalStateException("a defect of the service");
            }
            var passed = CompletableFuture.runAsync(deferred::onReady, Thread.ofVirtual()::start);
            assertThat(passed).succeedsWithin(WAIT);
            events.add("message");
        }

        @Override
        public void onHalfClose() {
            events.add("half close");
        }

        @Override
        public void onReady() {
            events.add("ready");
        }

        @Override
        public void onComplete() {
            events.add("complete");
        }
    }
}
