package io.althing.platform.sso;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonTrees;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.IdTokens;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The HTTP routes with which the console and `ctl login` run the authorisation code flow with
/// PKCE. docs/operate/single-sign-on.md describes the requests.
///
/// The client keeps the state and the verifier of its sign-in, and compares the state that the
/// provider returns. So a member stores nothing for a client without a login, any member can finish
/// a sign-in, and no member ever redirects a browser.
public final class SingleSignOn {
    public static final List<ProtocolSetting<?>> SETTINGS = ProviderOptions.SETTINGS;

    /// All other settings need the issuer.
    public static final Map<ProtocolSetting<?>, ProtocolSetting<?>> PREREQUISITES = SETTINGS.stream()
            .filter(setting -> !setting.equals(ProviderOptions.ISSUER))
            .collect(Collectors.toUnmodifiableMap(setting -> setting, _ -> ProviderOptions.ISSUER));

    private static final int BODY_BYTES_MAX = 16 << 10;

    /// Null if single sign-on is off.
    private final @Nullable SignIns signIns;

    private SingleSignOn(@Nullable SignIns signIns) {
        this.signIns = signIns;
    }

    /// Reads the settings. If they name a provider, the member accepts its ID tokens from now on.
    ///
    /// @throws IOException if the settings are incomplete, or a file cannot be read
    public static SingleSignOn start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        ProviderOptions options = ProviderOptions.of(settings);
        if (options == null) {
            return new SingleSignOn(null);
        }
        String authorities = settings.get(ProviderOptions.CA_FILE);
        context.certificates().addFile("oidc-provider", authorities.isEmpty() ? null : Path.of(authorities));
        var signIns = new SignIns(context, options);
        context.provide(IdTokens.class, signIns);
        return new SingleSignOn(signIns);
    }

    public List<HttpRoute> routes() {
        return List.of(
                HttpRoute.ofPublic("POST", "/sso/status", exchange -> {
                    var status = JsonTrees.object().put("enabled", signIns != null);
                    respond(exchange, 200, status);
                }),
                HttpRoute.ofPublic("POST", "/sso/begin", exchange -> serve(exchange, this::begin)),
                HttpRoute.ofPublic("POST", "/sso/finish", exchange -> serve(exchange, this::finish)));
    }

    private CompletableFuture<ObjectNode> begin(ObjectNode request, String address) {
        return enabled().begin(redirect(request), address).thenApply(challenge -> {
            return JsonTrees.object()
                    .put("url", challenge.url().toString())
                    .put("state", challenge.state())
                    .put("verifier", challenge.verifier());
        });
    }

    private CompletableFuture<ObjectNode> finish(ObjectNode request, String address) {
        return enabled()
                .finish(text(request, "code"), text(request, "verifier"), redirect(request), address)
                .thenApply(session -> {
                    return JsonTrees.object()
                            .put("user", session.user())
                            .put("token", session.secret())
                            .put("expires_millis", session.expiresMillis());
                });
    }

    private SignIns enabled() {
        if (signIns == null) {
            throw ErrorKind.FAILED_PRECONDITION.because(
                    "single sign-on is off at this member, which has no --oidc-issuer");
        }
        return signIns;
    }

    /// The provider compares the address with those that its administrator has registered.
    private static URI redirect(ObjectNode request) {
        URI url = URI.create(text(request, "redirect_uri"));
        if (url.getHost() == null
                || url.getFragment() != null
                || !String.valueOf(url.getScheme()).matches("https?")) {
            throw new IllegalArgumentException("redirect_uri must be an http or https URL without a fragment");
        }
        return url;
    }

    private static String text(ObjectNode request, String name) {
        if (request.get(name) instanceof JsonNode value
                && JsonTrees.isScalar(value)
                && !value.asText().isBlank()) {
            return value.asText();
        }
        throw new IllegalArgumentException("the request lacks the text " + name);
    }

    private static void serve(
            HttpExchange exchange, BiFunction<ObjectNode, String, CompletableFuture<ObjectNode>> handler) {
        CompletableFuture<ObjectNode> result;
        try {
            result = handler.apply(body(exchange), exchange.client().address());
        } catch (IllegalArgumentException | RequestException e) {
            result = CompletableFuture.failedFuture(e);
        }
        Background.logFailure(result.thenAccept(response -> respond(exchange, 200, response))
                .exceptionally(failure -> {
                    RequestException error = RequestErrors.of(failure);
                    var response = JsonTrees.object()
                            .put("message", RequestErrors.plainText(error).replaceFirst("^althing: ", ""));
                    respond(exchange, error.kind().httpStatus(), response);
                    return null;
                }));
    }

    private static ObjectNode body(HttpExchange exchange) {
        var content = exchange.request().content();
        try {
            if (content.readableBytes() <= BODY_BYTES_MAX
                    && JsonText.ofRequest(content.toString(StandardCharsets.UTF_8))
                                    .tree()
                            instanceof ObjectNode object) {
                return object;
            }
        } catch (InvalidJsonException _) {
            // The exception below reports the invalid body.
        }
        throw new IllegalArgumentException("the body must be a JSON object of at most " + BODY_BYTES_MAX + " bytes");
    }

    private static void respond(HttpExchange exchange, int status, ObjectNode body) {
        var response = HttpExchange.response(
                status, "application/json", Unpooled.copiedBuffer(JsonTrees.write(body), StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        exchange.respond(response);
    }
}
