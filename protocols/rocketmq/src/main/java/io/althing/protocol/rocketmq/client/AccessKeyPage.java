package io.althing.protocol.rocketmq.client;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.QueryStringDecoder;

/// An HTTP endpoint on the client port that returns the secret with which a user's RocketMQ clients
/// sign requests. Only that user, its team's administrators and root may read the secret.
public final class AccessKeyPage {
    private static final String PATH = "/rocketmq/access-keys";

    private final Member member;
    private final TokenCallers callers;

    public AccessKeyPage(ProtocolContext context) {
        this.member = context.member();
        this.callers = new TokenCallers(member, context.authentication("rocketmq"));
    }

    public HttpRoute route() {
        return callers.route("GET", PATH, RouteAccess.USER, TokenCallers::token, this::respond);
    }

    private void respond(HttpExchange exchange, Caller caller) {
        String path = new QueryStringDecoder(exchange.request().uri()).path();
        if (path.length() <= PATH.length() + 1) {
            exchange.respond(404, "send GET " + PATH + "/USER\n");
            return;
        }
        exchange.respond(200, secret(caller, path.substring(PATH.length() + 1)) + "\n");
    }

    private String secret(Caller caller, String name) {
        if (!member.store().auth().isEnabled()) {
            throw ErrorKind.FAILED_PRECONDITION.because("authentication is off: clients need no access key");
        }
        if (caller.isAnonymous()) {
            throw ErrorKind.UNAUTHENTICATED.because("secrets are shown only after a login");
        }
        // This secret would outlast the token of the caller.
        if (!name.equals(caller.user()) || caller.token() != 0) {
            RequestErrors.throwIfFailed(member.store().authorizer().checkMaySeeSecret(caller, name));
        }
        var auth = member.store().auth();
        // A caller with an earlier password must not get the secret of the new one.
        RequestErrors.throwIfFailed(RouteAccess.USER.check(auth, caller));
        var user = auth.user(name);
        if (user == null || !user.hasPassword()) {
            throw ErrorKind.NOT_FOUND.because("there is no user " + name + " with a password");
        }
        return SigningSecrets.secretOf(user);
    }
}
