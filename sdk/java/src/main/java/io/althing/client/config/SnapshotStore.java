package io.althing.client.config;

import io.althing.api.v1.ClientConfig;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Stores the last accepted configuration on disk, encrypted and authenticated with AES-256-GCM.
/// Failures are only logged.
///
/// The file consists of a version byte, a 12-byte salt, a 12-byte nonce, and the encrypted message.
final class SnapshotStore {
    private static final System.Logger LOG = System.getLogger(SnapshotStore.class.getName());
    private static final byte VERSION = 1;
    private static final int SALT_BYTES = 12;
    private static final int HEAD_BYTES = 1 + 2 * SALT_BYTES;
    private static final int TAG_BITS = 128;
    private static final int KEY_BITS = 256;
    private static final int ITERATIONS = 100_000;

    private final Path file;
    private final ConfigName name;
    private final String secret;

    /// The salt of the encryption key. The key is derived only at the first write, because
    /// derivation is slow.
    private final byte[] salt = new byte[SALT_BYTES];

    private @Nullable SecretKeySpec key;

    /// What was last read from the file or written to it.
    private @Nullable ClientConfig stored;

    private boolean isClosed;

    /// A configuration read from disk, with the time at which it was saved.
    record Saved(ClientConfig config, Instant savedAt) {}

    SnapshotStore(Path folder, ConfigName name, String secret) {
        this.file = folder.resolve(URLEncoder.encode(name.path(), StandardCharsets.UTF_8) + ".config");
        this.name = name;
        this.secret = secret;
    }

    @Nullable
    synchronized Saved read() {
        try {
            byte[] all = Files.readAllBytes(file);
            if (all.length < HEAD_BYTES || all[0] != VERSION) {
                throw new IOException("it is no snapshot of this version");
            }
            byte[] saltOfFile = Arrays.copyOfRange(all, 1, 1 + SALT_BYTES);
            byte[] plain =
                    cipher(Cipher.DECRYPT_MODE, key(saltOfFile), all).doFinal(all, HEAD_BYTES, all.length - HEAD_BYTES);
            stored = ClientConfig.parseFrom(plain);
            return new Saved(stored, Files.getLastModifiedTime(file).toInstant());
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException | GeneralSecurityException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the configuration " + file + " is ignored: it is damaged, or was written with another secret",
                    e);
            return null;
        }
    }

    /// Waits for a running write, saves the latest configuration unless it is already saved, and
    /// ignores all later writes.
    synchronized void close(Supplier<@Nullable ClientConfig> latest) {
        ClientConfig last = latest.get();
        if (last != null && !last.equals(stored)) {
            write(last);
        }
        isClosed = true;
    }

    synchronized void write(ClientConfig config) {
        if (isClosed) {
            return;
        }
        try {
            SecureRandom random = new SecureRandom();
            if (key == null) {
                random.nextBytes(salt);
                key = key(salt);
            }
            byte[] nonce = new byte[SALT_BYTES];
            random.nextBytes(nonce);
            byte[] head = ByteBuffer.allocate(HEAD_BYTES)
                    .put(VERSION)
                    .put(salt)
                    .put(nonce)
                    .array();
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, key, head).doFinal(config.toByteArray());
            Path folder = file.toAbsolutePath().getParent();
            Files.createDirectories(folder);
            // Write to a temporary file with a unique name, because another process may use the same folder. Only
            // its owner can read such a file.
            Path temporary = Files.createTempFile(folder, "althing", ".tmp");
            Files.write(
                    temporary,
                    ByteBuffer.allocate(HEAD_BYTES + encrypted.length)
                            .put(head)
                            .put(encrypted)
                            .array());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            stored = config;
        } catch (IOException | GeneralSecurityException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot save the configuration to " + file, e);
        }
    }

    private SecretKeySpec key(byte[] saltOfKey) throws GeneralSecurityException {
        // The prefix is needed because key derivation rejects an empty password.
        char[] characters = ("althing" + secret).toCharArray();
        byte[] derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(characters, saltOfKey, ITERATIONS, KEY_BITS))
                .getEncoded();
        return new SecretKeySpec(derived, "AES");
    }

    /// Creates a cipher with the nonce from the file's header.
    ///
    /// @param head bytes that begin with the header
    private Cipher cipher(int mode, @Nullable SecretKeySpec key, byte[] head) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, head, 1 + SALT_BYTES, SALT_BYTES));
        // Authenticate the name too, so that another namespace's file is rejected.
        cipher.updateAAD(name.path().getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
