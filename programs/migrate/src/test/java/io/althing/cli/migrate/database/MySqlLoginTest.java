package io.althing.cli.migrate.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.FutureTask;
import javax.crypto.Cipher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The test plays the server, and checks the password as a server does.
@Timeout(60)
class MySqlLoginTest {
    private static final String NONCE = "abcdefghijklmnopqrst";

    private MySqlPackets server;
    private FutureTask<Boolean> login;

    @BeforeEach
    void greet() throws IOException {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var socket = new Socket(listener.getInetAddress(), listener.getLocalPort());
            server = new MySqlPackets(listener.accept());
            login = new FutureTask<>(() -> {
                try (var packets = new MySqlPackets(socket)) {
                    new MySqlLogin("", 0, "config", "ann", "secret", null).run(packets);
                    return true;
                }
            });
        }
        Thread.ofPlatform().daemon().start(login);
        send("\n8.4.0\0...." + NONCE.substring(0, 8) + "\0".repeat(19) + NONCE.substring(8)
                + "\0caching_sha2_password\0");
    }

    @AfterEach
    void accept() throws IOException {
        send("\0\0\0");
        assertThat(Waits.result(login)).isTrue();
        server.close();
    }

    private void send(String bytes) throws IOException {
        server.send(bytes.getBytes(ISO_8859_1));
    }

    private String receive() throws IOException {
        return new String(server.receive().array(), ISO_8859_1);
    }

    private static String hash(String algorithm, String bytes) throws GeneralSecurityException {
        return new String(MessageDigest.getInstance(algorithm).digest(bytes.getBytes(ISO_8859_1)), ISO_8859_1);
    }

    private static String unmasked(String bytes, String mask) {
        var result = new StringBuilder();
        for (int i = 0; i < bytes.length(); i++) {
            result.append((char) (bytes.charAt(i) ^ mask.charAt(i % mask.length())));
        }
        return result.toString();
    }

    @Test
    void provesACachedPassword() throws IOException, GeneralSecurityException {
        String response = receive().substring(32);
        assertThat(response).startsWith("ann\0 ").endsWith("config\0caching_sha2_password\0");
        String stored = hash("SHA-256", hash("SHA-256", "secret"));
        assertThat(hash("SHA-256", unmasked(response.substring(5, 37), hash("SHA-256", stored + NONCE))))
                .isEqualTo(stored);
        send("\1\3");
    }

    @Test
    void encryptsAPasswordThatIsNotCached() throws IOException, GeneralSecurityException {
        receive();
        send("\1\4");
        assertThat(receive()).isEqualTo("\2");
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1_024);
        var keys = generator.generateKeyPair();
        send("\1-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(keys.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n");
        Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
        cipher.init(Cipher.DECRYPT_MODE, keys.getPrivate());
        assertThat(unmasked(new String(cipher.doFinal(server.receive().array()), ISO_8859_1), NONCE))
                .isEqualTo("secret\0");
    }

    @Test
    void changesToTheMethodOfTheUser() throws IOException, GeneralSecurityException {
        receive();
        String nonce = "ABCDEFGHIJKLMNOPQRST";
        send((char) 0xFE + "mysql_native_password\0" + nonce + "\0");
        String stored = hash("SHA-1", hash("SHA-1", "secret"));
        assertThat(hash("SHA-1", unmasked(receive(), hash("SHA-1", nonce + stored))))
                .isEqualTo(stored);
    }
}
