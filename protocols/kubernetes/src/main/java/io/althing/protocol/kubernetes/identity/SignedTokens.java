package io.althing.protocol.kubernetes.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DeletedNames;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import io.althing.store.module.ClusterTime;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Issues and verifies long-lived JSON Web Tokens. Members sign them with a key that they share
/// while authentication is on. So tokens are not stored, and every member accepts them.
///
/// While authentication is off, the key is no secret. A token then only selects an identity with
/// fewer permissions than a client without a token has, and it ends when authentication is turned
/// on. A pod cannot select any identity but its own; see [PodConnections]. Thread-safe.
public record SignedTokens(Supplier<AuthState> auth, Supplier<ClusterTime> clock, LocalObjects objects) {
    /// The audience of the tokens that this API accepts.
    static final String AUDIENCE = "https://kubernetes.default.svc";

    @Limit(of = "life of a token for Kubernetes' API", per = Limit.Per.REQUEST, unit = Limit.Unit.SECONDS)
    public static final long LIFE_SECONDS_MAX = 365 * 24 * 3600;

    private static final String ALGORITHM = "HmacSHA256";
    private static final String HEADER =
            encode("{\"alg\":\"HS256\",\"kid\":\"althing-kubernetes\"}".getBytes(UTF_8)) + ".";
    private static final String ACCESS_TOKEN = "accessToken";
    private static final String USER_ID = "userId";
    private static final String TEAM_ID = "teamId";
    private static final String TEAM_STAMP = "teamStamp";
    private static final long NO_TEAM = -1;
    private static final String GENERATION = "generation";
    private static final String PASSWORD_REVISION = "passwordRevision";
    private static final String ACCOUNT = "kubernetes.io";

    /// The kinds of object to which a token can be bound, by the name of their claim in the token.
    /// Deleting a bound object revokes the token.
    static final Map<String, ApiResource> BOUND = Map.ofEntries(
            Map.entry("serviceaccount", ApiResource.SERVICE_ACCOUNTS),
            Map.entry("pod", ApiResource.PODS),
            Map.entry("secret", ApiResource.SECRETS),
            Map.entry("node", ApiResource.NODES));

    /// A newly issued token.
    ///
    /// @param expiresMillis the time of expiry, in milliseconds since 1970
    public record IssuedToken(String text, long expiresMillis) {}

    /// The claims of a token whose signature has been verified.
    ///
    /// @param isForTests whether the token was signed while authentication was off
    record TokenClaims(String subject, String issuer, List<String> audiences, JsonNode all, boolean isForTests) {
        Caller caller() {
            // The tokens of version 1.0 have no identity. They belong to the users with the id 0.
            var proof = new LoginProof(
                    all.path(USER_ID).asLong(),
                    all.path(GENERATION).asLong(all.path(PASSWORD_REVISION).asLong(LoginProof.ANY)),
                    Long.parseLong(all.path(ACCESS_TOKEN).asText("0")));
            return isForTests ? Caller.ANONYMOUS : Caller.of(issuer, proof);
        }
    }

    /// Issues a token for a user of the cluster. Changing the user's password revokes the token.
    ///
    /// @param accessToken the id of a token of the user whose end revokes this token too, or 0
    public IssuedToken ofUser(User user, long accessToken, long lifeSeconds) {
        return sign(
                identityOf(user)
                        .put(PASSWORD_REVISION, user.passwordRevision())
                        .put(ACCESS_TOKEN, Long.toString(accessToken)),
                user.name(),
                user.name(),
                List.of(AUDIENCE),
                lifeSeconds);
    }

    /// Issues a token for a service account. Requests with the token count against the limits of
    /// the issuer. The token ends when the issuer is deleted or gets a new password, and with the
    /// team of its namespace.
    ///
    /// @param bound the service account, followed by any other objects whose deletion revokes the
    ///     token
    IssuedToken ofServiceAccount(Caller issuer, List<ObjectNode> bound, List<String> audiences, long lifeSeconds) {
        AuthState state = auth.get();
        RequestErrors.throwIfFailed(RouteAccess.USER.check(state, issuer));
        ObjectNode claims = issuer.user() instanceof String name && state.user(name) instanceof User user
                ? identityOf(user)
                : ObjectJson.object();
        ObjectNode account = claims.putObject(ACCOUNT).put("namespace", Metadata.namespace(bound.getFirst()));
        for (ObjectNode each : bound) {
            account.putObject(each.path("kind").asText().toLowerCase(Locale.ROOT))
                    .put("name", Metadata.name(each))
                    .put("uid", Metadata.uid(each));
        }
        long teamId = teamIdOf(state, account);
        if (teamId != NO_TEAM) {
            claims.put(TEAM_ID, teamId);
        } else {
            claims.put(TEAM_STAMP, DeletedNames.stampOf(state, teamRoleOf(account)));
        }
        if (account.has("pod") && state.teams().ofCaller(issuer) == null) {
            // The token ends with its pod. A new password of a node's agent must not break all its pods.
            claims.remove(GENERATION);
        }
        String subject = Authorization.SERVICE_ACCOUNT_PREFIX + Metadata.namespace(bound.getFirst()) + ":"
                + Metadata.name(bound.getFirst());
        return sign(claims, subject, Objects.requireNonNullElse(issuer.user(), ""), audiences, lifeSeconds);
    }

    private static long teamIdOf(AuthState state, JsonNode account) {
        return state.role(teamRoleOf(account)) instanceof UserRole role ? role.teamId() : NO_TEAM;
    }

    /// Returns the role of the team that owns the namespace of an account whenever that team exists.
    private static String teamRoleOf(JsonNode account) {
        return new Team(account.path("namespace").asText().split("-", 2)[0]).ownRole();
    }

    /// Returns whether a token's namespace still has the same team. A token without a team may be
    /// from version 1.0, whose teams have the id 0. Running pods outlast the first team's creation.
    private boolean hasSameTeam(JsonNode claims) {
        JsonNode account = claims.path(ACCOUNT);
        long current = teamIdOf(auth.get(), account);
        return claims.has(TEAM_ID)
                ? claims.path(TEAM_ID).asLong() == current
                : (current == NO_TEAM || current == 0 || account.has("pod"))
                        && !auth.get()
                                .deletedNames()
                                .isOutdated(
                                        teamRoleOf(account),
                                        claims.path(TEAM_STAMP).asLong());
    }

    private static ObjectNode identityOf(User user) {
        return ObjectJson.object()
                .put(USER_ID, user.identity().id())
                .put(GENERATION, user.identity().generation());
    }

    private IssuedToken sign(
            ObjectNode claims, String subject, String issuer, List<String> audiences, long lifeSeconds) {
        if (auth.get().isEnabled() && auth.get().tokenKey().isEmpty()) {
            throw ApiStatusException.badRequest(
                    "this restored cluster has no key for tokens yet: log in once with ctl");
        }
        long now = clock.get().dateMillis() / 1_000;
        claims.put("iss", AUDIENCE)
                .put("sub", subject)
                .put("iat", now)
                .put("exp", now + lifeSeconds)
                .put("user", issuer);
        audiences.forEach(claims.putArray("aud")::add);
        String signed = HEADER + encode(ObjectJson.bytes(claims));
        return new IssuedToken(signed + "." + signature(auth.get(), signed), (now + lifeSeconds) * 1000);
    }

    static boolean isSigned(String token) {
        return token.startsWith(HEADER);
    }

    /// Checks the signature and the expiry of a token, and returns its claims. It does not check
    /// for revocation; call [#requireUnrevoked] for that.
    TokenClaims verify(String token) {
        int end = token.lastIndexOf('.');
        AuthState state = auth.get();
        if (!hasSignature(state, token)) {
            throw StatusResponses.unauthorized(
                    "the token is from another cluster, or from before authentication was enabled: get a new one");
        }
        JsonNode claims = ObjectJson.parse(Base64.getUrlDecoder().decode(token.substring(HEADER.length(), end)));
        if (clock.get()
                .hasEnded(
                        claims.path("iat").asLong() * 1_000, claims.path("exp").asLong() * 1_000)) {
            throw StatusResponses.unauthorized("the token has expired: get a new one");
        }
        return new TokenClaims(
                claims.path("sub").asText(),
                claims.path("user").asText(),
                ObjectJson.texts(claims.path("aud")),
                claims,
                !state.isEnabled());
    }

    /// Returns whether authentication is off, and the token was issued while it was off.
    boolean isForTests(String token) {
        AuthState state = auth.get();
        return !state.isEnabled() && isSigned(token) && hasSignature(state, token);
    }

    private static boolean hasSignature(AuthState state, String token) {
        int end = token.lastIndexOf('.');
        // A restored cluster has authentication on but no key at first, and anyone could sign without one.
        return state.isEnabled() != state.tokenKey().isEmpty()
                && end >= HEADER.length()
                && MessageDigest.isEqual(
                        signature(state, token.substring(0, end)).getBytes(UTF_8),
                        token.substring(end + 1).getBytes(UTF_8));
    }

    void requireUnrevoked(TokenClaims claims) {
        JsonNode account = claims.all().path(ACCOUNT);
        if (claims.isForTests()) {
            if (auth.get().isEnabled()) {
                throw StatusResponses.unauthorized(
                        "the token is from before authentication was enabled: get a new one");
            }
        } else if (!auth.get().knows(claims.caller()) || predatesPassword(claims)) {
            throw StatusResponses.unauthorized(
                    "the token is revoked: its user was deleted or has a new password, or its login has ended");
        } else if (!hasSameTeam(claims.all())) {
            throw StatusResponses.unauthorized(
                    "the token is revoked: the team of its namespace was deleted or is newer than the token");
        }
        BOUND.forEach((claim, type) -> {
            JsonNode bound = account.path(claim);
            if (bound.isObject()
                    && objects.find(
                                    type,
                                    type.isNamespaced()
                                            ? account.path("namespace").asText()
                                            : "",
                                    bound.path("name").asText())
                            .filter(object -> Metadata.uid(object)
                                    .equals(bound.path("uid").asText()))
                            .isEmpty()) {
                throw StatusResponses.unauthorized("the token is revoked: its " + type.kind() + " was deleted");
            }
        });
    }

    /// The service account tokens of version 1.0 name no password. They are older than any password of
    /// feature level 2, whose generation differs from its revision. A pod's token ends with the pod.
    private boolean predatesPassword(TokenClaims claims) {
        return claims.caller().proof().generation() == LoginProof.ANY
                && !claims.all().path(ACCOUNT).has("pod")
                && auth.get().user(claims.issuer()) instanceof User user
                && user.identity().generation() != user.passwordRevision();
    }

    /// Computes the signature. Its key differs from the key for login tokens, so that neither kind
    /// of token is accepted as the other.
    private static String signature(AuthState state, String signed) {
        var mac =
                Digests.hmac(ALGORITHM, ("kubernetes." + encode(state.tokenKey().array())).getBytes(UTF_8));
        return encode(mac.doFinal(signed.getBytes(UTF_8)));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
