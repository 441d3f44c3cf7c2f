package io.althing.node.encryption;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.althing.node.encryption.DecryptionException.Reason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Encrypts and authenticates files with a master key. Thread-safe. All methods may block.
///
/// Each file has a random data key of its own, which is stored in the file's header, encrypted with
/// the master key. The content is encrypted with Tink's streaming AEAD (AES-256-GCM with HKDF).
/// The header and a *label* are authenticated with the content. The label says what the file is,
/// and is not stored: the reader must expect the same label, so a file cannot replace another one.
///
/// The layout is big-endian, with sizes in bytes:
///
/// - magic (8)
/// - the length (2) and the name of the master key
/// - the length (2) and the bytes of the encrypted data key
/// - the CRC-32C of everything before (4). It tells a damaged header from a wrong master key
/// - Tink's ciphertext
public final class FileCipher {
    /// The cipher of someone who has no master key. It leaves content unencrypted, and refuses
    /// encrypted files.
    public static final FileCipher NONE = new FileCipher(null, true);

    static final int KEY_BYTES = 32;

    private static final byte[] MAGIC = "ALTHENC\1".getBytes(StandardCharsets.US_ASCII);
    private static final int SEGMENT_BYTES = 64 << 10;

    private final @Nullable KeyWrapper keys;
    private final boolean acceptsUnencrypted;

    private FileCipher(@Nullable KeyWrapper keys, boolean acceptsUnencrypted) {
        this.keys = keys;
        this.acceptsUnencrypted = acceptsUnencrypted;
    }

    /// Returns a cipher that encrypts with the current master key, and refuses unencrypted files.
    ///
    /// @param keys null for [#NONE]
    public static FileCipher of(@Nullable KeyWrapper keys) {
        return keys == null ? NONE : new FileCipher(keys, false);
    }

    /// Returns a cipher that also reads unencrypted files, which an attacker may have written.
    public FileCipher acceptingUnencrypted() {
        return new FileCipher(keys, true);
    }

    public boolean hasKeys() {
        return keys != null;
    }

    /// Returns the name of the master key that encrypts new files; empty if there is none.
    public String currentKey() throws IOException {
        return keys == null ? "" : keys.current();
    }

    /// Returns whether there is a master key of this name, and another key encrypts new files.
    public boolean isRetired(String masterKey) throws IOException {
        return keys != null && !keys.current().equals(masterKey) && keys.hasKey(masterKey);
    }

    /// Returns the encrypted content, or the content itself if there is no master key.
    public byte[] encrypt(String label, byte[] content) throws IOException {
        if (keys == null) {
            return content;
        }
        var file = new ByteArrayOutputStream(content.length + content.length / 1024 + 256);
        try (OutputStream out = encrypting(label, file)) {
            out.write(content);
        }
        return file.toByteArray();
    }

    /// Returns a stream that encrypts into `file`. Closing the stream completes and closes `file`.
    ///
    /// @throws IllegalStateException if there is no master key
    public OutputStream encrypting(String label, OutputStream file) throws IOException {
        if (keys == null) {
            throw new IllegalStateException("there is no master key");
        }
        byte[] dataKey = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(dataKey);
        String masterKey = keys.current();
        byte[] header = header(masterKey.getBytes(StandardCharsets.UTF_8), keys.wrap(masterKey, dataKey));
        file.write(header);
        try {
            return aead(dataKey).newEncryptingStream(file, associatedData(header, label));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt with the master key " + masterKey + ": " + e, e);
        }
    }

    /// Returns the content of a file that [#encrypt] has returned.
    ///
    /// @param what the name of the file in error messages
    /// @throws DecryptionException if the file is refused
    public byte[] decrypt(String what, String label, byte[] file) throws IOException {
        if (!isEncrypted(file)) {
            checkUnencrypted(what);
            return file;
        }
        var content = new ByteArrayOutputStream(file.length);
        decrypt(what, label, new ByteArrayInputStream(file), content);
        return content.toByteArray();
    }

    /// Decrypts all of `file` into `content`. The content is complete only if this method returns.
    ///
    /// @param what the name of the file in error messages
    /// @throws DecryptionException if the file is refused
    public void decrypt(String what, String label, InputStream file, OutputStream content) throws IOException {
        Header header = Header.read(what, file);
        InputStream in;
        try {
            in = aead(unwrap(what, header)).newDecryptingStream(file, associatedData(header.bytes, label));
        } catch (GeneralSecurityException e) {
            throw damaged(what, e);
        }
        byte[] buffer = new byte[SEGMENT_BYTES];
        for (int length = read(what, in, buffer); length >= 0; length = read(what, in, buffer)) {
            content.write(buffer, 0, length);
        }
    }

    private static int read(String what, InputStream in, byte[] buffer) throws DecryptionException {
        try {
            return in.read(buffer);
        } catch (IOException e) {
            throw damaged(what, e);
        }
    }

    private byte[] unwrap(String what, Header header) throws DecryptionException {
        String needs = what + " is encrypted with the master key " + header.masterKey;
        if (keys == null) {
            throw new DecryptionException(
                    Reason.KEY_UNUSABLE, header.masterKey, needs + ": pass that key with --secret-keys", null);
        }
        try {
            return keys.unwrap(header.masterKey, header.wrapped);
        } catch (IOException e) {
            throw new DecryptionException(Reason.KEY_UNUSABLE, header.masterKey, needs + ", but " + e.getMessage(), e);
        }
    }

    /// Call this method before you use a file that is not encrypted.
    ///
    /// @throws DecryptionException if this cipher refuses such files
    public void checkUnencrypted(String what) throws DecryptionException {
        if (!acceptsUnencrypted) {
            throw new DecryptionException(
                    Reason.UNENCRYPTED,
                    "",
                    what + " is not encrypted, so the master key cannot prove that it is genuine; if it was written"
                            + " without a master key and you trust it, give --allow-unencrypted",
                    null);
        }
    }

    /// Returns whether a file that begins with these bytes is encrypted. Eight bytes are enough.
    public static boolean isEncrypted(byte[] beginning) {
        return beginning.length >= MAGIC.length && Arrays.equals(beginning, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    /// Returns the name of the master key that an encrypted file needs. Reads only the header, and
    /// authenticates nothing.
    public static String masterKeyOf(String what, InputStream file) throws IOException {
        return Header.read(what, file).masterKey;
    }

    /// Returns the exception for an encrypted file that is not as it was written.
    public static DecryptionException damaged(String what, @Nullable Throwable cause) {
        return new DecryptionException(
                Reason.DAMAGED,
                "",
                what + " is damaged: it was changed, truncated or replaced after it was encrypted; use another copy"
                        + " of this file",
                cause);
    }

    /// Uses Tink's primitive directly, because its keysets need a newer protobuf than gRPC brings.
    private static StreamingAead aead(byte[] dataKey) throws GeneralSecurityException {
        return new AesGcmHkdfStreaming(dataKey, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
    }

    private static byte[] associatedData(byte[] header, String label) {
        byte[] text = label.getBytes(StandardCharsets.UTF_8);
        byte[] both = Arrays.copyOf(header, header.length + text.length);
        System.arraycopy(text, 0, both, header.length, text.length);
        return both;
    }

    private static byte[] header(byte[] masterKey, byte[] wrapped) throws IOException {
        if (Math.max(masterKey.length, wrapped.length) > Character.MAX_VALUE) {
            throw new IOException("the key provider has returned a name or a data key of more than 64 KiB");
        }
        byte[] header = new byte[MAGIC.length + 2 * Short.BYTES + masterKey.length + wrapped.length + Integer.BYTES];
        ByteBuffer out = ByteBuffer.wrap(header).put(MAGIC);
        out.putShort((short) masterKey.length).put(masterKey);
        out.putShort((short) wrapped.length).put(wrapped);
        var crc = new CRC32C();
        crc.update(header, 0, out.position());
        out.putInt((int) crc.getValue());
        return header;
    }

    /// @param bytes the whole header, as it is stored
    private record Header(String masterKey, byte[] wrapped, byte[] bytes) {
        static Header read(String what, InputStream file) throws IOException {
            var in = new DataInputStream(file);
            try {
                boolean hasMagic = isEncrypted(in.readNBytes(MAGIC.length));
                byte[] masterKey = in.readNBytes(in.readUnsignedShort());
                byte[] wrapped = in.readNBytes(in.readUnsignedShort());
                byte[] bytes = header(masterKey, wrapped);
                if (in.readInt() != ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) || !hasMagic) {
                    throw damaged(what, null);
                }
                return new Header(new String(masterKey, StandardCharsets.UTF_8), wrapped, bytes);
            } catch (EOFException e) {
                throw damaged(what, e);
            }
        }
    }
}
