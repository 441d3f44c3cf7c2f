package io.althing.feature.kubernetes.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and authenticates one connection from a member to an agent, so that nodes need no
/// certificates. The agent puts a random key into the Secret with the name of its node.
///
/// Each side first sends [#NONCE_BYTES] random bytes, from which the key of the connection is derived.
/// Frames follow, each with its length in four bytes. The member sends one, a [LogRequest]. The
/// agent's first frame has the reason of a refusal, or is empty. Then come the bytes of the log, and an
/// empty frame at its end. Frames are numbered, so none can be repeated or left out. For one thread.
public final class LogCipher {
    /// The namespace of the Secrets, and of the nodes' Leases.
    public static final String NAMESPACE = "kube-node-lease";

    /// The entry of the Secret.
    public static final String ENTRY = "log-key";

    public static final int NONCE_BYTES = 32;
    public static final int TEXT_BYTES_MAX = 32 << 10;
    public static final int FRAME_BYTES_MAX = TEXT_BYTES_MAX + 16;

    private final SecretKeySpec key;
    private long frames;

    /// @param nodeKey not empty
    public LogCipher(byte[] nodeKey, byte[] memberNonce, byte[] agentNonce) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(nodeKey, "HmacSHA256"));
            mac.update(memberNonce);
            this.key = new SecretKeySpec(mac.doFinal(agentNonce), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the next frame, with its length.
    public byte[] seal(byte[] text) {
        try {
            byte[] sealed = next(Cipher.ENCRYPT_MODE).doFinal(text);
            return ByteBuffer.allocate(Integer.BYTES + sealed.length)
                    .putInt(sealed.length)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// @param frame without its length
    /// @throws IOException if the other side does not have the key
    public byte[] open(byte[] frame) throws IOException {
        try {
            return next(Cipher.DECRYPT_MODE).doFinal(frame);
        } catch (GeneralSecurityException e) {
            throw new IOException("the other side does not have the key of the node", e);
        }
    }

    /// The sides never send at the same time, so one count serves both directions.
    private Cipher next(int mode) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                key,
                new GCMParameterSpec(
                        128, ByteBuffer.allocate(12).putLong(frames++).array()));
        return cipher;
    }
}
