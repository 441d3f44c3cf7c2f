package io.althing.platform.secret;

import java.io.IOException;

/// The plug-in interface for a source of master keys, such as a file or a cloud's key service. To
/// add a source, put a jar on the server's class path, and list the implementing class in
/// `META-INF/services/io.althing.platform.secret.KeyProvider`.
public interface KeyProvider {
    /// Returns the prefix that selects this provider in `--secret-keys`, such as `file` for
    /// `file:PATH`.
    String scheme();

    /// Opens the master keys at a location. May block.
    ///
    /// @param location the part of `--secret-keys` after the colon
    /// @throws IOException if the keys cannot be opened; the message must say what to do
    MasterKeys open(String location) throws IOException;
}
