package io.althing.platform.secret;

import java.io.IOException;

/// Opens master keys of one kind. A jar on the server's class path adds another kind, such as keys
/// of a cloud service: list the class in
/// `META-INF/services/io.althing.platform.secret.KeyProvider`.
public interface KeyProvider {
    /// What `--secret-keys` begins with, before a colon.
    String scheme();

    /// May block.
    ///
    /// @param location the rest of `--secret-keys`
    /// @throws IOException if there are no keys; the message says what to do
    MasterKeys open(String location) throws IOException;
}
