package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.platform.grpc.DeferredCall;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/// Enforces the part of a method's declared permission that does not depend on the request: a login,
/// or the role root.
public final class AccessInterceptor implements ServerInterceptor {
    private final GrpcMethodPolicy policy;
    private final Member member;

    public AccessInterceptor(GrpcMethodPolicy policy, Member member) {
        this.policy = policy;
        this.member = member;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        RouteAccess access = policy.accessOf(method);
        Caller caller = AuthenticationInterceptor.currentCaller();
        if (policy.reportsTokenError(method) || check(access, caller) == null) {
            return next.startCall(call, headers);
        }
        var deferred = new DeferredCall<>(call, headers, next);
        Runnable decide = () -> {
            Failure failure = check(access, caller);
            if (failure == null) {
                deferred.start();
            } else {
                deferred.refuse(GrpcErrors.of(failure).getStatus());
            }
        };
        if (member.status().leaderId() == 0) {
            decide.run();
        } else {
            // Another member may have acknowledged a new role, or the end of auth, a moment ago.
            member.awaitLinearizable(_ -> decide.run());
        }
        return deferred;
    }

    private @Nullable Failure check(RouteAccess access, Caller caller) {
        return access.check(member.store().auth(), caller);
    }
}
