package io.althing.chaos.load;

import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the first response of a gRPC call to a callback on the recorder's thread. The callback
/// receives empty if the call ends without a response.
final class SingleResponse<A> implements StreamObserver<A> {
    private final GrpcRequestRecorder recorder;
    private final Consumer<Optional<A>> then;
    private @Nullable A answer;
    private boolean isPassedOn;

    SingleResponse(GrpcRequestRecorder grpcRequestRecorder, Consumer<Optional<A>> then) {
        this.recorder = grpcRequestRecorder;
        this.then = then;
    }

    @Override
    public void onNext(A next) {
        answer = next;
        tell();
    }

    @Override
    public void onError(Throwable error) {
        tell();
    }

    @Override
    public void onCompleted() {
        tell();
    }

    private void tell() {
        if (!isPassedOn) {
            isPassedOn = true;
            Optional<A> response = Optional.ofNullable(answer);
            recorder.execute(() -> then.accept(response));
        }
    }
}
