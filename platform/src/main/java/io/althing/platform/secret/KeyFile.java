package io.althing.platform.secret;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/// Provides master keys from a text file, for `--secret-keys file:PATH`. Each line has one key: the
/// date from which it is used, and 32 random bytes in Base64. Lines that begin with `#` are
/// comments.
public final class KeyFile implements KeyProvider {
    private static final int KEY_BYTES = 32;

    @Override
    public String scheme() {
        return "file";
    }

    @Override
    public MasterKeys open(String location) throws IOException {
        var file = Path.of(location);
        return new DatedKeys(file, () -> read(file), InstantSource.system());
    }

    private static Map<String, SecretKey> read(Path file) throws IOException {
        var keys = new TreeMap<String, SecretKey>();
        int number = 0;
        for (String line : Files.readAllLines(file)) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.strip().split("\\s+");
            byte[] key = words.length == 2 ? decode(words[1]) : new byte[0];
            if (key.length != KEY_BYTES) {
                throw new IOException("line " + number + " is not a date and 32 bytes in Base64, as from: echo"
                        + " \"$(date +%F) $(openssl rand -base64 32)\"");
            }
            keys.put(words[0], new SecretKeySpec(key, "AES"));
        }
        return keys;
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }
}
