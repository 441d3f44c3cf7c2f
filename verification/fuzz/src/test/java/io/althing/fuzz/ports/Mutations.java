package io.althing.fuzz.ports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Changes valid bytes a little, so that they get past the first checks.
final class Mutations {
    private static final Pattern TOKEN = Pattern.compile("[\\w.-]+|\"[^\"]*\"");
    private static final List<Integer> LENGTHS =
            List.of(0, -1, -2, 1, 127, 255, 32_767, 65_535, 1 << 20, 1 << 24, Integer.MAX_VALUE, Integer.MIN_VALUE);
    static final List<String> TOKENS = List.of(
            "",
            "0",
            "-1",
            "2147483648",
            "9223372036854775807",
            "-9223372036854775808",
            "99999999999999999999",
            "1e999999999",
            "NaN",
            "null",
            "true",
            "[]",
            "{}",
            "[null]",
            "\"\"",
            "\"\\ud800\"",
            "%",
            "%00",
            "%ff",
            "..",
            "/",
            "\u0000",
            "\u00ff",
            "*",
            "{0}",
            "9999999h",
            "-1s",
            "a".repeat(3_000),
            "[".repeat(3_000));

    private Mutations() {}

    static <T> T any(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// Returns the bytes after one change, or after several.
    static byte[] of(RandomGenerator random, byte[] valid) {
        byte[] changed = valid.length == 0 ? Wire.bytes(any(random, TOKENS)) : change(random, valid);
        return random.nextInt(4) == 0 ? of(random, changed) : changed;
    }

    private static byte[] change(RandomGenerator random, byte[] valid) {
        int at = random.nextInt(valid.length);
        int end = Math.min(valid.length, at + 1 + random.nextInt(16));
        byte[] part = Arrays.copyOfRange(valid, at, end);
        return switch (random.nextInt(12)) {
            case 0 -> replace(valid, at, at + 1, Wire.bytes((byte) random.nextInt()));
            case 1 -> replace(valid, at, at + 1, Wire.bytes((byte) (valid[at] ^ 1 << random.nextInt(8))));
            case 2 -> replace(valid, at, at + 4, Wire.bytes(any(random, LENGTHS)));
            case 3 -> replace(valid, at, at + 2, Wire.bytes(any(random, LENGTHS).shortValue()));
            case 4 -> replace(valid, at, at + 1, Wire.varint(any(random, LENGTHS)));
            case 5 -> Arrays.copyOf(valid, at);
            case 6 -> replace(valid, at, end, new byte[0]);
            case 7 -> replace(valid, at, at, Wire.bytes(new String(part, ISO_8859_1).repeat(1 << random.nextInt(13))));
            default -> replaceToken(random, valid);
        };
    }

    private static byte[] replaceToken(RandomGenerator random, byte[] valid) {
        List<MatchResult> tokens =
                TOKEN.matcher(new String(valid, ISO_8859_1)).results().toList();
        if (tokens.isEmpty()) {
            return valid;
        }
        MatchResult token = any(random, tokens);
        return replace(valid, token.start(), token.end(), Wire.bytes(any(random, TOKENS)));
    }

    private static byte[] replace(byte[] bytes, int from, int to, byte[] with) {
        return Wire.bytes(
                Arrays.copyOf(bytes, from), with, Arrays.copyOfRange(bytes, Math.min(to, bytes.length), bytes.length));
    }
}
