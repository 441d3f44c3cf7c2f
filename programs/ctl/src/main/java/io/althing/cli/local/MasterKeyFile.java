package io.althing.cli.local;

import java.security.SecureRandom;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;

/// Generates the content of a master key file, which `serve --secret-keys file:PATH` reads.
public final class MasterKeyFile {
    private static final int KEY_BYTES = 32;

    private MasterKeyFile() {}

    /// Returns the text of a file with one new, random key that is valid from today.
    public static String withNewKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return LocalDate.now(ZoneOffset.UTC) + " " + Base64.getEncoder().encodeToString(key) + "\n";
    }
}
