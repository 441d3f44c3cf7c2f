package io.althing.feature.kubernetes.service.storage;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.state.ObjectContent.Sealed;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.platform.secret.MasterKeys;
import io.althing.platform.state.AesGcm;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts Secrets with AES-256-GCM and envelope encryption. Each process generates its own data
/// key, and each Secret is stored with its data key, encrypted with a master key. The Secret's name
/// is authenticated too. Thread-safe. The first use of a data key calls the master keys, which may
/// block.
public final class SecretCipher {
    private static final int KEY_BYTES = 32;
    private static final int KNOWN_KEYS_MAX = 10_000;

    /// A data key is replaced after this many uses, far below the limit of 2^32 random nonces for
    /// one key.
    private static final int USES_PER_KEY = 1 << 24;

    private record OwnKey(String masterKey, Bytes wrapped, SecretKey key, AtomicInteger uses) {}

    private final @Nullable MasterKeys masterKeys;
    private final RandomGenerator random;
    private final Map<Bytes, SecretKey> knownKeys = new ConcurrentHashMap<>();
    private volatile @Nullable OwnKey own;

    /// @param masterKeys the master keys; null if encryption is off
    /// @param random generates keys and nonces; it must be thread-safe
    public SecretCipher(@Nullable MasterKeys masterKeys, RandomGenerator random) {
        this.masterKeys = masterKeys;
        this.random = random;
    }

    boolean isOn() {
        return masterKeys != null;
    }

    /// Returns whether a stored Secret should be encrypted again: there is a master key, and the
    /// Secret is unencrypted or uses an older master key.
    boolean isOutdated(@Nullable Sealed sealed) {
        try {
            return masterKeys != null && (sealed == null || !sealed.masterKey().equals(masterKeys.current()));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    Sealed seal(StoredKey name, byte[] json) {
        try {
            OwnKey key = ownKey();
            byte[] text = AesGcm.seal(key.key, name.path(), randomBytes(AesGcm.NONCE_BYTES), json);
            return new Sealed(key.masterKey, key.wrapped, Bytes.wrap(text));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    byte[] open(StoredKey name, Sealed sealed) {
        try {
            SecretKey key = knownKeys.get(sealed.dataKey());
            if (key == null) {
                key = new SecretKeySpec(
                        masterKeys().unwrap(sealed.masterKey(), sealed.dataKey().array()), "AES");
                if (knownKeys.size() >= KNOWN_KEYS_MAX) {
                    knownKeys.clear();
                }
                knownKeys.put(sealed.dataKey(), key);
            }
            return AesGcm.open(key, name.path(), sealed.cipherText().array());
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    private OwnKey ownKey() throws IOException {
        String masterKey = masterKeys().current();
        OwnKey key = own;
        if (key == null || !key.masterKey.equals(masterKey) || key.uses.incrementAndGet() > USES_PER_KEY) {
            byte[] clear = randomBytes(KEY_BYTES);
            key = new OwnKey(
                    masterKey,
                    Bytes.wrap(masterKeys().wrap(masterKey, clear)),
                    new SecretKeySpec(clear, "AES"),
                    new AtomicInteger());
            own = key;
        }
        return key;
    }

    private MasterKeys masterKeys() throws IOException {
        if (masterKeys == null) {
            throw new IOException("this member has no master key: start each member with --secret-keys");
        }
        return masterKeys;
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ApiStatusException failure(Exception cause) {
        return ClusterFailures.unavailable("a Secret cannot be encrypted or decrypted: " + cause.getMessage());
    }
}
