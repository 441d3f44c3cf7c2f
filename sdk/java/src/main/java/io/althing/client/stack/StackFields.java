package io.althing.client.stack;

import java.nio.charset.StandardCharsets;

/// Conversions for the fields of `stacks.proto`.
final class StackFields {
    private static final int TEXT_BYTES_MAX = 500 << 10;

    private StackFields() {}

    /// Returns as much of the text of a plan as the cluster accepts.
    static String planText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= TEXT_BYTES_MAX
                ? text
                : new String(bytes, 0, TEXT_BYTES_MAX, StandardCharsets.UTF_8)
                        + "\n\nThe plan is longer than shown here. `ctl stack plan` prints all of it.\n";
    }

    static String cut(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax - 1) + "…";
    }
}
