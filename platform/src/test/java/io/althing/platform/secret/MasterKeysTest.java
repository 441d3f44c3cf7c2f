package io.althing.platform.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.util.Map;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeysTest {
    private static final byte[] DATA_KEY = new byte[32];

    @TempDir
    private Path directory;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static void checkRefused(String setting, String reason) {
        assertThatIOException().isThrownBy(() -> MasterKeys.open(setting)).withMessageContaining(reason);
    }

    @Test
    void aKeyStoreHasMasterKeys() throws Exception {
        char[] password = "changeit".toCharArray();
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, password);
        for (var key : Map.of("2026-01-01", (byte) 1, "2026-02-01", (byte) 2, "9999-01-01", (byte) 3)
                .entrySet()) {
            byte[] bytes = new byte[32];
            bytes[0] = key.getValue();
            store.setEntry(
                    key.getKey(),
                    new KeyStore.SecretKeyEntry(new SecretKeySpec(bytes, "AES")),
                    new KeyStore.PasswordProtection(password));
        }
        var file = directory.resolve("keys.p12");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        var keys = MasterKeys.open("pkcs12:" + file + "," + write("password", "changeit\n"));
        assertThat(keys.current()).isEqualTo("2026-02-01");
        byte[] wrapped = keys.wrap("2026-02-01", DATA_KEY);
        assertThat(keys.unwrap("2026-02-01", wrapped)).isEqualTo(DATA_KEY);
        assertThatIOException()
                .isThrownBy(() -> keys.unwrap("2026-01-01", wrapped))
                .withMessageContaining("is not the one that encrypted the data");
    }

    /// `cp` and `scp` empty the file and write it, often within one tick of the file system's clock.
    @Test
    void aFileThatWasReadWhileItWasCopiedIsReadAgain() throws IOException {
        String key = " " + "A".repeat(43) + "=\n";
        var keys = MasterKeys.open("file:" + write("keys", "2020-01-01" + key));
        FileTime tick = FileTime.fromMillis(1_000_000);

        Files.setLastModifiedTime(write("keys", ""), tick);
        assertThat(keys.current()).isEqualTo("2020-01-01");

        Files.setLastModifiedTime(write("keys", "2020-02-01" + key), tick);
        assertThat(keys.current()).isEqualTo("2020-02-01");
    }

    @Test
    void aMistakeInTheSettingIsExplained() throws IOException {
        checkRefused("/etc/althing/keys", "must begin with one of [file, pkcs12]");
        checkRefused("file:" + directory.resolve("missing"), "there is no such file");
        checkRefused("file:" + write("empty", "# nothing\n"), "there is no master key");
        checkRefused("file:" + write("short", "2026-01-01 AAAA\n"), "line 1 is not a date and 32 bytes");
        checkRefused("file:" + write("name", "first " + "A".repeat(43) + "=\n"), "not first");
        checkRefused("pkcs12:/etc/althing/keys.p12", "must name a file with the password");
    }
}
