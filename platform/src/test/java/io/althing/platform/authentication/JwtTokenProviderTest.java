package io.althing.platform.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.authentication.JwtOptions.Method;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.data.Bytes;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtTokenProviderTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
    private static final User ANN = new User("ann", "", 1, new TreeSet<>());
    private static final AuthState AUTH =
            new AuthState(true, 7, Bytes.EMPTY, new TreeMap<>(Map.of("ann", ANN)), new TreeMap<>());

    /// Made once: looking for primes takes longer than all tests.
    private static final KeyPair RSA = keys("RSA", 2048);

    private static KeyPair keys(Method method) {
        return switch (method) {
            case ES256 -> keys("EC", 256);
            case ES384 -> keys("EC", 384);
            case ES512 -> keys("EC", 521);
            case EdDSA -> keys("Ed25519", 255);
            default -> RSA;
        };
    }

    private static KeyPair keys(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static JwtTokenProvider tokens(Method method, Key signing, Key verifying, Instant now) {
        return new JwtTokenProvider(
                () -> ClusterTime.of(EntryTime.of(now.toEpochMilli())),
                new JwtOptions(method, signing, verifying, Duration.ofSeconds(60)));
    }

    private static String text(String part) {
        return new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8);
    }

    private static String encoded(String text) {
        return encoded(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static void isRefused(JwtTokenProvider tokens, String token) {
        assertThatThrownBy(() -> tokens.verify(AUTH, token))
                .hasToString("UNAUTHENTICATED: etcdserver: invalid auth token");
    }

    @ParameterizedTest
    @EnumSource(Method.class)
    void aTokenHasEtcdsClaimsAndExpires(Method method) throws Exception {
        Key signing;
        Key verifying;
        if (method.keys.equals("HMAC")) {
            signing = verifying = new SecretKeySpec(new byte[64], "HMAC");
        } else {
            KeyPair keys = keys(method);
            signing = keys.getPrivate();
            verifying = keys.getPublic();
        }
        String token = tokens(method, signing, verifying, NOW).issue(AUTH, ANN);
        String[] parts = token.split("\\.");
        assertThat(text(parts[0])).isEqualTo("{\"alg\":\"" + method + "\",\"typ\":\"JWT\"}");
        assertThat(text(parts[1])).isEqualTo("{\"exp\":1000060,\"revision\":7,\"username\":\"ann\"}");

        JwtTokenProvider checking = tokens(method, null, verifying, NOW.plusSeconds(59));
        assertThat(checking.verify(AUTH, token)).isEqualTo(Caller.loggedIn(ANN, 0));
        isRefused(tokens(method, null, verifying, NOW.plusSeconds(60)), token);
        isRefused(checking, parts[0] + "." + encoded(text(parts[1]).replace("ann", "bob")) + "." + parts[2]);
        isRefused(checking, parts[0] + "." + parts[1] + ".");
        isRefused(checking, parts[0] + "." + parts[1] + "." + encoded(new byte[64]));
    }

    @Test
    void anyChangeOfUsersInvalidatesTokens() throws Exception {
        KeyPair keys = keys(Method.ES256);
        JwtTokenProvider tokens = tokens(Method.ES256, keys.getPrivate(), keys.getPublic(), NOW);
        String token = tokens.issue(AUTH, ANN);
        AuthState later = AUTH.with(ANN.withRole("reader"));
        assertThatThrownBy(() -> tokens.verify(later, token))
                .hasToString("INVALID_ARGUMENT: etcdserver: revision of auth store is old");
    }

    @Test
    void withTeamsOnlyAChangeOfItsOwnUserInvalidatesAToken() {
        var key = new SecretKeySpec(new byte[64], "HMAC");
        JwtTokenProvider tokens = tokens(Method.HS256, key, key, NOW);
        String token = tokens.issue(AUTH, ANN);
        AuthState later = AUTH.with(new UserRole("shop:team", List.of()));

        assertThat(tokens.verify(later, token)).isEqualTo(Caller.loggedIn(ANN, 0));
        for (AuthState ended : List.of(
                later.withoutUser("ann"),
                later.with(ANN.withPassword("", later.revision() + 1, later.revision() + 1)))) {
            assertThatThrownBy(() -> tokens.verify(ended, token)).isInstanceOf(RequestException.class);
        }
    }

    @Test
    void aTokenCannotChooseTheAlgorithm() throws Exception {
        KeyPair keys = keys(Method.RS256);
        JwtTokenProvider tokens = tokens(Method.RS256, null, keys.getPublic(), NOW);
        String claims = encoded("{\"exp\":2000000,\"revision\":7,\"username\":\"root\"}");
        isRefused(tokens, encoded("{\"alg\":\"none\"}") + "." + claims + ".");

        String asSecret = encoded("{\"alg\":\"HS256\"}") + "." + claims;
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(((RSAPublicKey) keys.getPublic()).getEncoded(), "HMAC"));
        isRefused(tokens, asSecret + "." + encoded(mac.doFinal(asSecret.getBytes(StandardCharsets.US_ASCII))));

        String otherHash = encoded("{\"alg\":\"RS512\"}") + "." + claims;
        isRefused(tokens, otherHash + "." + encoded(signed(keys, otherHash)));
    }

    private static byte[] signed(KeyPair keys, String content) throws Exception {
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(content.getBytes(StandardCharsets.US_ASCII));
        return signature.sign();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"revision\":7,\"username\":\"ann\"}",
                "{\"exp\":\"2000000\",\"revision\":7,\"username\":\"ann\"}",
                "{\"exp\":2000000,\"username\":\"ann\"}",
                "{\"exp\":2000000,\"revision\":7}",
                "{\"exp\":2000000,\"revision\":7,\"username\":4}",
                "{\"exp\":2000000,\"revision\":7,\"username\":\"ann\",\"nbf\":1000001}",
                "[]",
                "{"
            })
    void whatLacksAClaimIsNoToken(String claims) throws Exception {
        KeyPair keys = keys(Method.RS256);
        String content = encoded("{\"alg\":\"RS256\"}") + "." + encoded(claims);
        isRefused(tokens(Method.RS256, null, keys.getPublic(), NOW), content + "." + encoded(signed(keys, content)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "...", "a.b.c", "e30.e30.e30", "\u00e9.\u00e9.\u00e9"})
    void malformedTokensAreRefused(String garbage) throws Exception {
        isRefused(tokens(Method.ES256, null, keys(Method.ES256).getPublic(), NOW), garbage);
    }

    @Test
    void withoutAPrivateKeyNoTokensAreIssued() throws Exception {
        JwtTokenProvider tokens = tokens(Method.ES256, null, keys(Method.ES256).getPublic(), NOW);
        assertThatThrownBy(() -> tokens.issue(AUTH, ANN))
                .isInstanceOf(RequestException.class)
                .hasMessageContaining("cannot issue them");
    }

    @Test
    void aJumpOfTheDateShortensTheLifeOfNoKindOfLoginToken() {
        var time = new AtomicReference<ClusterTime>();
        var key = new SecretKeySpec(new byte[64], "HMAC");
        Duration life = Duration.ofSeconds(60);
        AuthState auth = AUTH.enabled(Bytes.utf8("key"));
        long laterMillis = NOW.plus(Duration.ofDays(1)).toEpochMilli();
        for (TokenProvider tokens : List.of(
                new HmacTokenProvider(time::get, life),
                new JwtTokenProvider(time::get, new JwtOptions(Method.HS256, key, key, life)))) {
            time.set(ClusterTime.of(EntryTime.of(NOW.toEpochMilli())));
            String token = tokens.issue(auth, ANN);

            time.set(time.get().next(new EntryTime(laterMillis, 0, 0, 59_999)));
            assertThat(tokens.verify(auth, token)).isEqualTo(Caller.loggedIn(ANN, 0));
            time.set(time.get().next(new EntryTime(laterMillis, 0, 0, 1)));
            assertThatThrownBy(() -> tokens.verify(auth, token)).isInstanceOf(RequestException.class);
        }
    }
}
