package io.althing.platform.sso;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.althing.node.metrics.LogThrottle;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The client of the OpenID provider: it builds requests to sign in, redeems codes, and verifies ID
/// tokens. It first calls the provider when a person signs in, so a member starts without it.
/// Thread-safe. Its methods may block, and fail with a [RequestException].
final class OpenIdProvider implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(OpenIdProvider.class.getName());

    @Limit(of = "wait for a response of the OpenID provider", per = Limit.Per.REQUEST, beyond = "the sign-in fails")
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// In each such period, the member fetches the provider's keys at most twice, and its
    /// configuration at most once. So tokens with made-up keys cannot make it flood the provider.
    private static final Duration FETCH_PERIOD = Duration.ofSeconds(5);

    /// How long a key is trusted after the provider has withdrawn it.
    private static final Duration KEYS_LIFE = Duration.ofMinutes(5);

    /// How long the last keys are used while the provider does not respond.
    private static final Duration OUTAGE_MAX = Duration.ofHours(24);

    private static final long RESPONSE_BYTES_MAX = 256 << 10;
    private static final long SKEW_MILLIS = 60_000;

    /// Only algorithms with public keys. With HS256, anyone could sign with the public key as the
    /// secret.
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    /// The start of a sign-in. The client keeps `state` and `verifier`, so members keep nothing.
    record Challenge(URI url, String state, String verifier) {}

    private record Discovered(OIDCProviderMetadata metadata, IDTokenValidator validator) {}

    private final ProviderOptions options;
    private final ClientID clientId;
    private final HttpClient http;

    private final LogThrottle throttle = new LogThrottle();

    @GuardedBy("this")
    private @Nullable Discovered discovered;

    @GuardedBy("this")
    private @Nullable RequestException discoveryFailure;

    @GuardedBy("this")
    private long failedNanos;

    OpenIdProvider(ProviderOptions options) {
        this.options = options;
        this.clientId = new ClientID(options.clientId());
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(options.tls())
                .connectTimeout(TIMEOUT)
                .build();
    }

    Challenge begin(URI redirect) {
        var verifier = new CodeVerifier();
        var state = new State();
        URI url = new AuthenticationRequest.Builder(
                        ResponseType.CODE, Scope.parse(options.scopes().replace(',', ' ')), clientId, redirect)
                .endpointURI(discover().metadata.getAuthorizationEndpointURI())
                .state(state)
                .nonce(nonceOf(verifier))
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .build()
                .toURI();
        return new Challenge(url, state.getValue(), verifier.getValue());
    }

    /// Derives the nonce from the verifier. So a code is useless without the verifier, even at a
    /// provider that ignores PKCE.
    private static Nonce nonceOf(CodeVerifier verifier) {
        String challenge =
                CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
        return new Nonce(
                CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(challenge + verifier.getValue()))
                        .getValue());
    }

    /// Exchanges the code of a sign-in for an ID token, and verifies that token.
    ProviderPerson redeem(String code, String verifier, URI redirect) {
        var proof = new CodeVerifier(verifier);
        var grant = new AuthorizationCodeGrant(new AuthorizationCode(code), redirect, proof);
        URI endpoint = discover().metadata.getTokenEndpointURI();
        TokenRequest request = options.clientSecret().isEmpty()
                ? new TokenRequest.Builder(endpoint, clientId, grant).build()
                : new TokenRequest.Builder(
                                endpoint, new ClientSecretBasic(clientId, new Secret(options.clientSecret())), grant)
                        .build();
        TokenResponse response;
        try {
            response = OIDCTokenResponseParser.parse(send(request.toHTTPRequest()));
        } catch (IOException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        } catch (ParseException _) {
            // The parser's message could quote the tokens of the response.
            throw unavailable("its response to the code is not valid");
        }
        if (response instanceof OIDCTokenResponse tokens
                && tokens.getOIDCTokens().getIDTokenString() instanceof String token) {
            return verify(token, nonceOf(proof));
        }
        String reason = response.indicatesSuccess()
                ? "it has sent no ID token"
                : response.toErrorResponse().getErrorObject().getCode();
        throw ErrorKind.UNAUTHENTICATED.because(
                "althing: the provider has refused the sign-in (" + reason + "): sign in again");
    }

    /// Verifies the signature, issuer, audience, authorized party and times of an ID token.
    ///
    /// @param nonce null for a bearer token, which another program has requested
    ProviderPerson verify(String token, @Nullable Nonce nonce) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            // Check first what needs no key, so that foreign tokens cause no call of the provider.
            if (!ALGORITHMS.contains(signed.getHeader().getAlgorithm())) {
                throw invalid("its algorithm is not one of RS, PS and ES");
            }
            if (!options.issuer().equals(signed.getJWTClaimsSet().getIssuer())) {
                throw invalid("its issuer is not " + options.issuer());
            }
            requireOwnClient(signed.getJWTClaimsSet());
            var notBefore = signed.getJWTClaimsSet().getNotBeforeTime();
            if (notBefore != null && notBefore.toInstant().toEpochMilli() > System.currentTimeMillis() + SKEW_MILLIS) {
                throw invalid("it is not valid yet");
            }
            return ProviderPerson.of(discover().validator.validate(signed, nonce), options);
        } catch (java.text.ParseException _) {
            throw invalid("it is not a signed JSON Web Token");
        } catch (KeySourceException e) {
            throw unavailable("this member does not have the key of the token yet ("
                    + e.getClass().getSimpleName() + ")");
        } catch (BadJOSEException | JOSEException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /// Checks that the token was issued to the cluster's client. Otherwise another application could
    /// log in here with the token that a person has given to that application.
    private void requireOwnClient(JWTClaimsSet claims) {
        Object party = claims.getClaim("azp");
        if (!claims.getAudience().contains(options.clientId())) {
            throw invalid("its audience is not " + options.clientId());
        } else if (party != null && !party.equals(options.clientId())) {
            throw invalid("its claim azp names another client than " + options.clientId());
        } else if (party == null && !claims.getAudience().stream().allMatch(options.clientId()::equals)) {
            throw invalid("it has several audiences, and no claim azp that names " + options.clientId());
        }
    }

    private synchronized Discovered discover() {
        if (discovered != null) {
            return discovered;
        }
        if (discoveryFailure != null && System.nanoTime() - failedNanos < FETCH_PERIOD.toNanos()) {
            throw discoveryFailure;
        }
        try {
            discovered = readConfiguration();
            return discovered;
        } catch (IOException | ParseException e) {
            failedNanos = System.nanoTime();
            discoveryFailure = unavailable(String.valueOf(e.getMessage()));
            throw discoveryFailure;
        }
    }

    private Discovered readConfiguration() throws IOException, ParseException {
        var metadata = OIDCProviderMetadata.parse(
                get(URI.create(options.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration")));
        if (!metadata.getIssuer().getValue().equals(options.issuer())) {
            throw new IOException("it calls itself " + metadata.getIssuer() + ", so set --oidc-issuer to exactly that");
        }
        if (!ProviderOptions.isProtected(metadata.getAuthorizationEndpointURI())
                || !ProviderOptions.isProtected(metadata.getTokenEndpointURI())
                || !ProviderOptions.isProtected(metadata.getJWKSetURI())) {
            throw new IOException("its configuration lacks an endpoint, or has one without https");
        }
        URI keysUrl = metadata.getJWKSetURI();
        JWKSource<SecurityContext> keys = JWKSourceBuilder.<SecurityContext>create(
                        keysUrl.toURL(), _ -> new Resource(get(keysUrl), null))
                .cache(KEYS_LIFE.toMillis(), TIMEOUT.toMillis())
                .refreshAheadCache(false)
                .rateLimited(FETCH_PERIOD.toMillis())
                .outageTolerant(OUTAGE_MAX.toMillis())
                .build();
        var selector = new JWSVerificationKeySelector<>(ALGORITHMS, keys);
        return new Discovered(metadata, new IDTokenValidator(new Issuer(options.issuer()), clientId, selector, null));
    }

    private String get(URI url) throws IOException {
        HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, url));
        if (response.getStatusCode() != HTTPResponse.SC_OK) {
            throw new IOException(url + " answers " + response.getStatusCode());
        }
        return response.getBody();
    }

    /// Sends a request with limits for the time and the size of the whole response, which the
    /// library's own client lacks. It follows no redirects.
    private HTTPResponse send(HTTPRequest request) throws IOException {
        var sent = HttpRequest.newBuilder(request.getURI());
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> sent.header(name, value)));
        if (request.getBody() != null) {
            sent.POST(HttpRequest.BodyPublishers.ofString(request.getBody()));
        }
        var pending = http.sendAsync(
                sent.build(),
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), RESPONSE_BYTES_MAX));
        try {
            HttpResponse<String> received = pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (received.statusCode() >= HTTPResponse.SC_SERVER_ERROR) {
                throw new IOException(request.getURI() + " answers " + received.statusCode());
            }
            var response = new HTTPResponse(received.statusCode());
            received.headers().firstValue("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
            response.setBody(received.body());
            return response;
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    request.getURI() + " does not respond: " + Objects.requireNonNullElse(e.getCause(), e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the member stops", e);
        } finally {
            pending.cancel(true);
        }
    }

    /// Returns the error for a bad ID token. It begins like the error after which the SDK fetches
    /// a new token.
    static RequestException invalid(String reason) {
        return ErrorKind.UNAUTHENTICATED.because(RequestErrors.INVALID_TOKEN + ": the ID token is refused: " + reason);
    }

    private RequestException unavailable(String reason) {
        if (throttle.admit("provider", System.nanoTime()) >= 0) {
            LOG.log(System.Logger.Level.WARNING, "event=oidc_provider_failed reason=\"{0}\"", reason);
        }
        return ErrorKind.UNAVAILABLE.because("althing: single sign-on cannot use the provider: " + reason
                + ". Try again later, or log in with a password");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
