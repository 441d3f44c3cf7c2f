package io.althing.cli.migrate.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Locale;

/// One of MySQL's character sets.
///
/// @param name the name in lower case
record Encoding(String name) {
    static final Encoding DEFAULT = new Encoding("utf8mb4");

    /// MySQL's `latin1` is this character set, except that it keeps the five undefined bytes.
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private static final String UNDEFINED_IN_WINDOWS = "\u0081\u008d\u008f\u0090\u009d";

    /// Returns the character set with this name, or that of the collation with this name.
    static Encoding of(String name) {
        return new Encoding(name.toLowerCase(Locale.ROOT).split("_", 2)[0]);
    }

    boolean isBinary() {
        return name.equals("binary");
    }

    /// Returns whether the second byte of a character can look like a backslash.
    boolean hasAsciiInCharacters() {
        return name.matches("gbk|gb18030|big5");
    }

    private Charset charset() {
        return switch (name) {
            case "utf8", "utf8mb3", "utf8mb4", "binary" -> UTF_8;
            case "latin1" -> WINDOWS;
            case "ascii" -> US_ASCII;
            case "gbk", "gb2312", "gb18030", "big5" -> Charset.forName(name);
            default -> throw Unsupported.feature("the character set " + name);
        };
    }

    /// Decodes bytes, which are given as one character for each byte.
    String decode(String bytes) {
        byte[] array = bytes.getBytes(ISO_8859_1);
        if (name.equals("latin1")) {
            char[] decoded = new String(array, WINDOWS).toCharArray();
            for (int i = 0; i < decoded.length; i++) {
                decoded[i] = UNDEFINED_IN_WINDOWS.indexOf(bytes.charAt(i)) >= 0 ? bytes.charAt(i) : decoded[i];
            }
            return new String(decoded);
        }
        try {
            return require(charset().newDecoder().decode(ByteBuffer.wrap(array)).toString());
        } catch (CharacterCodingException _) {
            throw new Unsupported("a string is not valid in the character set " + name
                    + ": save the file as UTF-8, or name its character set with SET NAMES");
        }
    }

    /// Returns a text if this character set has all its characters. MySQL would reject any other
    /// text, or replace characters by question marks.
    String require(String text) {
        boolean fits = switch (name) {
            case "utf8mb4", "binary" -> true;
            case "utf8", "utf8mb3" -> text.codePointCount(0, text.length()) == text.length();
            case "latin1" -> WINDOWS.newEncoder().canEncode(text.replaceAll("[" + UNDEFINED_IN_WINDOWS + "]", ""));
            default -> charset().newEncoder().canEncode(text);
        };
        if (!fits) {
            throw new Unsupported("a text has characters that the character set " + name + " lacks: use utf8mb4");
        }
        return text;
    }
}
