package io.althing.protocol.nacos.http;

import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.CheckedPassword;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Handles a login, which exchanges the password of one of the cluster's users for a token.
record Login(ProtocolContext context) {
    /// The placeholder token that a login returns while authentication is off. Any token is
    /// accepted then.
    private static final String NO_TOKEN = "authentication-is-off";

    CompletableFuture<NacosHttpResponse> respond(NacosHttpRequest call) {
        String name = call.parameter("username");
        if (context.authentication("nacos").ignoresPassword()) {
            return CompletableFuture.completedFuture(answer(NO_TOKEN, name));
        }
        String password = call.parameter("password");

        var result = new CompletableFuture<NacosHttpResponse>();
        context.authentication("nacos").checkPassword(name, call.client().address(), password, outcome -> {
            try {
                result.complete(answer(name, outcome));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private NacosHttpResponse answer(String name, Outcome<CheckedPassword> outcome) {
        return switch (outcome) {
            case Outcome.Unavailable<CheckedPassword> unavailable -> throw RequestErrors.of(unavailable);
            case Outcome.Answered<CheckedPassword>(CheckedPassword(var check, var caller)) ->
                switch (check) {
                    case CORRECT -> {
                        AuthState auth = context.member().store().auth();
                        User user = auth.user(name);
                        yield user == null || !auth.knows(caller)
                                ? wrong()
                                : answer(context.tokenProvider().issue(auth, user, caller.token()), name);
                    }
                    case WRONG -> wrong();
                    case THROTTLED ->
                        NacosHttpResponse.text(
                                429, "too many wrong passwords from this address: try again in a minute");
                };
        };
    }

    private static NacosHttpResponse wrong() {
        return NacosHttpResponse.text(403, "the user name or the password is wrong");
    }

    private NacosHttpResponse answer(String token, String name) {
        return NacosHttpResponse.json(Map.ofEntries(
                Map.entry(NacosAuthenticator.TOKEN, token),
                Map.entry("tokenTtl", context.options().tokenLife().toSeconds()),
                Map.entry("globalAdmin", name.equals(User.ROOT)),
                Map.entry("username", name)));
    }
}
