package io.althing.protocol.rocketmq.client;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.HttpStatus;
import io.althing.store.auth.Caller;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Objects;

/// Shows the secret of a user, on the client port. Only the user itself and root see it.
public final class AccessKeyPage {
    private static final String PATH = "/rocketmq/access-keys";

    private final Member member;
    private final TokenCallers callers;

    public AccessKeyPage(ProtocolContext context) {
        this.member = context.member();
        this.callers = new TokenCallers(member, context.authentication());
    }

    public HttpRoute route() {
        return new HttpRoute("GET", PATH, this::respond);
    }

    private void respond(HttpExchange exchange) {
        String path = new QueryStringDecoder(exchange.request().uri()).path();
        if (path.length() <= PATH.length() + 1) {
            exchange.respond(404, "send GET " + PATH + "/USER\n");
            return;
        }
        String token = exchange.request().headers().get(HttpHeaderNames.AUTHORIZATION);
        callers.find(
                        Objects.requireNonNullElse(token, ""),
                        exchange.client().address(),
                        exchange.client().certificateUser())
                .thenApply(caller -> secret(caller, path.substring(PATH.length() + 1)))
                .whenComplete((secret, failure) -> {
                    if (failure == null) {
                        exchange.respond(200, secret + "\n");
                    } else {
                        var error = GrpcErrors.of(failure).getStatus();
                        exchange.respond(HttpStatus.of(error.getCode()), error.getDescription() + "\n");
                    }
                });
    }

    private String secret(Caller caller, String name) {
        if (!member.store().auth().isEnabled()) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("authentication is off: clients need no access key")
                    .asRuntimeException();
        }
        if (!name.equals(caller.user())) {
            GrpcErrors.throwIfFailed(member.store().authorizer().checkRoot(caller));
        }
        var user = member.store().auth().user(name);
        if (user == null || !user.hasPassword()) {
            throw Status.NOT_FOUND
                    .withDescription("there is no user " + name + " with a password")
                    .asRuntimeException();
        }
        return SigningSecrets.secretOf(user);
    }
}
