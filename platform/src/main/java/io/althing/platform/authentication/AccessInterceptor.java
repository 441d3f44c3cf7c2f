package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.DeferredCall;
import io.althing.platform.grpc.EndableCall;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.Revocations;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/// Refuses a gRPC call unless the caller has the access level that the method declares: a login, or
/// the role root. It also ends an open stream when its caller loses that level. Permissions for
/// individual keys are checked later, by the service or the store.
public record AccessInterceptor(GrpcMethodPolicy policy, Member member, Revocations revocations)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        RouteAccess access = policy.accessOf(method);
        Caller caller = AuthenticationInterceptor.currentCaller();
        ServerCallHandler<Q, A> admitted =
                call.getMethodDescriptor().getType() == MethodType.UNARY ? next : guarded(next, access, caller);
        if (check(access, caller) == null) {
            return admitted.startCall(call, headers);
        }
        if (policy.reportsTokenError(method)) {
            return next.startCall(call, headers);
        }
        var deferred = new DeferredCall<>(call, headers, admitted);
        Runnable decide = () -> {
            Failure failure = check(access, caller);
            if (failure == null) {
                deferred.start();
            } else {
                deferred.refuse(GrpcErrors.status(RequestErrors.of(failure)));
            }
        };
        if (member.status().leaderId() == 0 || member.condition().apply().isMajorityBlocked) {
            decide.run();
        } else {
            // Read the latest state before refusing. Through another member, the caller may just have been granted
            // a role, or authentication may just have been turned off.
            member.awaitLinearizable(_ -> decide.run());
        }
        return deferred;
    }

    private <Q, A> ServerCallHandler<Q, A> guarded(ServerCallHandler<Q, A> next, RouteAccess access, Caller caller) {
        return (call, headers) -> {
            var endable = new EndableCall<>(call);
            ServerCall.Listener<Q> listener = next.startCall(endable, headers);
            return EndableCall.releasing(
                    listener,
                    revocations.guard(
                            caller,
                            (_, _) -> check(access, caller),
                            failure ->
                                    endable.close(GrpcErrors.status(RequestErrors.revoked(failure)), new Metadata())));
        };
    }

    private @Nullable Failure check(RouteAccess access, Caller caller) {
        return access.check(member.store().auth(), caller);
    }
}
