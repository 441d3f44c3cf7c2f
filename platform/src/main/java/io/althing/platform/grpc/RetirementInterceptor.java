package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/// Ends the streams and waiting calls at a cluster that has handed the role of the primary to its
/// standby. The data of such a *retired* cluster no longer changes, so they would wait for ever.
/// Calls that only root may make are not ended, because an operator needs them to save the
/// cluster's data and to change its role.
///
/// @param onChange registers a task that runs after the role has changed, and returns an action
///     that unregisters it
public record RetirementInterceptor(GrpcMethodPolicy policy, Member member, UnaryOperator<Runnable> onChange)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean waits = call.getMethodDescriptor().getType() == MethodType.UNARY
                ? policy.isBlocking(method)
                : !policy.isFiniteStream(method);
        if (!waits || policy.accessOf(method) == RouteAccess.ROOT) {
            return next.startCall(call, headers);
        }
        if (member.store().sites().isRetired()) {
            close(call, RequestErrors.of(member.notPrimary()));
            return new ServerCall.Listener<>() {};
        }
        var endable = new EndableCall<>(call);
        var isEnded = new AtomicBoolean();
        Runnable check = () -> {
            if (member.store().sites().isRetired() && !isEnded.getAndSet(true)) {
                // The call may have taken effect: a request for a lock waits on at the new primary.
                close(endable, RequestErrors.retired(member.store().sites().refusal()));
            }
        };
        var listener = new SimpleForwardingServerCallListener<>(next.startCall(endable, headers)) {
            @Override
            public void onComplete() {
                // A handler that has not closed its call releases its resources only after a cancellation.
                if (isEnded.get()) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
        Runnable unregister = onChange.apply(check);
        check.run();
        return EndableCall.releasing(listener, unregister);
    }

    private static void close(ServerCall<?, ?> call, RequestException error) {
        call.close(GrpcErrors.status(error), GrpcErrors.trailers(error));
    }
}
