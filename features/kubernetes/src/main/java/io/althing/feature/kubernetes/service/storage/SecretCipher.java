package io.althing.feature.kubernetes.service.storage;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.state.ObjectContent.Sealed;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.platform.secret.MasterKeys;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts Secrets with AES-256-GCM. Each process makes a data key of its own, and each Secret carries its data
/// key, encrypted with a master key. The Secret's name is authenticated. Any thread; the first use of a data key
/// asks the master keys, which may block.
public final class SecretCipher {
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int KNOWN_KEYS_MAX = 10_000;

    /// Far below the 2^32 random nonces that one key allows.
    private static final int USES_PER_KEY = 1 << 24;

    private record OwnKey(String masterKey, Bytes wrapped, SecretKey key, AtomicInteger uses) {}

    private final @Nullable MasterKeys masterKeys;
    private final RandomGenerator random;
    private final Map<Bytes, SecretKey> knownKeys = new ConcurrentHashMap<>();
    private volatile @Nullable OwnKey own;

    /// @param masterKeys null for none
    /// @param random makes keys and nonces; any thread
    public SecretCipher(@Nullable MasterKeys masterKeys, RandomGenerator random) {
        this.masterKeys = masterKeys;
        this.random = random;
    }

    boolean isOn() {
        return masterKeys != null;
    }

    /// Returns whether a Secret that is stored so would now be stored with another master key.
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
            byte[] nonce = randomBytes(NONCE_BYTES);
            byte[] text = Arrays.copyOf(nonce, NONCE_BYTES + json.length + TAG_BITS / Byte.SIZE);
            cipher(Cipher.ENCRYPT_MODE, key.key, text, name).doFinal(json, 0, json.length, text, NONCE_BYTES);
            return new Sealed(key.masterKey, key.wrapped, Bytes.wrap(text));
        } catch (IOException | GeneralSecurityException e) {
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
            byte[] text = sealed.cipherText().array();
            return cipher(Cipher.DECRYPT_MODE, key, text, name).doFinal(text, NONCE_BYTES, text.length - NONCE_BYTES);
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

    /// @param text begins with the nonce
    private static Cipher cipher(int mode, SecretKey key, byte[] text, StoredKey name) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, text, 0, NONCE_BYTES));
        cipher.updateAAD(name.path().getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static ApiStatusException failure(Exception cause) {
        return ClusterFailures.unavailable("a Secret cannot be encrypted or decrypted: " + cause.getMessage());
    }
}
