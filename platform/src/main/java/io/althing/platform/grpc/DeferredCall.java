package io.althing.platform.grpc;

import io.althing.platform.scope.WorkScope;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets an interceptor decide later, on any thread, whether to [#start] or [#refuse] a call. Until
/// then it buffers the call's events, such as incoming messages.
///
/// The handler gets one event at a time, in order, and never while this object's lock is held. A
/// service may hold a lock of its own while it responds, and behind the JSON gateway a response
/// causes an event on the same thread. So calling the service under this lock could deadlock.
public final class DeferredCall<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final Metadata headers;
    private final ServerCallHandler<Q, A> next;
    private final Context context = Context.current();
    private final WorkScope scope = WorkScope.inherit("delayed gRPC call");
    private final Queue<Consumer<ServerCall.Listener<Q>>> events = new ArrayDeque<>();
    private ServerCall.@Nullable Listener<Q> handler;

    public DeferredCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        this.call = call;
        this.headers = headers;
        this.next = next;
    }

    public void start() {
        context.run(() -> {
            ServerCall.Listener<Q> started;
            try (var _ = scope.begin()) {
                started = next.startCall(call, headers);
            } catch (RuntimeException e) {
                // Report the exception as gRPC's server would if it had started the call itself.
                refuse(Status.UNKNOWN.withCause(e));
                return;
            }
            begin(started);
        });
    }

    public void refuse(Status status) {
        context.run(() -> call.close(status, new Metadata()));
        begin(new ServerCall.Listener<>() {});
    }

    /// Passes the buffered events on, including those that arrive meanwhile. If one of them throws,
    /// the others are still passed on, because the handler must learn of the call's end.
    private void begin(ServerCall.Listener<Q> started) {
        RuntimeException failure = null;
        while (takeOrHandOver(started) instanceof Consumer<ServerCall.Listener<Q>> event) {
            try {
                scope.enter(() -> event.accept(started));
            } catch (RuntimeException e) {
                failure = Objects.requireNonNullElse(failure, e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Takes the next buffered event. If there is none, ends the buffering in the same step.
    private synchronized @Nullable Consumer<ServerCall.Listener<Q>> takeOrHandOver(ServerCall.Listener<Q> started) {
        if (events.isEmpty()) {
            handler = started;
        }
        return events.poll();
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> target;
        synchronized (this) {
            target = handler;
            if (target == null) {
                events.add(event);
                return;
            }
        }
        event.accept(target);
    }

    @Override
    public void onMessage(Q message) {
        pass(each -> each.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        // The service cleans up outside of the scope, so that its work is not cancelled with the call.
        pass(each -> WorkScope.ofTasks("end of a gRPC call").enter(each::onCancel));
    }

    @Override
    public void onComplete() {
        pass(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        pass(ServerCall.Listener::onReady);
    }
}
