package io.althing.protocol.redis.wire;

import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Splits an inline command, which is a plain line of text, into words. It follows Redis' rules for
/// quotes.
final class InlineWords {
    private InlineWords() {}

    /// Returns the words of a line.
    ///
    /// @param line the line, with one character for each byte, ending in a line feed
    static List<Bytes> split(String line) {
        var words = new ArrayList<Bytes>();
        for (int at = 0; at < line.length(); at++) {
            var word = new StringBuilder();
            int start = at;
            while (!isSpace(line.charAt(at))) {
                char next = line.charAt(at++);
                if (next == '"' || next == '\'') {
                    at = readQuoted(line, at, next, word);
                } else {
                    word.append(next);
                }
            }
            if (at > start) {
                words.add(Bytes.wrap(word.toString().getBytes(StandardCharsets.ISO_8859_1)));
            }
        }
        return words;
    }

    private static boolean isSpace(char character) {
        return " \t\r\n".indexOf(character) >= 0;
    }

    /// Appends the unescaped content of a quoted string to the word, and returns the position after
    /// the closing quote.
    private static int readQuoted(String line, int start, char quote, StringBuilder word) {
        for (int at = start; at < line.length() - 1; at++) {
            char next = line.charAt(at);
            if (next == quote) {
                if (!isSpace(line.charAt(at + 1))) {
                    break;
                }
                return at + 1;
            }
            if (next != '\\' || quote == '\'' && line.charAt(at + 1) != '\'') {
                word.append(next);
            } else if (isHexEscape(line, at)) {
                word.append((char) HexFormat.fromHexDigits(line, at + 2, at + 4));
                at += 3;
            } else {
                int known = "nrtba".indexOf(line.charAt(++at));
                word.append(known < 0 ? line.charAt(at) : "\n\r\t\b\007".charAt(known));
            }
        }
        throw RespDecoder.malformed("unbalanced quotes in request");
    }

    private static boolean isHexEscape(String line, int at) {
        return at + 3 < line.length()
                && line.charAt(at + 1) == 'x'
                && HexFormat.isHexDigit(line.charAt(at + 2))
                && HexFormat.isHexDigit(line.charAt(at + 3));
    }
}
