package io.althing.platform.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class EndableCallTest {
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final EndableCall<String, String> call = new EndableCall<>(new Transport());

    /// The end of a call may wait for a lock that its handler holds while it sends.
    @Test
    void aMessageIsDroppedAtOnceWhileTheCallIsClosing() {
        call.sendMessage("first");
        call.close(Status.UNAVAILABLE, new Metadata());
        call.close(Status.OK, new Metadata());
        assertThat(sent).containsExactly("first", "UNAVAILABLE");
    }

    private final class Transport extends SilentCall {
        @Override
        public void sendMessage(String message) {
            sent.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            var late = CompletableFuture.runAsync(() -> call.sendMessage("late"), Thread.ofVirtual()::start);
            assertThat(late).succeedsWithin(Duration.ofSeconds(20));
            sent.add(status.getCode().name());
        }
    }
}
