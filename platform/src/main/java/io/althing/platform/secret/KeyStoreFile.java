package io.althing.platform.secret;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.SecretKey;

/// Provides master keys from a PKCS#12 key store, for `--secret-keys pkcs12:STORE,PASSWORD-FILE`.
/// The store holds AES keys. The alias of each key is the date from which it is used.
public final class KeyStoreFile implements KeyProvider {
    @Override
    public String scheme() {
        return "pkcs12";
    }

    @Override
    public MasterKeys open(String location) throws IOException {
        int comma = location.lastIndexOf(',');
        if (comma < 0) {
            throw new IOException("--secret-keys must name a file with the password, too: pkcs12:STORE,PASSWORD-FILE");
        }
        var store = Path.of(location.substring(0, comma));
        var password = Path.of(location.substring(comma + 1));
        return new DatedKeys(store, () -> read(store, password), InstantSource.system());
    }

    private static Map<String, SecretKey> read(Path store, Path passwordFile) throws IOException {
        char[] password = Files.readString(passwordFile).strip().toCharArray();
        try (InputStream in = Files.newInputStream(store)) {
            var keyStore = KeyStore.getInstance("PKCS12");
            keyStore.load(in, password);
            var keys = new TreeMap<String, SecretKey>();
            for (String alias : Collections.list(keyStore.aliases())) {
                if (keyStore.getKey(alias, password) instanceof SecretKey key) {
                    keys.put(alias, key);
                }
            }
            return keys;
        } catch (GeneralSecurityException e) {
            throw new IOException("the key store cannot be read: " + e.getMessage(), e);
        }
    }
}
