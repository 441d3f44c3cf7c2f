package io.althing.platform.encoding;

import java.nio.charset.StandardCharsets;

/// Truncates a text to a number of bytes. Use it for texts that only people read, where it is
/// better to lose the end than to refuse the request.
public final class Utf8Text {
    private Utf8Text() {}

    /// Returns the longest beginning of the text that has at most this many bytes in UTF-8.
    public static String cut(String text, int bytesMax) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= bytesMax) {
            return text;
        }
        int end = bytesMax;
        // Do not cut in the middle of a UTF-8 character.
        while ((bytes[end] & 0xc0) == 0x80) {
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }
}
