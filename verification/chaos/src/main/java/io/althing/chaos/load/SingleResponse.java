package io.althing.chaos.load;

import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Consumer;

/// Passes the first response of a gRPC call to a callback on the recorder's thread. The callback
/// receives empty if the call ends without a response.
final class SingleResponse<A> implements StreamObserver<A> {
    private final GrpcRequestRecorder recorder;
    private final Consumer<Optional<A>> then;
    private boolean isPassedOn;

    SingleResponse(GrpcRequestRecorder grpcRequestRecorder, Consumer<Optional<A>> then) {
        this.recorder = grpcRequestRecorder;
        this.then = then;
    }

    @Override
    public void onNext(A next) {
        tell(Optional.of(next));
    }

    @Override
    public void onError(Throwable error) {
        tell(Optional.empty());
    }

    @Override
    public void onCompleted() {
        tell(Optional.empty());
    }

    private void tell(Optional<A> response) {
        if (!isPassedOn) {
            isPassedOn = true;
            recorder.execute(() -> then.accept(response));
        }
    }
}
