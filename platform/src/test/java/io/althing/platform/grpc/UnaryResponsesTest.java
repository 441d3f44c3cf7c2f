package io.althing.platform.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.store.engine.EngineClosedException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A member closes its store when it stops, and when it installs a snapshot. A request that meets
/// the closed store must get an error after which its client tries again.
class UnaryResponsesTest {
    private final List<Throwable> errors = new ArrayList<>();
    private final StreamObserver<String> call = new StreamObserver<>() {
        @Override
        public void onNext(String response) {}

        @Override
        public void onError(Throwable error) {
            errors.add(error);
        }

        @Override
        public void onCompleted() {}
    };

    @Test
    void aHandlerThatMeetsAClosedStoreIsUnavailable() {
        UnaryResponses.checked(call, () -> {
            throw new EngineClosedException();
        });
        assertUnavailable();
    }

    @Test
    void soIsAnAsynchronousRequestAtItsStart() {
        UnaryResponses.respond(call, () -> {
            throw new EngineClosedException();
        });
        assertUnavailable();
    }

    @Test
    void soIsAnAsynchronousRequestAtItsEnd() {
        UnaryResponses.respond(call, () -> CompletableFuture.failedFuture(new EngineClosedException()));
        assertUnavailable();
    }

    private void assertUnavailable() {
        assertThat(errors).map(RequestErrors::of).singleElement().satisfies(error -> {
            assertThat(error.kind()).isEqualTo(ErrorKind.UNAVAILABLE);
            assertThat(error.isNotExecuted())
                    .as("it may have written before it read")
                    .isFalse();
        });
    }
}
