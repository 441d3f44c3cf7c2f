package io.althing.node.encryption;

import java.io.IOException;

/// Encrypts and decrypts data keys with named master keys. Implementations must be thread-safe. All
/// methods may block.
public interface KeyWrapper {
    /// Returns the name of the master key with which to encrypt new data keys. When the name
    /// changes, the cluster re-encrypts all data keys that it stores.
    String current() throws IOException;

    /// Returns whether there is a master key of this name, even if it is not the key that encrypted
    /// the existing data. Returns false if the key's service cannot be reached.
    default boolean hasKey(String masterKey) {
        try {
            wrap(masterKey, new byte[FileCipher.KEY_BYTES]);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Encrypts a data key with the named master key.
    ///
    /// @throws IOException if there is no master key of this name, or its service cannot be reached
    byte[] wrap(String masterKey, byte[] dataKey) throws IOException;

    /// Decrypts a data key with the named master key.
    ///
    /// @throws IOException as for [#wrap], or if the data key was encrypted with a different master
    ///     key
    byte[] unwrap(String masterKey, byte[] wrapped) throws IOException;
}
