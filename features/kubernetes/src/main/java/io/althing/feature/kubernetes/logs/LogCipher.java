package io.althing.feature.kubernetes.logs;

import io.althing.store.data.Digests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and authenticates one log connection from a member to an agent, so that nodes need no
/// certificates. The shared key is random; the agent stores it in a Secret that is named after its
/// node. Not thread-safe.
///
/// Each side first sends [#NONCE_BYTES] random bytes, from which the key of the connection is
/// derived. Then frames follow, each preceded by its length in four bytes:
///
/// 1. The member sends one frame with a [LogRequest].
/// 2. The agent sends an empty frame, or a frame with the reason why it rejects the request.
/// 3. The agent sends the log, and an empty frame at its end.
///
/// For `kubectl exec` and `port-forward`, the first frame is a [SessionRequest], and a
/// [SessionLink] replaces the third step.
///
/// Frames are numbered, so a replayed or dropped frame is detected.
public final class LogCipher {
    /// The namespace that contains the nodes' key Secrets and Leases.
    public static final String NAMESPACE = "kube-node-lease";

    /// The name of the key's entry in the `data` of the Secret.
    public static final String ENTRY = "log-key";

    public static final int NONCE_BYTES = 32;
    public static final int TEXT_BYTES_MAX = 32 << 10;
    public static final int FRAME_BYTES_MAX = TEXT_BYTES_MAX + 16;

    private final SecretKeySpec key;
    private final int direction;
    private long frames;

    private LogCipher(SecretKeySpec key, int direction) {
        this.key = key;
        this.direction = direction;
    }

    /// Returns a cipher with its own sequence of frames, for one direction of a [SessionLink].
    LogCipher toward(boolean isAgent) {
        return new LogCipher(key, isAgent ? 1 : 2);
    }

    /// Derives the key of one connection.
    ///
    /// @param nodeKey the key from the node's Secret; must not be empty
    public LogCipher(byte[] nodeKey, byte[] memberNonce, byte[] agentNonce) {
        this.direction = 0;
        var mac = Digests.hmac("HmacSHA256", nodeKey);
        mac.update(memberNonce);
        this.key = new SecretKeySpec(mac.doFinal(agentNonce), "AES");
    }

    /// Encrypts the next frame, and returns it with its length in front.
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

    /// Decrypts the next frame.
    ///
    /// @param frame the frame without its length
    /// @throws IOException if the frame is not authentic, for example because the peer has another
    ///     key
    public byte[] open(byte[] frame) throws IOException {
        try {
            return next(Cipher.DECRYPT_MODE).doFinal(frame);
        } catch (GeneralSecurityException e) {
            throw new IOException("the other side does not have the key of the node", e);
        }
    }

    /// Returns the cipher for the next frame. One counter serves both directions, because the two
    /// sides never send at the same time.
    private Cipher next(int mode) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                key,
                new GCMParameterSpec(
                        128,
                        ByteBuffer.allocate(12)
                                .putLong(frames++)
                                .putInt(direction)
                                .array()));
        return cipher;
    }
}
