package io.althing.platform.grpc;

import io.althing.platform.activity.RequestActivity;
import io.althing.platform.permission.RouteAccess;
import java.util.Map;

/// Tells the shared gRPC interceptors how to treat each method of a protocol. By default a method
/// needs the role root, and is served only by a voting member that has caught up. A protocol
/// overrides these defaults for individual methods.
///
/// Each `method` is a full gRPC name: `package.Service/Method`.
public interface GrpcMethodPolicy {
    /// Returns whether the method is a login. A login checks a password itself, so it gets the
    /// client's address, and its token is not checked.
    default boolean isLogin(String method) {
        return false;
    }

    /// Returns who may call each method. The member refuses to start if a method is missing from
    /// this map. A public method may be called even with an expired token.
    default Map<String, RouteAccess> access() {
        return Map.of();
    }

    default RouteAccess accessOf(String method) {
        return access().getOrDefault(method, RouteAccess.ROOT);
    }

    /// Returns whether the method reports an invalid token or a missing login inside its stream. If
    /// so, the interceptors do not end the call for these errors.
    default boolean reportsTokenError(String method) {
        return false;
    }

    /// Returns whether the method needs the origin of a call (time, member and client address), for
    /// example to record it in the audit log.
    default boolean isAudited(String method) {
        return false;
    }

    /// Returns whether the method is served even before the member has applied everything that was
    /// committed when it started.
    default boolean isAllowedBeforeCatchUp(String method) {
        return false;
    }

    /// Returns whether operators need the method to examine a member that has lost its majority.
    /// Such a member serves the method from its last known state, even if it is a learner or has
    /// not caught up, and accepts the token of a diagnosis login for it. The method must change
    /// nothing, and must return no data of users.
    default boolean isForDiagnosis(String method) {
        return false;
    }

    /// Returns whether the method is served while a command of the log blocks this member, because
    /// an operator needs it to find and skip that command.
    default boolean isAllowedWhileBlocked(String method) {
        return false;
    }

    /// Returns whether the method is served in the first seconds of a new cluster. That is safe
    /// only if it sends no requests to state machine modules, which the cluster still refuses then.
    default boolean isAllowedBeforeModules(String method) {
        return false;
    }

    /// Returns whether a learner, which is a member without a vote, serves the method.
    default boolean isAllowedOnLearner(String method) {
        return false;
    }

    /// Returns whether a learner serves those requests of the method for which [#isLocalRead] is
    /// true.
    default boolean mayReadLocally(String method) {
        return false;
    }

    /// Returns whether a request is a read that a member can answer from its own state, without a
    /// majority.
    default boolean isLocalRead(Object request) {
        return false;
    }

    /// Returns whether the method only renews or releases a lease or a session. Such calls have a
    /// separate rate limit, so that the user's other requests cannot starve them.
    default boolean isRenewal(String method) {
        return false;
    }

    /// Returns whether the method waits on purpose. Its calls are never listed as slow requests.
    default boolean isBlocking(String method) {
        return false;
    }

    /// Returns whether the method streams a result that ends by itself, and waits for no changes.
    default boolean isFiniteStream(String method) {
        return false;
    }

    /// Reports the names that a request reads or writes, for the views of who uses what. It is
    /// called before the permission is checked, and not for a stream of requests.
    default void describe(String method, Object request, RequestActivity activity) {}
}
