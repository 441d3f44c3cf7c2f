package io.althing.cli.migrate.sql;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The tokens of one statement, or of a part of it. There is at least one token.
record Statement(Path file, List<SqlToken> tokens) {
    private static final SqlToken END = new SqlToken(SqlToken.Kind.SYMBOL, "", 0);

    /// Returns a token, or an empty symbol for a position outside the statement.
    SqlToken at(int position) {
        return position >= 0 && position < tokens.size() ? tokens.get(position) : END;
    }

    String place() {
        return place(tokens.getFirst().line());
    }

    String place(int line) {
        return file + ":" + line;
    }

    /// Returns the position of the first of these keywords, or the number of tokens.
    int indexOf(String... words) {
        int position = 0;
        while (position < tokens.size() && !at(position).is(words)) {
            position++;
        }
        return position;
    }

    boolean has(String... words) {
        return indexOf(words) < tokens.size();
    }

    /// Returns the first position from `from` on that has none of these keywords.
    int skip(int from, String... words) {
        int position = from;
        while (at(position).is(words)) {
            position++;
        }
        return position;
    }

    Statement from(int position) {
        if (position >= tokens.size()) {
            throw new Unsupported("the statement ends too early: the file may be cut off");
        }
        return new Statement(file, tokens.subList(position, tokens.size()));
    }

    /// Splits the tokens at the commas that are not inside parentheses.
    List<Statement> split() {
        List<Statement> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        for (int i = 0; i <= tokens.size(); i++) {
            depth += at(i).is("(") ? 1 : at(i).is(")") ? -1 : 0;
            if (i == tokens.size() || depth == 0 && at(i).is(",")) {
                parts.add(new Statement(file, tokens.subList(0, i)).from(start));
                start = i + 1;
            }
        }
        return parts;
    }

    /// Returns the words outside all parentheses, such as the options of a table, without quotes.
    String outerWords() {
        var words = new StringBuilder();
        int depth = 0;
        for (int i = 0; i < tokens.size(); i++) {
            depth += at(i).is("(") ? 1 : at(i).is(")") ? -1 : 0;
            if (depth == 0 && (!at(i).isLiteral() || namesCharset(i))) {
                words.append(' ').append(at(i).text());
            }
        }
        return words.toString();
    }

    /// Returns whether the token at a position is the name of a character set or a collation.
    boolean namesCharset(int position) {
        int before = at(position - 1).is("=") ? position - 2 : position - 1;
        return at(before).is("CHARSET", "COLLATE")
                || at(before).is("SET") && at(before - 1).is("CHARACTER", "CHAR");
    }
}
