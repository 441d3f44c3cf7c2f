package io.althing.client.rpc;

import io.althing.api.mapping.StageFailures;
import io.althing.client.log.UserCode;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.Metadata;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches the authentication token. It is fetched with the first request, and again when a member
/// rejects it. Requests in the meantime wait for the same fetch.
final class TokenCache {
    private static final System.Logger LOG = System.getLogger(TokenCache.class.getName());

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /// The token for a cluster without authentication.
    private static final String NOT_NEEDED = "";

    private final ClientSettings.Login login;
    private final Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> authenticate;
    private final AtomicReference<@Nullable CompletableFuture<String>> current = new AtomicReference<>();

    TokenCache(
            ClientSettings.Login login,
            Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> authenticate) {
        this.login = login;
        this.authenticate = authenticate;
    }

    static void write(Metadata headers, String token) {
        if (!token.equals(NOT_NEEDED)) {
            headers.put(TOKEN, token);
        }
    }

    /// Returns the token if it is known, or null if it must be fetched.
    @Nullable
    String now() {
        CompletableFuture<String> held = current.get();
        return held != null && held.isDone() && !held.isCompletedExceptionally() ? held.join() : null;
    }

    /// Fetches a token, unless one other than `refused` is known or being fetched. Calls `then`
    /// with the token or the failure.
    void renew(@Nullable String refused, BiConsumer<@Nullable String, @Nullable Throwable> then) {
        CompletableFuture<String> held = current.get();
        boolean isStale = held == null
                || held.isCompletedExceptionally()
                || (held.isDone() && held.join().equals(refused));
        if (isStale) {
            CompletableFuture<String> fresh = new CompletableFuture<>();
            if (current.compareAndSet(held, fresh)) {
                fetch(fresh);
                held = fresh;
            } else {
                held = current.get();
            }
        }
        if (held == null) {
            throw new IllegalStateException("a token is never removed");
        }
        StageFailures.logFailure(held.whenComplete((token, failure) -> then.accept(token, failure)));
    }

    private void fetch(CompletableFuture<String> fresh) {
        Supplier<String> bearerToken = login.bearerToken();
        if (bearerToken != null) {
            try {
                fresh.complete(bearerToken.get().strip());
            } catch (Throwable e) {
                Throwable failure = UserCode.printable(e);
                LOG.log(System.Logger.Level.WARNING, "the supplier of the bearer token failed", failure);
                fresh.completeExceptionally(failure);
            }
            return;
        }
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(login.user())
                .setPassword(login.password())
                .build();
        StageFailures.logFailure(authenticate.apply(request).whenComplete((response, failure) -> {
            if (failure == null) {
                fresh.complete(response.getToken());
            } else if (isAuthOff(failure)) {
                fresh.complete(NOT_NEEDED);
            } else {
                fresh.completeExceptionally(failure);
            }
        }));
    }

    private static boolean isAuthOff(Throwable failure) {
        String text = failure.getMessage();
        return text != null
                && text.startsWith(RequestDescription.LOGIN)
                && text.contains("authentication is not enabled");
    }
}
