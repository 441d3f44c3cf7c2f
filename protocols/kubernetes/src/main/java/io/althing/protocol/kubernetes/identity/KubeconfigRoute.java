package io.althing.protocol.kubernetes.identity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.OwnPorts;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The HTTP route from which `ctl kubeconfig` gets the Kubernetes port, the certificate and a
/// token. It is served on the normal client port, which `ctl` already trusts.
public record KubeconfigRoute(ProtocolContext context, SignedTokens tokens) {
    private static final long LIFE_SECONDS_DEFAULT = 30 * 24 * 3600;

    public HttpRoute route() {
        var callers = new TokenCallers(context.member(), context.authentication("kubernetes"));
        return callers.route(
                "POST", "/kubernetes/kubeconfig", RouteAccess.USER, TokenCallers::token, (exchange, caller) -> {
                    String uri = exchange.request().uri();
                    Map<String, List<String>> query = UrlEncoding.parameters(uri.substring(uri.indexOf('?') + 1));
                    ClientRoute route = exchange.route();
                    context.blockingExecutor().execute(() -> {
                        try {
                            exchange.respondJson(
                                    200, describe(caller, query, route).toString());
                        } catch (RuntimeException e) {
                            ApiStatusException error = StatusResponses.of(e);
                            exchange.respond(error.code(), error.getMessage() + "\n");
                        }
                    });
                });
    }

    private ObjectNode describe(Caller caller, Map<String, List<String>> query, ClientRoute route) {
        ObjectNode access = credentials(caller, query);
        OwnPorts ports = context.shared(OwnPorts.class, _ -> {
            throw new IllegalStateException("the server has not provided its ports");
        });
        ServerAddress address = Addresses.of(context)
                .otherPort("kubernetes")
                .own(route)
                .orElseThrow(() -> ApiStatusException.badRequest("the Kubernetes port of this member is closed, or"
                        + " listens only on loopback: change --listen or --kubernetes-listen-urls"));
        access.put("member", context.member().status().name())
                .put("host", address.urlHost())
                .put("port", address.port())
                .put("path", address.path());
        X509Certificate certificate = ports.certificates().join().getFirst();
        try {
            return access.put("certificate", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was read can be written", e);
        }
    }

    private ObjectNode credentials(Caller caller, Map<String, List<String>> query) {
        AuthState auth = context.member().store().auth();
        String own = Objects.requireNonNullElse(caller.user(), "");
        String name = query.getOrDefault("user", List.of(own)).getFirst();
        long lifeSeconds = Long.parseLong(query.getOrDefault("ttl", List.of(Long.toString(LIFE_SECONDS_DEFAULT)))
                .getFirst());
        if (lifeSeconds < 1 || lifeSeconds > SignedTokens.LIFE_SECONDS_MAX) {
            throw ApiStatusException.badRequest("a token can be valid for 1 second to 365 days");
        }
        if (!auth.isEnabled() && !name.isEmpty()) {
            throw ApiStatusException.badRequest(
                    "authentication is off, so users have no tokens: turn it on with `ctl auth enable`");
        }
        if (!auth.isEnabled()) {
            return ObjectJson.object();
        }
        if (caller.isAnonymous() || !auth.knows(caller)) {
            throw StatusResponses.unauthorized("authentication is on: log in with --user");
        }
        if (!name.equals(own) && RouteAccess.ROOT.check(auth, caller) != null) {
            throw new ApiStatusException(403, "Forbidden", "a token for another user needs the role root");
        }
        User user = auth.user(name);
        if (user == null) {
            throw ApiStatusException.badRequest("there is no user " + name + ": add it with `ctl user add`");
        }
        if (user.logins().isOfProvider() && !name.equals(own)) {
            throw ApiStatusException.badRequest("a user from single sign-on gets its own file, after `ctl login`");
        }
        // A caller that has logged in with a token must not get a credential that outlasts that token.
        long accessToken = name.equals(own) ? caller.token() : 0;
        var token = tokens.ofUser(user, accessToken, lifeSeconds);
        long expiresMillis = user.logins().token(accessToken) instanceof AccessToken used
                ? Math.min(used.expiresMillis(), token.expiresMillis())
                : token.expiresMillis();
        return ObjectJson.object()
                .put("user", name)
                .put("token", token.text())
                .put("expires", Timestamps.seconds(expiresMillis));
    }
}
