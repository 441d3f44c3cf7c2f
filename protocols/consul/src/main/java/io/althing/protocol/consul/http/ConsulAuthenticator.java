package io.althing.protocol.consul.http;

import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.grpc.Status;
import java.util.function.Consumer;

/// Finds the user of a request by its token: that of a login, or `user:password`.
public final class ConsulAuthenticator {
    private final TokenCallers callers;

    public ConsulAuthenticator(ProtocolContext context) {
        this.callers = new TokenCallers(context.member(), context.authentication("consul"));
    }

    /// @param token empty for none
    /// @param then called once, now or later
    /// @param refused called instead if the token is not valid, or the route does not admit its user
    void find(
            RouteAccess access,
            String token,
            ClientConnection client,
            Consumer<Caller> then,
            Consumer<ApiException> refused) {
        callers.find(access, token, client).whenComplete((caller, error) -> {
            if (error == null) {
                then.accept(caller);
            } else {
                refused.accept(errorOf(error, token));
            }
        });
    }

    private static ApiException errorOf(Throwable error, String token) {
        return switch (Status.fromThrowable(error).getCode()) {
            case UNAVAILABLE -> new ApiException(500, "No cluster leader");
            case RESOURCE_EXHAUSTED ->
                new ApiException(
                        429,
                        String.valueOf(Status.fromThrowable(error).getDescription())
                                .replaceFirst("^\\w+: ", ""));
            case PERMISSION_DENIED -> ApiException.permissionDenied();
            default -> token.isEmpty() ? ApiException.permissionDenied() : new ApiException(403, "ACL not found");
        };
    }
}
