package io.althing.feature.stacks.service;

import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.WrappedKey;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.secret.MasterKeys;
import io.althing.platform.state.AesGcm;
import io.althing.store.data.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Compresses the data of stacks and encrypts it with AES-256-GCM before it enters the log. Each
/// stack has its own key, which is stored encrypted with a master key. Thread-safe; the methods may
/// block.
public final class StackCipher {
    private static final int KEY_BYTES = 32;
    private static final int CACHE_MAX = 1_000;

    private final Supplier<@Nullable MasterKeys> masterKeys;
    private final SecureRandom random = new SecureRandom();

    /// A cache of decrypted stack keys. Decrypting a key may need a call to another process that
    /// has the master key.
    private final Map<WrappedKey, SecretKeySpec> keys = new ConcurrentHashMap<>();

    /// @param masterKeys supplies the member's master keys, or null if it has none
    public StackCipher(Supplier<@Nullable MasterKeys> masterKeys) {
        this.masterKeys = masterKeys;
    }

    boolean isOn() {
        return masterKeys.get() != null;
    }

    private MasterKeys masterKeys() throws IOException {
        if (masterKeys.get() instanceof MasterKeys present) {
            return present;
        }
        throw new IOException("it is encrypted, and this member has no master key: start it with --secret-keys");
    }

    String currentMasterKey() throws IOException {
        return masterKeys().current();
    }

    WrappedKey newKey() {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        try {
            return wrapped(key, random.nextLong());
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    /// Returns the same stack key, encrypted with the current master key.
    WrappedKey rewrap(WrappedKey key) throws IOException {
        return wrapped(unwrapped(key).getEncoded(), key.id());
    }

    private WrappedKey wrapped(byte[] key, long id) throws IOException {
        String masterKey = currentMasterKey();
        return new WrappedKey(masterKey, Bytes.wrap(masterKeys().wrap(masterKey, key)), id);
    }

    private SecretKeySpec unwrapped(WrappedKey key) throws IOException {
        SecretKeySpec known = keys.get(key);
        if (known == null) {
            known = new SecretKeySpec(
                    masterKeys().unwrap(key.masterKey(), key.wrapped().array()), "AES");
            if (keys.size() >= CACHE_MAX) {
                keys.clear();
            }
            keys.put(key, known);
        }
        return known;
    }

    /// Compresses data and encrypts it.
    ///
    /// @param key the stack's key; null to compress without encrypting
    /// @param place names where the result is stored. It is authenticated, so the result cannot be
    ///     decrypted if it is copied to another place
    Sealed seal(@Nullable WrappedKey key, String place, byte[] plain) {
        byte[] compressed = compress(plain);
        if (key == null) {
            return new Sealed(false, Bytes.wrap(compressed), 0);
        }
        byte[] nonce = new byte[AesGcm.NONCE_BYTES];
        random.nextBytes(nonce);
        return new Sealed(true, Bytes.wrap(AesGcm.seal(available(key), place, nonce, compressed)), key.id());
    }

    byte[] open(@Nullable WrappedKey key, String place, Sealed sealed) {
        byte[] bytes = sealed.bytes().array();
        try {
            if (sealed.isEncrypted() && key != null) {
                bytes = AesGcm.open(available(key), place, bytes);
            }
            try (var in = Expansion.inflating(new ByteArrayInputStream(bytes))) {
                return in.readAllBytes();
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the stored data of " + place + " is damaged", e);
        }
    }

    private static byte[] compress(byte[] plain) {
        var compressed = new ByteArrayOutputStream(plain.length / 4);
        try (var deflater = new Deflater(Deflater.BEST_SPEED);
                var out = new DeflaterOutputStream(compressed, deflater, 8 << 10)) {
            out.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private static RequestException unavailable(IOException problem) {
        return RequestErrors.withReason(
                ErrorKind.UNAVAILABLE, "the stack cannot be read or written: " + problem.getMessage(), "NO_MASTER_KEY");
    }

    private SecretKeySpec available(WrappedKey key) {
        try {
            return unwrapped(key);
        } catch (IOException e) {
            throw unavailable(e);
        }
    }
}
