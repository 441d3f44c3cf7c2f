package io.althing.platform.authentication;

import java.security.Key;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings for signing and verifying JSON Web Tokens. All members, and any other issuers of
/// tokens, must use the same keys.
///
/// @param signing the key that signs tokens; null if this member only verifies tokens
/// @param verifying the public key or the shared secret that verifies tokens
/// @param life how long a token is valid
public record JwtOptions(Method method, @Nullable Key signing, Key verifying, Duration life) {

    /// The supported values of `alg`, with their names in RFC 7518 and 8037.
    public enum Method {
        HS256("HmacSHA256", "HMAC"),
        HS384("HmacSHA384", "HMAC"),
        HS512("HmacSHA512", "HMAC"),
        RS256("SHA256withRSA", "RSA"),
        RS384("SHA384withRSA", "RSA"),
        RS512("SHA512withRSA", "RSA"),
        PS256("SHA-256", "RSA"),
        PS384("SHA-384", "RSA"),
        PS512("SHA-512", "RSA"),
        ES256("SHA256withECDSAinP1363Format", "EC"),
        ES384("SHA384withECDSAinP1363Format", "EC"),
        ES512("SHA512withECDSAinP1363Format", "EC"),
        EdDSA("EdDSA", "EdDSA");

        /// Java's name of the signature algorithm. For the PSS methods, this is the name of the
        /// hash function instead.
        final String algorithm;

        /// Java's name of the key algorithm, or `HMAC` if the method uses a shared secret.
        public final String keys;

        Method(String algorithm, String keys) {
            this.algorithm = algorithm;
            this.keys = keys;
        }
    }
}
