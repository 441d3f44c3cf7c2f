package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;

/// An OpenID provider that only publishes its key. Unlike Vault, it lets a test choose the time of
/// issue, and sign the same content twice.
final class IdTokenIssuer implements AutoCloseable {
    private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private long issuedSeconds;

    IdTokenIssuer() throws IOException, JOSEException {
        serve("/keys", new JWKSet(key).toString());
        serve("/.well-known/openid-configuration", """
                {"issuer":"URL","jwks_uri":"URL/keys","authorization_endpoint":"URL/login",
                 "token_endpoint":"URL/token","subject_types_supported":["public"]}""".replace("URL", url()));
        server.start();
    }

    private void serve(String path, String json) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(json.getBytes(UTF_8));
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /// Makes the following tokens newer than all earlier tokens and events.
    void advance() {
        issuedSeconds = Math.max(issuedSeconds, Instant.now().getEpochSecond() + 1) + 1;
    }

    /// Returns a token for `ann`. Each call yields another signature, also for the same content.
    String token(String id) throws JOSEException {
        return token(id, "\"aud\":\"althing\"");
    }

    /// @param parties the claims `aud` and `azp`, as members of a JSON object
    String token(String id, String parties) throws JOSEException {
        var token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload("""
                {"iss":"%s",%s,"sub":"ann","groups":["staff"],"jti":"%s","iat":%d,"exp":%d}
                """.formatted(
                        url(), parties, id, issuedSeconds, issuedSeconds + 3_600)));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
