package io.althing.platform.secret;

import io.althing.node.encryption.KeyWrapper;
import io.althing.platform.settings.PathSetting;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ServiceLoader;
import java.util.TreeMap;

/// The master keys that encrypt all data keys. The cluster never stores them: each member gets them
/// from a [KeyProvider]. Implementations must be thread-safe. All methods may block.
public interface MasterKeys extends KeyWrapper {
    /// Returns a short text that differs between two master keys, and reveals nothing about them.
    /// `doctor` compares it between the members. It is empty if the provider has no fingerprints.
    ///
    /// @throws IOException as for [#wrap]
    default String fingerprint(String masterKey) throws IOException {
        return "";
    }

    /// Opens the master keys with the [KeyProvider] that the setting names.
    ///
    /// @param setting the value of `--secret-keys`, such as `file:/etc/althing/secret-keys`
    /// @throws IOException if the keys cannot be opened; the message says what to do
    static MasterKeys open(String setting) throws IOException {
        var providers = new TreeMap<String, KeyProvider>();
        for (KeyProvider each : ServiceLoader.load(KeyProvider.class, KeyProvider.class.getClassLoader())) {
            providers.put(each.scheme(), each);
        }
        int colon = setting.indexOf(':');
        var provider = providers.get(setting.substring(0, Math.max(0, colon)));
        if (provider == null) {
            throw new IOException("--secret-keys must begin with one of " + providers.keySet()
                    + " and a colon, such as file:/etc/althing/secret-keys");
        }
        try {
            return provider.open(setting.substring(colon + 1));
        } catch (InvalidPathException e) {
            throw new IOException("--secret-keys " + PathSetting.explain(e), e);
        }
    }
}
