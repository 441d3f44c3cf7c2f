package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Finds the user of a client that sends the same token with each request: that of a login, or
/// `user:password`. Any thread; never blocks.
public final class TokenCallers {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    private final Member member;
    private final ClientAuthentication authentication;
    private final PasswordLogins logins;

    public TokenCallers(Member member, ClientAuthentication authentication) {
        this.member = member;
        this.authentication = authentication;
        this.logins = new PasswordLogins(member, authentication);
    }

    /// Returns a route of the client port whose handler gets only the callers that it admits. Others get an
    /// error as plain text.
    ///
    /// @param token reads the token of a request, as [#token] does
    /// @param handler can run on another thread than the event loop
    public HttpRoute route(
            String method,
            String path,
            RouteAccess access,
            Function<HttpHeaders, String> token,
            BiConsumer<HttpExchange, Caller> handler) {
        return new HttpRoute(method, path, access, exchange -> {
            var request = exchange.request();
            var client = exchange.client();
            var found = find(access, token.apply(request.headers()), client);
            request.retain();
            Background.logFailure(found.thenAccept(caller -> handler.accept(exchange, caller))
                    .whenComplete((_, failure) -> {
                        request.release();
                        if (failure != null) {
                            RequestException error = RequestErrors.of(failure);
                            exchange.respond(error.kind().httpStatus(), error.getMessage() + "\n");
                        }
                    }));
        });
    }

    /// Returns the token in the header `Authorization`: by itself, after `Bearer`, or as the user and the
    /// password of `Basic`. Empty for none.
    public static String token(HttpHeaders headers) {
        String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        if (!authorization.startsWith(BASIC)) {
            return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization;
        }
        try {
            return new String(
                    Base64.getDecoder().decode(authorization.substring(BASIC.length())), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            // It is refused like any other token that is not valid.
            return authorization;
        }
    }

    /// Returns the user, or without a token that of the connection's certificate, if the route admits it.
    ///
    /// @param token empty for none
    /// @return fails with a [RequestException]: `UNAUTHENTICATED` if the token is not valid,
    ///     `RESOURCE_EXHAUSTED` after too many wrong passwords, `UNAVAILABLE` without a leader, or as
    ///     [ClientAuthentication#require]
    public CompletableFuture<Caller> find(RouteAccess access, String token, ClientConnection client) {
        return identify(token, client.address(), client.certificateUser())
                .thenApply(caller -> authentication.require(access, caller, client.meter()));
    }

    private CompletableFuture<Caller> identify(String token, String address, String certificateUser) {
        int separator = token.indexOf(':');
        if (separator < 0 || !member.store().auth().isEnabled()) {
            try {
                boolean isNone = token.isEmpty() || separator >= 0;
                return CompletableFuture.completedFuture(authentication.caller(isNone ? null : token, certificateUser));
            } catch (RequestException e) {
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
                            result.completeExceptionally(error(ErrorKind.UNAUTHENTICATED, "wrong user or password"));
                        case THROTTLED ->
                            result.completeExceptionally(
                                    error(ErrorKind.RESOURCE_EXHAUSTED, "too many wrong passwords: try again later"));
                    }
                }
                case Outcome.Unavailable<PasswordCheck>(var reason, var _) ->
                    result.completeExceptionally(RequestErrors.of(reason));
            }
        });
        return result;
    }

    private static RequestException error(ErrorKind kind, String text) {
        return new RequestException(kind, "althing: " + text);
    }
}
