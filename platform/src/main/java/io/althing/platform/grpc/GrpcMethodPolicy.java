package io.althing.platform.grpc;

import com.google.protobuf.ByteString;
import io.althing.platform.permission.RouteAccess;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The exceptions that the interceptors of all gRPC services make for methods of a protocol. A
/// method without an exception needs the role root, a member that has caught up, and a voting member.
///
/// Methods are named as gRPC names them: `package.Service/Method`.
public interface GrpcMethodPolicy {
    /// Checks a password itself and needs the address of its client for that.
    default boolean isLogin(String method) {
        return false;
    }

    /// Who may call each method. A member does not start with a method that is missing here. A public
    /// method may be called with an expired token, too.
    default Map<String, RouteAccess> access() {
        return Map.of();
    }

    default RouteAccess accessOf(String method) {
        return access().getOrDefault(method, RouteAccess.ROOT);
    }

    /// Reports an invalid token, or a missing login, within its stream instead of ending the call.
    default boolean reportsTokenError(String method) {
        return false;
    }

    /// Changes the cluster itself and is recorded in the audit log.
    default boolean isAudited(String method) {
        return false;
    }

    /// Responds before the member has applied what was committed when it started.
    default boolean isAllowedBeforeCatchUp(String method) {
        return false;
    }

    /// Makes no requests to state machine modules, which a new cluster refuses in its first seconds.
    default boolean isAllowedBeforeModules(String method) {
        return false;
    }

    /// Responds on learners.
    default boolean isAllowedOnLearner(String method) {
        return false;
    }

    /// Responds on learners if [#isLocalRead] holds for its request.
    default boolean mayReadLocally(String method) {
        return false;
    }

    /// A read that needs no majority.
    default boolean isLocalRead(Object request) {
        return false;
    }

    /// Only keeps a lease or a session alive: the user's other requests must not use up its rate.
    default boolean isRenewal(String method) {
        return false;
    }

    /// Waits on purpose, and is never a slow request.
    default boolean isBlocking(String method) {
        return false;
    }

    /// The key that a request is about; null if it is about none.
    default @Nullable RequestKey keyOf(Object request) {
        return null;
    }

    /// @param key the key, or the first one of a range
    /// @param isPrefix whether the request is about more keys than this
    record RequestKey(ByteString key, boolean isPrefix, boolean isWrite) {}
}
