package io.althing.protocol.apollo.client;

import com.ctrip.framework.apollo.core.signature.Signature;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.CacheFirstReads;
import io.althing.platform.read.OwnState;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.StoredAccessKeys;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Authenticates applications by the access keys with which they sign their requests. An
/// application acts as the user whose name equals its appId, ignoring case.
///
/// A user can have three kinds of keys:
///
/// - Each token of the user is a key.
/// - One key is derived from the hash of the user's password, so it changes with the password.
/// - Keys that Apollo has issued can be stored in the key-value store, as the values of
///   `apollo-access-key/ENVIRONMENT/APP/NAME`. Everything before `NAME` is in lower case.
public final class AccessKeys {
    private static final String ALGORITHM = "HmacSHA256";
    private static final String SIGNATURES = "HmacSHA1";
    private static final int KEY_BYTES = 16;
    private static final long SKEW_MILLIS_MAX = 60_000;

    @Limit(of = "stored access keys of an application", per = Limit.Per.OWNER, beyond = "further ones are ignored")
    private static final int STORED_MAX = 16;

    private final Member member;
    private final CacheFirstReads reads;
    private final Namespaces namespaces;
    private final ClientAuthentication authentication;
    private final InstantSource clock;

    public AccessKeys(
            ProtocolContext context, ClientAuthentication authentication, InstantSource clock, Namespaces namespaces) {
        this.namespaces = namespaces;
        this.authentication = authentication;
        this.member = context.member();
        this.reads = context.cacheFirstReads();
        this.clock = clock;
    }

    /// Returns the stored access keys of an application, read from this member's own state.
    public static List<String> stored(Member member, String environment, String application) {
        if (!NamespaceId.isName(environment) || !NamespaceId.isName(application)) {
            return List.of();
        }
        String prefix = (StoredAccessKeys.PREFIX + environment + "/" + application + "/").toLowerCase(Locale.ROOT);
        var names = RangeQuery.withoutValues(KeyRange.prefix(Bytes.utf8(prefix)), STORED_MAX);
        return OwnState.read(() -> member.store().rangeUnchecked(names).pairs().stream()
                .flatMap(pair ->
                        member.store().rangeUnchecked(RangeQuery.of(KeyRange.single(pair.key()))).pairs().stream())
                .map(pair -> pair.value().toString().strip())
                .filter(key -> !key.isEmpty())
                .toList());
    }

    /// Returns the access key that is derived from a user's password hash.
    ///
    /// @param user a user who has a password
    public static String of(User user) {
        var mac = Digests.hmac(ALGORITHM, user.passwordHash().getBytes(StandardCharsets.UTF_8));
        byte[] key = mac.doFinal(("apollo access key of " + user.name()).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(key, 0, KEY_BYTES);
    }

    /// Returns a `GET` route that authenticates the application before it calls the handler.
    ///
    /// @param application extracts the appId from a request
    ApolloRoute route(
            String pattern,
            Function<ApolloRequest, String> application,
            BiFunction<ApolloRequest, Caller, CompletableFuture<ApolloResponse>> handler) {
        RouteAccess access = RouteAccess.USER;
        return new ApolloRoute("GET", pattern, access, request -> {
            String appId = application.apply(request);
            request.activity().application(appId);
            // The response is cancelled when its client disconnects, and `thenCompose` does not pass that on.
            var ended = new CompletableFuture<Boolean>();
            var response = reads.read(Caller.ANONYMOUS, () -> caller(request, appId))
                    .thenCompose(caller -> {
                        var handled = handler.apply(
                                request,
                                authentication.require(
                                        access, caller, request.client().meter()));
                        Background.logFailure(ended.thenRun(() -> handled.cancel(false)));
                        return handled;
                    });
            Background.logFailure(response.whenComplete((_, _) -> ended.complete(true)));
            return response;
        });
    }

    /// Returns the user on whose behalf an application reads. For a signed request, this is the
    /// application's own user. For an unsigned request, it is the user of the client certificate,
    /// or the user for anonymous clients.
    ///
    /// @throws RequestException if authentication is on and the request has no user or an invalid
    ///     signature
    private Caller caller(ApolloRequest request, String application) {
        AuthState auth = member.store().auth();
        CertificateUser certificateUser = request.client().certificateUser();
        String authorization = request.header("Authorization");
        if (authorization.isEmpty() ? !auth.isEnabled() : authentication.ignoresPassword()) {
            return Caller.ANONYMOUS;
        }
        Caller unsigned = authentication.caller(null, certificateUser);
        if (authorization.isEmpty() && unsigned.user() != null) {
            return unsigned;
        }
        checkTime(request.header(Signature.HTTP_HEADER_TIMESTAMP));
        var user = userOfTeam(auth, request, application);
        String signature = authorization.substring(authorization.indexOf(':') + 1);
        if (user != null
                && AccessTokens.signer(user, member.tokenTime(), key -> isSigned(request, key, signature))
                        instanceof Caller caller) {
            return caller;
        }
        if (user == null || !isSignedBy(user, request, signature)) {
            authentication.loginFailed(
                    user == null ? "" : user.name(), request.client().address());
            throw unauthenticated("the signature is not valid: set apollo.access-key.secret of the application \""
                    + application + "\" to the access key of the user with this name");
        }
        return Caller.loggedIn(user, 0);
    }

    /// Returns the user `TEAM-APP` if the request's environment belongs to a team that has this
    /// user. So two teams can use the same appId. Otherwise returns the user who is named like the
    /// appId.
    private @Nullable User userOfTeam(AuthState auth, ApolloRequest request, String application) {
        return auth.teams().ofName(namespaces.environmentOf(request.environment())) instanceof Team team
                        && user(auth, team.name() + "-" + application) instanceof User user
                ? user
                : user(auth, application);
    }

    private boolean isSignedBy(User user, ApolloRequest request, String signature) {
        return user.hasPassword() && isSigned(request, of(user), signature)
                || stored(member, namespaces.environmentOf(request.environment()), user.name()).stream()
                        .anyMatch(key -> isSigned(request, key, signature));
    }

    /// Returns the user whose name equals the appId, or null if there is none. Case is ignored, but
    /// an exact match is preferred.
    public static @Nullable User user(AuthState auth, String application) {
        User same = auth.user(application);
        return same != null
                ? same
                : auth.users().values().stream()
                        .filter(user -> user.name().equalsIgnoreCase(application))
                        .findFirst()
                        .orElse(null);
    }

    private void checkTime(String timestamp) {
        if (timestamp.isEmpty()) {
            throw unauthenticated("the request is not signed: set apollo.access-key.secret of the application, or "
                    + authentication.howToAdmit());
        }
        long skewMillis;
        try {
            skewMillis = Math.abs(clock.millis() - Long.parseLong(timestamp));
        } catch (NumberFormatException _) {
            throw unauthenticated("the header Timestamp is not a number of milliseconds");
        }
        if (skewMillis > SKEW_MILLIS_MAX) {
            throw unauthenticated(
                    "the clocks of client and member differ by " + skewMillis + " ms: the limit is " + SKEW_MILLIS_MAX);
        }
    }

    private static boolean isSigned(ApolloRequest request, String key, String signature) {
        String expected = Signature.signature(request.header(Signature.HTTP_HEADER_TIMESTAMP), request.target(), key);
        return MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.UTF_8), signature.getBytes(StandardCharsets.UTF_8));
    }

    /// Verifies a signature like Apollo's class `Signature`, which accepts only keys that are
    /// texts.
    private static boolean isSigned(ApolloRequest request, byte[] key, String signature) {
        String signed = request.header(Signature.HTTP_HEADER_TIMESTAMP) + "\n" + request.target();
        var mac = Digests.hmac(SIGNATURES, key);
        return MessageDigest.isEqual(
                Base64.getEncoder().encode(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8))),
                signature.getBytes(StandardCharsets.UTF_8));
    }

    private static RequestException unauthenticated(String text) {
        return ErrorKind.UNAUTHENTICATED.because(text);
    }
}
