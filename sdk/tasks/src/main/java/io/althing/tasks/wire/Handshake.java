package io.althing.tasks.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Authenticates both ends of a connection: each proves that it knows the shared secret, without
/// sending it.
///
/// The dialer (the connecting side) sends both addresses and a nonce. The acceptor replies with its
/// own nonce and an HMAC of all these. The dialer then sends an HMAC with a different label, so
/// that an attacker cannot send a proof back to its author.
final class Handshake {
    /// The first frame of the handshake, which the connecting side sends.
    record Greeting(int version, String from, String to, byte[] nonce) {}

    /// The second or third frame of the handshake, which proves that the sender knows the secret.
    record Proof(byte[] nonce, byte[] mac) {}

    private static final SecureRandom RANDOM = new SecureRandom();

    private final String secret;
    private final String self;
    private final byte[] nonce = randomBytes(16);
    private String peer;
    private byte[] greeting = new byte[0];
    private boolean dialed;
    private boolean done;

    /// Creates the handshake of one connection. `peer` is empty for an incoming connection.
    Handshake(String secret, String self, String peer) {
        this.secret = secret;
        this.self = self;
        this.peer = peer;
    }

    static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    byte[] greet() {
        dialed = true;
        greeting = RecordCodec.encode(new Greeting(RecordCodec.version(), self, peer, nonce));
        return greeting;
    }

    /// Handles a received frame and returns the frame to send in reply. The reply is empty if
    /// nothing more must be sent.
    byte[] receive(byte[] frame) throws IOException {
        if (greeting.length == 0) {
            Greeting received = RecordCodec.decode(Greeting.class, frame);
            if (received.from() == null || !self.equals(received.to())) {
                // Check the address before the version, so that a caller who knows only the port cannot fill the
                // log with warnings.
                throw new IOException("meant for an earlier process on this port");
            } else if (received.version() != RecordCodec.version()) {
                Log.warn("A process with another version of althing-tasks was refused. Use one version everywhere.");
                throw new IOException("another version");
            }
            greeting = frame;
            peer = received.from();
            return RecordCodec.encode(new Proof(nonce, mac("acceptor", nonce)));
        }
        Proof proof = RecordCodec.decode(Proof.class, frame);
        if (!MessageDigest.isEqual(proof.mac(), dialed ? mac("acceptor", proof.nonce()) : mac("dialer", nonce))) {
            throw new IOException("it does not know the secret");
        }
        done = true;
        return dialed ? RecordCodec.encode(new Proof(new byte[0], mac("dialer", proof.nonce()))) : new byte[0];
    }

    boolean isDone() {
        return done;
    }

    String peer() {
        return peer;
    }

    private byte[] mac(String label, byte[] acceptorNonce) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
            mac.update(label.getBytes(UTF_8));
            mac.update(greeting);
            return mac.doFinal(acceptorNonce);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
