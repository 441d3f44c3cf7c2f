package io.althing.platform.nativeapi;

import io.althing.api.v1.MethodPolicy.Access;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.DeferredCall;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/// Enforces the part of a method's declared permission that does not depend on the request: a login,
/// or the role root.
final class AccessInterceptor implements ServerInterceptor {
    private final NativeMethods methods;
    private final Member member;

    AccessInterceptor(NativeMethods methods, Member member) {
        this.methods = methods;
        this.member = member;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Access access =
                methods.policy(call.getMethodDescriptor().getFullMethodName()).getAccess();
        Caller caller = AuthenticationInterceptor.currentCaller();
        if (check(access, caller) == null) {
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

    private @Nullable Failure check(Access access, Caller caller) {
        Authorizer authorizer = Authorizer.forReads(member.store().auth());
        return access == Access.ROOT ? authorizer.checkRoot(caller) : authorizer.checkAuthenticated(caller);
    }
}
