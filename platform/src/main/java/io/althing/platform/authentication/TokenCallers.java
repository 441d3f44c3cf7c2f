package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.auth.Caller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;

/// Finds the user of a client that sends the same token with each request: that of a login, or
/// `user:password`. Any thread; never blocks.
public final class TokenCallers {
    private final Member member;
    private final ClientAuthentication authentication;
    private final PasswordLogins logins;

    public TokenCallers(Member member, ClientAuthentication authentication) {
        this.member = member;
        this.authentication = authentication;
        this.logins = new PasswordLogins(member, authentication);
    }

    /// Returns the user, or without a token that of the connection's certificate.
    ///
    /// @param token empty for none
    /// @param address IP address of the client
    /// @param certificateUser empty for none
    /// @return fails with a [StatusRuntimeException]: `UNAUTHENTICATED` if the token is not valid,
    ///     `RESOURCE_EXHAUSTED` after too many wrong passwords, `UNAVAILABLE` without a leader
    public CompletableFuture<Caller> find(String token, String address, String certificateUser) {
        int separator = token.indexOf(':');
        if (separator < 0 || !member.store().auth().isEnabled()) {
            try {
                boolean isNone = token.isEmpty() || separator >= 0;
                return CompletableFuture.completedFuture(authentication.caller(isNone ? null : token, certificateUser));
            } catch (StatusRuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        var result = new CompletableFuture<Caller>();
        String user = token.substring(0, separator);
        logins.check(user, token.substring(separator + 1), address, outcome -> {
            switch (outcome) {
                case Outcome.Answered<PasswordCheck>(var check) -> {
                    switch (check) {
                        case CORRECT -> result.complete(Caller.of(user));
                        case WRONG ->
                            result.completeExceptionally(error(Status.UNAUTHENTICATED, "wrong user or password"));
                        case THROTTLED ->
                            result.completeExceptionally(
                                    error(Status.RESOURCE_EXHAUSTED, "too many wrong passwords: try again later"));
                    }
                }
                case Outcome.Unavailable<PasswordCheck>(var reason, var _) ->
                    result.completeExceptionally(GrpcErrors.of(reason));
            }
        });
        return result;
    }

    private static StatusRuntimeException error(Status status, String text) {
        return status.withDescription("althing: " + text).asRuntimeException();
    }
}
