package io.althing.platform.secret;

import java.io.IOException;
import java.util.ServiceLoader;
import java.util.TreeMap;

/// The keys that encrypt all data keys. The cluster never stores them: each
/// member gets them from outside. Any thread; all methods may block.
public interface MasterKeys {
    /// The name of the key that encrypts new data keys. When it becomes another one, the cluster
    /// encrypts all data keys again.
    String current() throws IOException;

    /// Encrypts a data key.
    ///
    /// @throws IOException if there is no master key of this name, or no connection to it
    byte[] wrap(String masterKey, byte[] dataKey) throws IOException;

    /// Decrypts a data key.
    ///
    /// @throws IOException as for [#wrap], or if it was encrypted with another master key
    byte[] unwrap(String masterKey, byte[] wrapped) throws IOException;

    /// @param setting as for `--secret-keys`
    /// @throws IOException if there are no such keys; the message says what to do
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
        return provider.open(setting.substring(colon + 1));
    }
}
