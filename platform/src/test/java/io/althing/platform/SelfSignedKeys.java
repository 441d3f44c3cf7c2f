package io.althing.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.KeyStore;

/// Creates keys for TLS servers in tests, with the JDK's `keytool`.
public final class SelfSignedKeys {
    public static final String PASSWORD = "secret";

    private SelfSignedKeys() {}

    /// Writes a key and its certificate to a file, and returns them.
    ///
    /// @param alternativeName of the certificate, such as `ip:127.0.0.1` or `dns:localhost`
    public static KeyStore create(Path file, String alternativeName) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process process = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=test",
                        "-ext",
                        "san=" + alternativeName,
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .start();
        assertThat(process.waitFor()).isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }
}
