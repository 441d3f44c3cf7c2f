package io.althing.protocol.consul.http;

import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.command.MemoryBudget;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// Receives the body of a response of another cluster, and counts its memory from the first part
/// on. Beyond the limit it stops to receive.
final class CountedBody implements BodySubscriber<byte[]>, AutoCloseable {
    /// All parts together, and the array that they are copied into.
    private static final int COPIES = 2;

    private final BodySubscriber<byte[]> body = BodySubscribers.ofByteArray();
    private final ResponseBudget.Reservation reservation;
    private volatile MemoryBudget.@Nullable Refused refusal;
    private Flow.@Nullable Subscription parts;

    CountedBody(ResponseBudget.Reservation reservation) {
        this.reservation = reservation;
    }

    /// Why the body was not received completely; null for another reason.
    MemoryBudget.@Nullable Refused refusal() {
        return refusal;
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return body.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        parts = subscription;
        body.onSubscribe(subscription);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        if (refusal != null) {
            return;
        }
        try {
            reservation.reserve(
                    COPIES * buffers.stream().mapToLong(ByteBuffer::remaining).sum());
            body.onNext(buffers);
        } catch (MemoryBudget.Refused e) {
            refusal = e;
            if (parts != null) {
                parts.cancel();
            }
            body.onError(e);
        }
    }

    @Override
    public void onError(Throwable failure) {
        body.onError(failure);
    }

    @Override
    public void onComplete() {
        if (refusal == null) {
            body.onComplete();
        }
    }

    /// Releases the memory. To be called before the body is sent, which counts it again.
    @Override
    public void close() {
        reservation.close();
    }
}
