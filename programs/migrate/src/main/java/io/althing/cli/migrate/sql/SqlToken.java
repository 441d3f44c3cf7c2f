package io.althing.cli.migrate.sql;

import java.util.Locale;

/// One token of a statement.
///
/// @param text a word or a symbol; a name without its quotes; a variable with its `@`; or the bytes
///     of a literal without quotes and escapes, one character for each byte
record SqlToken(Kind kind, String text, int line) {
    enum Kind {
        /// A keyword, a name without quotes, or a number.
        WORD,
        QUOTED_NAME,
        STRING,
        /// A literal in hexadecimal digits or in bits.
        BYTES,
        VARIABLE,
        SYMBOL
    }

    /// Returns whether this is one of the given keywords or symbols.
    boolean is(String... words) {
        for (String word : words) {
            if ((kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(word)) {
                return true;
            }
        }
        return false;
    }

    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    boolean isLiteral() {
        return kind == Kind.STRING || kind == Kind.BYTES;
    }

    String folded() {
        return text.toLowerCase(Locale.ROOT);
    }
}
