package io.althing.gossip.packet;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// The keys that all agents share. Packets are encrypted with the first, and accepted with any.
///
/// To replace a key: add the new one at the end of every agent's list, then move it to the front
/// everywhere, then remove the old one.
public final class GossipKeys {
    private static final int KEY_BYTES_MIN = 16;

    private final List<byte[]> keys;

    private GossipKeys(List<byte[]> keys) {
        this.keys = keys;
    }

    /// Parses the lines of a key file.
    ///
    /// @param lines one key per line, in Base64, of at least 16 bytes. Empty lines and lines that
    ///     begin with `#` are ignored
    /// @throws IllegalArgumentException if there is no key, or if a line is invalid; the message
    ///     names the line
    public static GossipKeys parse(List<String> lines) {
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(key(line, i + 1));
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("there is no key");
        }
        return new GossipKeys(keys);
    }

    private static byte[] key(String line, int number) {
        try {
            byte[] key = Base64.getDecoder().decode(line);
            if (key.length >= KEY_BYTES_MIN) {
                return key;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + " is not Base64", e);
        }
        throw new IllegalArgumentException("the key in line " + number + " has less than " + KEY_BYTES_MIN + " bytes");
    }

    List<byte[]> all() {
        return keys;
    }
}
