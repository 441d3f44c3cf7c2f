package io.althing.platform.usage;

import com.google.protobuf.MessageLite;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Wraps a gRPC call to charge its messages to a [ClientMeter], and to slow it down. While the
/// meter demands a pause:
///
/// - a single response is delayed;
/// - a stream of responses reports that it is not ready;
/// - a stream of requests is not read.
final class MeteredCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final ClientMeter meter;
    private final ScheduledExecutorService timers;
    private final MethodDescriptor<Q, A> method;
    private final AtomicBoolean isWakeUpSet = new AtomicBoolean();

    /// Notifies the service that the call is ready again after a pause. Until the listener exists
    /// it does nothing, because gRPC sends the first notification itself.
    private volatile Runnable wakeUp = () -> {};

    private volatile boolean isOver;

    /// The response that is being delayed. Only the sending thread uses this field.
    private @Nullable A heldResponse;

    MeteredCall(ServerCall<Q, A> call, ClientMeter meter, ScheduledExecutorService timers) {
        super(call);
        this.meter = meter;
        this.timers = timers;
        this.method = call.getMethodDescriptor();
    }

    @Override
    public void sendMessage(A message) {
        meter.transferred(sizeBytes(message, method.getResponseMarshaller()));
        if (method.getType().serverSendsOneMessage() && meter.pauseNanos() > 0) {
            heldResponse = message;
        } else {
            super.sendMessage(message);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        A response = heldResponse;
        if (response == null) {
            super.close(status, trailers);
            return;
        }
        heldResponse = null;
        after(meter.pauseNanos(), () -> {
            super.sendMessage(response);
            super.close(status, trailers);
        });
    }

    @Override
    public void request(int messages) {
        long pauseNanos = method.getType().clientSendsOneMessage() || isOver ? 0 : meter.pauseNanos();
        if (pauseNanos == 0) {
            super.request(messages);
        } else {
            after(pauseNanos, () -> request(messages));
        }
    }

    @Override
    public boolean isReady() {
        long pauseNanos = method.getType().serverSendsOneMessage() || isOver ? 0 : meter.pauseNanos();
        if (pauseNanos > 0 && !isWakeUpSet.getAndSet(true)) {
            after(pauseNanos, () -> {
                isWakeUpSet.set(false);
                if (isReady()) {
                    wakeUp.run();
                }
            });
        }
        return pauseNanos == 0 && super.isReady();
    }

    private void after(long nanos, Runnable task) {
        try {
            Background.schedule(timers, task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The member is shutting down, so run the task at once.
            isOver = true;
            task.run();
        }
    }

    /// Returns the listener that gRPC calls in place of that of the service.
    Listener<Q> listener(Listener<Q> service) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            return new StreamListener(service);
        }
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                meter.transferred(sizeBytes(message, method.getRequestMarshaller()));
                super.onMessage(message);
            }
        };
    }

    /// Delivers the callbacks of a stream to the service one at a time, because a timer thread
    /// calls the service too. It avoids a lock, which could deadlock with the locks that services
    /// hold while they send.
    private final class StreamListener extends Listener<Q> {
        private final Listener<Q> service;
        private final SynchronizationContext inOrder = new SynchronizationContext((_, failure) -> fail(failure));

        StreamListener(Listener<Q> service) {
            this.service = service;
            wakeUp = this::onReady;
        }

        private void fail(Throwable failure) {
            try {
                close(GrpcErrors.status(RequestErrors.of(failure)), new Metadata());
            } catch (IllegalStateException _) {
                // The service has closed the call.
            }
        }

        @Override
        public void onMessage(Q message) {
            if (!method.getType().clientSendsOneMessage()) {
                meter.admitNext();
            }
            meter.transferred(sizeBytes(message, method.getRequestMarshaller()));
            inOrder.execute(() -> service.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            inOrder.execute(service::onHalfClose);
        }

        @Override
        public void onReady() {
            inOrder.execute(() -> {
                if (!isOver) {
                    service.onReady();
                }
            });
        }

        @Override
        public void onCancel() {
            isOver = true;
            inOrder.execute(service::onCancel);
        }

        @Override
        public void onComplete() {
            isOver = true;
            inOrder.execute(service::onComplete);
        }
    }

    private static <M> long sizeBytes(M message, Marshaller<M> marshaller) {
        if (message instanceof MessageLite single) {
            return single.getSerializedSize();
        }
        if (message instanceof List<?> coalesced) {
            return coalesced.stream()
                    .mapToLong(each -> ((MessageLite) each).getSerializedSize())
                    .sum();
        }
        try (InputStream encoded = marshaller.stream(message)) {
            return encoded.available();
        } catch (IOException e) {
            throw new UncheckedIOException("a message in memory cannot be read", e);
        }
    }
}
