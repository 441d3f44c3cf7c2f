package io.althing.platform.authentication;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonTrees;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.expansion.JsonText;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.User;
import io.althing.store.module.ClusterTime;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Base64;
import java.util.function.Supplier;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/// Issues and verifies JSON Web Tokens with etcd's claims: `username`, `exp` and `revision`, which
/// is the revision of users and roles when the token was issued. As in etcd, any change of users or
/// roles invalidates older tokens, unless the cluster has teams.
///
/// Tokens are always verified with the configured algorithm, and their `alg` header must match it.
/// If the header chose the algorithm, an attacker could sign with the public key as an HMAC secret,
/// or omit the signature.
public final class JwtTokenProvider implements TokenProvider {
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();
    private static final int PARTS = 3;

    private final Supplier<ClusterTime> clock;
    private final JwtOptions options;
    private final String header;

    public JwtTokenProvider(Supplier<ClusterTime> clock, JwtOptions options) {
        this.clock = clock;
        this.options = options;
        ObjectNode headerJson =
                JsonTrees.object().put("alg", options.method().name()).put("typ", "JWT");
        this.header = encoded(headerJson);
    }

    private static String encoded(ObjectNode object) {
        return ENCODER.encodeToString(JsonTrees.write(object).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String issue(AuthState authState, User user, long accessToken) {
        if (options.signing() == null) {
            throw RequestErrors.tokenSigningDisabled();
        }
        ObjectNode claims = JsonTrees.object()
                .put("exp", (clock.get().dateMillis() + options.life().toMillis()) / 1_000)
                .put("revision", authState.revision())
                .put("username", user.name());
        if (accessToken != 0) {
            claims.put("access_token_id", accessToken);
        } else if (user.identity().generation() != user.passwordRevision()) {
            // Unlike the revision, the generation does not come again after a restore.
            claims.put("generation", user.identity().generation());
        }
        String signed = header + "." + encoded(claims);
        try {
            return signed + "."
                    + ENCODER.encodeToString(sign(options.signing(), signed.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the key has worked at the start and cannot sign any more", e);
        }
    }

    @Override
    public boolean issuesTokens() {
        return options.signing() != null;
    }

    @Override
    public Caller verify(AuthState authState, String token) {
        ObjectNode claims = claims(token);
        String user = claims == null ? null : text(claims, "username");
        if (claims == null || user == null || !isWithinValidity(claims) || !isNumber(claims, "revision")) {
            throw RequestErrors.invalidToken();
        }
        if (claims.get("revision").asLong() < oldestRevision(authState, user)) {
            throw RequestErrors.authRevisionIsOld();
        }
        long generation =
                isNumber(claims, "generation") ? claims.get("generation").asLong() : LoginProof.ANY;
        long accessToken = isNumber(claims, "access_token_id")
                ? claims.get("access_token_id").asLong()
                : 0;
        return TokenProvider.callerOf(authState, user, generation, accessToken);
    }

    /// Returns the oldest revision that a valid token of this user can have. With teams, only a new
    /// password counts, so that one team's changes cannot end the logins of all others. That is
    /// safe, because each request is checked against the current roles.
    private static long oldestRevision(AuthState authState, String name) {
        return authState.hasTeams() && authState.user(name) instanceof User user
                ? user.passwordRevision()
                : authState.revision();
    }

    /// Returns the claims of a token, or null if its signature is not valid.
    private @Nullable ObjectNode claims(String token) {
        String[] parts = token.split("\\.", -1);
        if (parts.length != PARTS) {
            return null;
        }
        try {
            ObjectNode headerJson = object(parts[0]);
            if (headerJson == null
                    || !options.method().name().equals(text(headerJson, "alg"))
                    || headerJson.has("crit")) {
                return null;
            }
            byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
            return verifySignature(signed, DECODER.decode(parts[2])) ? object(parts[1]) : null;
        } catch (IllegalArgumentException | InvalidJsonException _) {
            return null;
        } catch (GeneralSecurityException _) {
            // Some algorithms throw for a malformed signature instead of returning false.
            return null;
        }
    }

    private static @Nullable ObjectNode object(String part) {
        JsonNode parsed = JsonText.ofLimited(new String(DECODER.decode(part), StandardCharsets.UTF_8))
                .tree();
        return parsed instanceof ObjectNode object ? object : null;
    }

    private static @Nullable String text(ObjectNode object, String name) {
        return object.path(name).textValue();
    }

    private static boolean isNumber(ObjectNode object, String name) {
        return object.path(name).isNumber();
    }

    /// Returns whether the claims `exp` and `nbf` allow the token now. A token without `exp` is not
    /// valid.
    private boolean isWithinValidity(ObjectNode claims) {
        ClusterTime now = clock.get();
        long endMillis = isNumber(claims, "exp") ? (long) (claims.get("exp").asDouble() * 1_000) : 0;
        return endMillis > 0
                && !now.hasEnded(endMillis - options.life().toMillis(), endMillis)
                && (!claims.has("nbf")
                        || isNumber(claims, "nbf")
                                && now.dateMillis() >= claims.get("nbf").asDouble() * 1_000);
    }

    private byte[] sign(Key key, byte[] content) throws GeneralSecurityException {
        if (!(key instanceof PrivateKey own)) {
            Mac mac = Mac.getInstance(options.method().algorithm);
            mac.init(key);
            return mac.doFinal(content);
        }
        Signature signature = signature();
        signature.initSign(own);
        signature.update(content);
        return signature.sign();
    }

    private boolean verifySignature(byte[] content, byte[] given) throws GeneralSecurityException {
        if (!(options.verifying() instanceof PublicKey known)) {
            return MessageDigest.isEqual(sign(options.verifying(), content), given);
        }
        Signature signature = signature();
        signature.initVerify(known);
        signature.update(content);
        return signature.verify(given);
    }

    private Signature signature() throws NoSuchAlgorithmException, InvalidAlgorithmParameterException {
        String algorithm = options.method().algorithm;
        if (!options.method().name().startsWith("PS")) {
            return Signature.getInstance(algorithm);
        }
        // RFC 7518 §3.5: the salt is as long as the hash, and the mask made with the same hash.
        Signature signature = Signature.getInstance("RSASSA-PSS");
        int saltBytes = MessageDigest.getInstance(algorithm).getDigestLength();
        signature.setParameter(new PSSParameterSpec(algorithm, "MGF1", new MGF1ParameterSpec(algorithm), saltBytes, 1));
        return signature;
    }
}
