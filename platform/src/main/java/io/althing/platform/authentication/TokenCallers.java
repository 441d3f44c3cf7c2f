package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.CertificateUser;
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

/// Identifies the caller of an HTTP request by the credential that comes with each request. The
/// credential, called the token here, is a login token, an access token, an ID token or
/// `user:password`. Thread-safe. No method blocks.
public final class TokenCallers {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    /// The user name with which a client that can send only a password, such as Terraform, sends a
    /// bearer token.
    private static final String BEARER_USER = "bearer";

    private final ClientAuthentication authentication;
    private final PasswordLogins logins;

    public TokenCallers(Member member, ClientAuthentication authentication) {

        this.authentication = authentication;
        this.logins = new PasswordLogins(member, authentication);
    }

    /// Creates a route on the client port that authenticates each request and enforces `access`.
    /// The handler is called only for admitted callers; others get an error as plain text.
    ///
    /// @param token extracts the token from the request's headers; [#token] is the usual choice
    /// @param handler may run on a thread other than the event loop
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

    /// Extracts the token from the `Authorization` header. The header may hold the token alone or
    /// after `Bearer`. For `Basic`, the result is `user:password`. Returns an empty string if there
    /// is no such header.
    public static String token(HttpHeaders headers) {
        String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        if (!authorization.startsWith(BASIC)) {
            return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization;
        }
        try {
            return new String(
                    Base64.getDecoder().decode(authorization.substring(BASIC.length())), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            // Return the malformed header as it is. It is then refused like any other invalid token.
            return authorization;
        }
    }

    /// Identifies the caller, and checks that it has the required access level. Without a token,
    /// the caller is the user of the connection's certificate, or anonymous.
    ///
    /// @param token the request's token; empty if it has none
    /// @return the caller. The future fails with a [RequestException]: `UNAUTHENTICATED` if the
    ///     token is not valid, `RESOURCE_EXHAUSTED` after too many wrong passwords, `UNAVAILABLE`
    ///     without a leader, or an error of [ClientAuthentication#require]
    public CompletableFuture<Caller> find(RouteAccess access, String token, ClientConnection client) {
        return identify(token, client.address(), client.certificateUser())
                .thenApply(caller -> authentication.require(access, caller, client.meter()));
    }

    private CompletableFuture<Caller> identify(String token, String address, CertificateUser certificateUser) {
        int separator = token.indexOf(':');
        if (separator < 0 || authentication.ignoresPassword()) {
            boolean isNone = token.isEmpty() || separator >= 0;
            return authentication.identify(isNone ? null : token, certificateUser, address);
        }
        var result = new CompletableFuture<Caller>();
        String user = token.substring(0, separator);
        String password = token.substring(separator + 1);
        if (user.equals(BEARER_USER) && (AccessTokens.isSecret(password) || PasswordHasher.isTooLong(password))) {
            return authentication.identify(password, certificateUser, address);
        }
        logins.check(user, password, address, outcome -> {
            switch (outcome) {
                case Outcome.Answered<CheckedPassword>(var checked) -> {
                    switch (checked.check()) {
                        case CORRECT -> result.complete(checked.caller());
                        case WRONG ->
                            result.completeExceptionally(error(ErrorKind.UNAUTHENTICATED, "wrong user or password"));
                        case THROTTLED ->
                            result.completeExceptionally(
                                    error(ErrorKind.RESOURCE_EXHAUSTED, "too many wrong passwords: try again later"));
                    }
                }
                case Outcome.Unavailable<CheckedPassword> unavailable ->
                    result.completeExceptionally(RequestErrors.explained(unavailable));
            }
        });
        return result;
    }

    private static RequestException error(ErrorKind kind, String text) {
        return new RequestException(kind, "althing: " + text);
    }
}
