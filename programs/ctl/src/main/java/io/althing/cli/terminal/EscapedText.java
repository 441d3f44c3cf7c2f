package io.althing.cli.terminal;

import io.althing.client.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/// Formats keys and values as text. Invalid UTF-8 and characters that a terminal would interpret
/// are escaped: `\xNN` for a byte, `\n`, `\r`, `\t`, and `\\` for a backslash.
public final class EscapedText {
    /// The longest text in a table cell.
    private static final int CELL_MAX = 120;

    private static final HexFormat HEX = HexFormat.of();

    private EscapedText() {}

    /// Returns the text, if the bytes are valid UTF-8.
    public static Optional<String> of(Bytes bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toArray()))
                    .toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /// Escapes the bytes into one line; [#unescaped] reverses it.
    public static String escaped(Bytes bytes) {
        return of(bytes).map(text -> escaped(text, false)).orElseGet(() -> escapedBytes(bytes));
    }

    /// Escapes a string into one line of any length.
    public static String line(String text) {
        return escaped(text, false);
    }

    /// Like [#escaped], but keeps newlines, tabs and backslashes.
    public static String lines(Bytes bytes) {
        return of(bytes).map(text -> escaped(text, true)).orElseGet(() -> escapedBytes(bytes));
    }

    /// Escapes the bytes into one line, shortened for a table.
    public static String cell(Bytes bytes) {
        String all = escaped(bytes);
        boolean isShort = all.length() <= CELL_MAX;
        return isShort ? all : all.substring(0, CELL_MAX) + "… (" + bytes.size() + " bytes)";
    }

    /// Escapes a string into one line, shortened for a table.
    public static String cell(String text) {
        return cell(Bytes.of(text));
    }

    private static String escaped(String text, boolean isLayoutKept) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().forEach(each -> {
            boolean isLayout = each == '\n' || each == '\t' || each == '\\';
            if (isLayout ? isLayoutKept : !mustEscape(each)) {
                out.appendCodePoint(each);
            } else {
                for (byte unit : Character.toString(each).getBytes(StandardCharsets.UTF_8)) {
                    out.append(escape(unit));
                }
            }
        });
        return out.toString();
    }

    private static String escapedBytes(Bytes bytes) {
        StringBuilder out = new StringBuilder();
        for (byte each : bytes.toArray()) {
            boolean isPlain = each >= ' ' && each < 0x7f && each != '\\';
            out.append(isPlain ? Character.toString(each) : escape(each));
        }
        return out.toString();
    }

    private static String escape(byte unit) {
        return switch (unit) {
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\x" + HEX.toHexDigits(unit);
        };
    }

    /// Returns whether a character is unsafe to print. For example, control characters can move the
    /// cursor, and format characters can change the direction of the text.
    private static boolean mustEscape(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> true;
            default -> false;
        };
    }

    /// Reverses [#escaped].
    ///
    /// @throws IllegalArgumentException for an unknown escape
    public static Bytes unescaped(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int at = 0;
        while (at < text.length()) {
            int next = text.indexOf('\\', at);
            int end = next < 0 ? text.length() : next;
            out.writeBytes(text.substring(at, end).getBytes(StandardCharsets.UTF_8));
            at = next < 0 ? end : readEscape(text, next + 1, out);
        }
        return Bytes.of(out.toByteArray());
    }

    /// Decodes the escape sequence after a backslash into `out`, and returns the position after the
    /// sequence.
    private static int readEscape(String text, int at, ByteArrayOutputStream out) {
        char kind = at < text.length() ? text.charAt(at) : ' ';
        switch (kind) {
            case '\\' -> out.write('\\');
            case 'n' -> out.write('\n');
            case 'r' -> out.write('\r');
            case 't' -> out.write('\t');
            case 'x' -> {
                boolean isThere = at + 2 < text.length()
                        && HexFormat.isHexDigit(text.charAt(at + 1))
                        && HexFormat.isHexDigit(text.charAt(at + 2));
                if (!isThere) {
                    throw new IllegalArgumentException("\\x needs two hexadecimal digits in '" + text + "'");
                }
                out.write(HexFormat.fromHexDigits(text, at + 1, at + 3));
                return at + 3;
            }
            default ->
                throw new IllegalArgumentException(
                        "unknown escape: a backslash needs one of \\ n r t x after it in '" + text + "'");
        }
        return at + 1;
    }
}
