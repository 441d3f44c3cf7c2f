package io.althing.cli.migrate.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Logs in to MySQL or MariaDB, with the default method of either.
///
/// @param tls null for a connection without TLS
record MySqlLogin(
        String host,
        int port,
        String database,
        String user,
        String password,
        @Nullable SSLContext tls) {
    private static final String NATIVE = "mysql_native_password";
    private static final String SHA2 = "caching_sha2_password";

    /// Long passwords, a database, protocol 4.1, transactions, hashed passwords, several statements
    /// and results in one command, and authentication plugins.
    private static final int CAPABILITIES = 0x1 | 0x8 | 0x200 | 0x2000 | 0x8000 | 0x10000 | 0x20000 | 0x80000;

    private static final int TLS = 0x800;
    private static final byte UTF8MB4 = 45;
    private static final int NONCE_BYTES = 20;
    private static final int ROUNDS_MAX = 6;

    void run(MySqlPackets packets) throws IOException, GeneralSecurityException {
        ByteBuffer greeting = packets.receive();
        if (greeting.get() != 10) {
            throw new IOException("the server does not speak MySQL's protocol");
        }
        MySqlPackets.terminatedText(greeting);
        byte[] nonce = new byte[NONCE_BYTES];
        greeting.position(greeting.position() + 4).get(nonce, 0, 8).get();
        boolean hasTls = (greeting.getShort() & TLS) != 0;
        greeting.position(greeting.position() + 16).get(nonce, 8, 12).get();
        String method = MySqlPackets.terminatedText(greeting).equals(SHA2) ? SHA2 : NATIVE;
        byte[] header = MySqlPackets.buffer(32)
                .putInt(CAPABILITIES | (tls == null ? 0 : TLS))
                .putInt(1 << 30)
                .put(UTF8MB4)
                .array();
        if (tls != null) {
            if (!hasTls) {
                throw new IOException("the server has no TLS: turn it on, or write mysql:// instead of mysqls://");
            }
            packets.send(header);
            packets.startTls(tls, host);
        }
        byte[] proof = proof(method, nonce);
        packets.send(joined(
                header,
                terminated(user),
                new byte[] {(byte) proof.length},
                proof,
                terminated(database + "\0" + method)));
        answerChallenges(packets, nonce);
    }

    private void answerChallenges(MySqlPackets packets, byte[] nonce) throws IOException, GeneralSecurityException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            ByteBuffer message = packets.receive();
            byte kind = message.get();
            if (kind == 0) {
                return;
            }
            if (kind == (byte) 0xFE) {
                String method = MySqlPackets.terminatedText(message);
                if (!method.equals(NATIVE) && !method.equals(SHA2)) {
                    throw new IOException("the user logs in with " + method + ": give it " + NATIVE + " or " + SHA2);
                }
                message.get(nonce);
                packets.send(proof(method, nonce));
            } else if (message.remaining() > 1) {
                packets.send(encrypted(MySqlPackets.text(message, message.remaining()), nonce));
            } else if (message.get() == 4) {
                // The server has not cached the password. Without TLS, ask for a key to encrypt it with.
                packets.send(tls == null ? new byte[] {2} : terminated(password));
            }
        }
        throw new IOException("the server does not end the login");
    }

    private byte[] proof(String method, byte[] nonce) throws GeneralSecurityException {
        if (password.isEmpty()) {
            return new byte[0];
        }
        var digest = MessageDigest.getInstance(method.equals(SHA2) ? "SHA-256" : "SHA-1");
        byte[] once = digest.digest(password.getBytes(UTF_8));
        byte[] twice = digest.digest(once);
        return masked(once, digest.digest(method.equals(SHA2) ? joined(twice, nonce) : joined(nonce, twice)));
    }

    private byte[] encrypted(String publicKey, byte[] nonce) throws GeneralSecurityException {
        byte[] encoded = Base64.getMimeDecoder().decode(publicKey.replaceAll("-----[A-Z ]+-----", ""));
        Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
        cipher.init(Cipher.ENCRYPT_MODE, KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(encoded)));
        return cipher.doFinal(masked(terminated(password), nonce));
    }

    private static byte[] masked(byte[] bytes, byte[] mask) {
        byte[] result = bytes.clone();
        for (int i = 0; i < result.length; i++) {
            result[i] ^= mask[i % mask.length];
        }
        return result;
    }

    private static byte[] terminated(String text) {
        return (text + "\0").getBytes(UTF_8);
    }

    private static byte[] joined(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        Arrays.stream(parts).forEach(all::put);
        return all.array();
    }

    /// Returns the address without the password.
    @Override
    public String toString() {
        return host + ":" + port + "/" + database;
    }
}
