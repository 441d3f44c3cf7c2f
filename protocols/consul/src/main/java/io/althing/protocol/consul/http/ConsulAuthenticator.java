package io.althing.protocol.consul.http;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.feature.consul.state.acl.AclView;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.CacheFirstReads;
import io.althing.store.auth.Caller;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Determines the user of a request from its token. The token can be the secret of an ACL token,
/// the token from a login, or `user:password`.
public final class ConsulAuthenticator {
    private final Member member;
    private final CacheFirstReads reads;
    private final ClientAuthentication authentication;
    private final TokenCallers callers;

    public ConsulAuthenticator(ProtocolContext context) {
        this.member = context.member();
        this.reads = context.cacheFirstReads();
        this.authentication = context.authentication("consul");
        this.callers = new TokenCallers(member, authentication);
    }

    /// Authenticates a request, and calls one of the two callbacks once, now or later.
    ///
    /// @param token the request's token, or an empty string if it has none
    /// @param then receives the user
    /// @param refused receives the error if the token is not valid, or the route does not admit its
    ///     user
    void find(
            RouteAccess access,
            String token,
            ClientConnection client,
            Consumer<Caller> then,
            Consumer<ApiException> refused) {
        Background.logFailure(identify(access, token.equals(AclToken.ANONYMOUS_SECRET) ? "" : token, client)
                .thenCompose(this::loadPermissions)
                .whenComplete((caller, error) -> {
                    if (error == null) {
                        then.accept(caller);
                    } else {
                        refused.accept(errorOf(error, token));
                    }
                }));
    }

    /// Brings the caller's permissions into the store's cache, so that the checks of the request
    /// need not wait for the disk on an event loop.
    private CompletableFuture<Caller> loadPermissions(Caller caller) {
        String user = caller.user();
        return user == null
                ? CompletableFuture.completedFuture(caller)
                : reads.read(caller, () -> member.store().auth().allPermissions(user))
                        .thenApply(_ -> caller);
    }

    private CompletableFuture<Caller> identify(RouteAccess access, String token, ClientConnection client) {
        if (token.isEmpty() || token.contains(":") || !member.store().auth().isEnabled()) {
            return callers.find(access, token, client);
        }
        return holderOf(token)
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(authentication.require(access, known.get(), client.meter()))
                        : identifyUnknown(access, token, client));
    }

    /// Identifies a token that is not the secret of an ACL token in this member's state.
    private CompletableFuture<Caller> identifyUnknown(RouteAccess access, String token, ClientConnection client) {
        return callers.find(access, token, client).exceptionallyCompose(error -> {
            if (RequestErrors.kindOf(error) != ErrorKind.UNAUTHENTICATED) {
                return CompletableFuture.failedFuture(error);
            }
            // Catch up with the leader and look again: the token may just have been created through another member.
            var read = new CompletableFuture<Outcome<?>>();
            member.awaitLinearizable(read::complete);
            return read.thenCompose(outcome -> holderOf(token)
                    .thenApply(known -> authentication.require(
                            access,
                            known.orElseThrow(() -> outcome instanceof Outcome.Answered<?>
                                    ? unknown(token, client)
                                    : RequestErrors.noLeader()),
                            client.meter())));
        });
    }

    private RequestException unknown(String token, ClientConnection client) {
        // The platform has already reported a wrong access token.
        if (!AccessTokens.isSecret(token)) {
            authentication.loginFailed("", client.address());
        }
        return RequestErrors.invalidToken();
    }

    /// Returns the user of the ACL token with this secret. The user must still exist, so that an
    /// operator can revoke a token by deleting its user.
    private CompletableFuture<Optional<Caller>> holderOf(String secret) {
        return reads.read(Caller.ANONYMOUS, () -> {
            var store = member.store();
            return new AclView(store.keys(ConsulModule.NUMBER))
                    .accessorOf(secret, member.majorityClock().millis())
                    .map(AclToken::userOf)
                    .map(store.auth()::vouchedFor)
                    // A user from feature level 1 has the id 0.
                    .filter(caller -> caller.proof().userId() == 0
                            || caller.proof().userId() == AclToken.userIdOf(AclToken.hash(secret)));
        });
    }

    private static ApiException errorOf(Throwable error, String token) {
        return switch (RequestErrors.kindOf(error)) {
            case UNAVAILABLE -> new ApiException(500, "No cluster leader");
            case RESOURCE_EXHAUSTED ->
                new ApiException(429, RequestErrors.messageOf(error).replaceFirst("^\\w+: ", ""));
            case PERMISSION_DENIED -> ApiException.permissionDenied();
            default -> token.isEmpty() ? ApiException.permissionDenied() : new ApiException(403, "ACL not found");
        };
    }
}
