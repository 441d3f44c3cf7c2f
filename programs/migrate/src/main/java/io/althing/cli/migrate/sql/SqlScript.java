package io.althing.cli.migrate.sql;

import io.althing.cli.migrate.sql.SqlToken.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Splits a file into statements and tokens, as MySQL's client and the lexer of its server do. It
/// reads one line at a time, so a dump of other databases can be larger than the memory.
final class SqlScript implements AutoCloseable {
    private static final int STATEMENT_BYTES_MAX = 32 << 20;
    private static final int TOKENS_MAX = 2_000_000;

    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
    private static final Pattern DELIMITER = Pattern.compile("(?i)\\s*delimiter\\s+(\\S+)\\s*");
    private static final Pattern BARE_USE = Pattern.compile("(?i)\\s*use\\s+`?([\\w$-]+)`?\\s*");

    /// The start of a comment that a server with at least this version executes. No server has a
    /// version above these.
    private static final Pattern CONDITIONAL = Pattern.compile("/\\*(!(\\d{5})?|M!(1?\\d{5})?)(?!\\d)");

    private static final Pattern OPERATOR =
            Pattern.compile("<=>|<=|>=|<>|!=|:=|\\|\\||&&|<<|>>|->>?|.", Pattern.DOTALL);
    private static final Pattern FRACTION = Pattern.compile("\\.\\d+");

    private final Path file;
    private final InputStream in;
    private final Session session;
    private final byte[] buffer = new byte[1 << 16];
    private int buffered;
    private int consumed;

    /// The current line with its end, one character for each byte.
    private String line = "";

    private int number;
    private int at;
    private long statementBytes;
    private String delimiter = ";";
    private boolean isInConditional;
    private boolean hasEscapes;
    private boolean quotesNames;
    private boolean hasAsciiInCharacters;

    /// Reads a script from a stream.
    ///
    /// @param file the name for messages
    /// @param session has the variables that decide how the next statement is read
    SqlScript(Path file, InputStream in, Session session) {
        this.file = file;
        this.in = in;
        this.session = session;
    }

    /// Opens a script, which may be compressed with gzip.
    static SqlScript open(Path file, Session session) throws IOException {
        InputStream plain = Files.newInputStream(file);
        try {
            return new SqlScript(
                    file, file.toString().matches("(?is).*\\.gz") ? new GZIPInputStream(plain) : plain, session);
        } catch (IOException e) {
            plain.close();
            throw new IOException(file + " is no file of gzip: correct its name", e);
        }
    }

    private IOException error(int atLine, String reason) {
        return new IOException(file + ":" + atLine + ": " + reason);
    }

    private boolean fill() throws IOException {
        try {
            consumed = 0;
            buffered = Math.max(0, in.read(buffer));
            return buffered > 0;
        } catch (IOException e) {
            throw error(number + 1, "the file cannot be read (" + e.getMessage() + "): copy it again");
        }
    }

    private boolean nextLine() throws IOException {
        var next = new StringBuilder();
        boolean isComplete = false;
        while (!isComplete && (consumed < buffered || fill())) {
            int from = consumed;
            while (consumed < buffered && !isComplete) {
                isComplete = buffer[consumed++] == '\n';
            }
            next.append(new String(buffer, from, consumed - from, StandardCharsets.ISO_8859_1));
            statementBytes += consumed - from;
            if (statementBytes > STATEMENT_BYTES_MAX) {
                throw error(number + 1, "a statement has more than 32 MiB: divide it");
            }
        }
        if (next.isEmpty()) {
            return false;
        }
        // MySQL's client removes the carriage return of a line, even inside a string.
        if (isComplete && next.length() > 1 && next.charAt(next.length() - 2) == '\r') {
            next.deleteCharAt(next.length() - 2);
        }
        line = next.substring(++number == 1 && next.indexOf(UTF_8_MARK) == 0 ? UTF_8_MARK.length() : 0);
        at = 0;
        if (line.indexOf(0) >= 0) {
            throw error(number, "the line has a zero byte, so the file is binary or in UTF-16: save it as UTF-8");
        }
        return true;
    }

    /// Returns the next statement, or null at the end of the file.
    @Nullable
    Statement next() throws IOException {
        hasEscapes = !session.hasMode("NO_BACKSLASH_ESCAPES");
        quotesNames = session.hasMode("ANSI_QUOTES|ANSI");
        hasAsciiInCharacters = session.clientEncoding().hasAsciiInCharacters();
        List<SqlToken> tokens = new ArrayList<>();
        while (at < line.length() || nextLine()) {
            if (tokens.isEmpty() && at == 0) {
                statementBytes = line.length();
                if (readClientCommand(tokens)) {
                    break;
                }
            }
            if (line.startsWith(delimiter, at)) {
                at += delimiter.length();
                if (!tokens.isEmpty()) {
                    break;
                }
            } else if (at < line.length() && !skipSpaceOrComment()) {
                tokens.add(token());
            }
            if (tokens.size() > TOKENS_MAX) {
                throw error(number, "a statement has more than " + TOKENS_MAX + " parts: divide it");
            }
        }
        if (isInConditional && at >= line.length() && tokens.isEmpty()) {
            throw error(number, "the file ends inside a comment: it may be cut off");
        }
        return tokens.isEmpty() ? null : new Statement(file, tokens);
    }

    /// Reads the commands of the client that need no delimiter. Returns whether the line is a whole
    /// statement.
    private boolean readClientCommand(List<SqlToken> tokens) {
        Matcher newDelimiter = DELIMITER.matcher(line);
        Matcher use = BARE_USE.matcher(line);
        if (newDelimiter.matches()) {
            delimiter = newDelimiter.group(1);
            at = line.length();
        } else if (use.matches() && !line.contains(delimiter)) {
            tokens.add(new SqlToken(Kind.WORD, "USE", number));
            tokens.add(new SqlToken(Kind.QUOTED_NAME, use.group(1), number));
            at = line.length();
        }
        return !tokens.isEmpty();
    }

    private boolean skipSpaceOrComment() throws IOException {
        char first = line.charAt(at);
        if (first == ' ' || first >= '\t' && first <= '\r') {
            at++;
        } else if (first == '#'
                || line.startsWith("--", at) && (at + 2 == line.length() || line.charAt(at + 2) <= ' ')) {
            at = line.length();
        } else if (isInConditional && line.startsWith("*/", at)) {
            isInConditional = false;
            at += 2;
        } else if (line.startsWith("/*", at)) {
            skipComment();
        } else {
            return false;
        }
        return true;
    }

    private void skipComment() throws IOException {
        Matcher conditional = CONDITIONAL.matcher(line).region(at, line.length());
        if (conditional.lookingAt()) {
            isInConditional = true;
            at = conditional.end();
            return;
        }
        int start = number;
        at += 2;
        while (line.indexOf("*/", at) < 0) {
            if (!nextLine()) {
                throw error(start, "this comment has no end: the file may be cut off");
            }
        }
        at = line.indexOf("*/", at) + 2;
    }

    private SqlToken token() throws IOException {
        int start = number;
        char first = line.charAt(at);
        if (first == '`' || first == '"' && quotesNames) {
            return new SqlToken(Kind.QUOTED_NAME, quoted(false), start);
        }
        if (first == '\'' || first == '"') {
            return new SqlToken(Kind.STRING, quoted(hasEscapes), start);
        }
        if (first == '@') {
            String sign = line.startsWith("@@", at) ? "@@" : "@";
            at += sign.length();
            boolean isQuoted = at < line.length() && "`'\"".indexOf(line.charAt(at)) >= 0;
            return new SqlToken(Kind.VARIABLE, sign + (isQuoted ? quoted(false) : word(true)), start);
        }
        if (isWordPart(first)) {
            return wordOrBytes();
        }
        if (first == '\\' && !line.startsWith("\\N", at)) {
            throw error(start, "commands of MySQL's client, such as \\., are not supported: give each file by itself");
        }
        if (first == '\\') {
            at += 2;
            return new SqlToken(Kind.WORD, "NULL", start);
        }
        Matcher operator = OPERATOR.matcher(line).region(at, line.length());
        at = operator.lookingAt() ? operator.end() : at + 1;
        return new SqlToken(Kind.SYMBOL, operator.group(), start);
    }

    private static boolean isWordPart(char each) {
        return each >= 0x80 || each == '_' || each == '$' || Character.isLetterOrDigit(each);
    }

    private String word(boolean hasDots) {
        int from = at;
        while (at < line.length()
                && (isWordPart(line.charAt(at)) || hasDots && line.charAt(at) == '.')
                && (at == from || !line.startsWith(delimiter, at))) {
            at++;
        }
        return line.substring(from, at);
    }

    private SqlToken wordOrBytes() throws IOException {
        int start = number;
        String word = word(false);
        if (line.startsWith("'", at) && word.matches("[xXbB]")) {
            return bytes(word.equalsIgnoreCase("x"), quoted(false), start);
        }
        if (word.startsWith("0x") && word.chars().skip(2).allMatch(HexFormat::isHexDigit) && word.length() > 2) {
            return bytes(true, (word.length() % 2 == 0 ? "" : "0") + word.substring(2), start);
        }
        if (word.startsWith("0b") && word.matches("0b[01]+")) {
            return bytes(false, word.substring(2), start);
        }
        if (line.startsWith(".", at) && word.matches("\\d+")) {
            Matcher fraction = FRACTION.matcher(line).region(at, line.length());
            if (fraction.lookingAt()) {
                at = fraction.end();
                return new SqlToken(Kind.WORD, word + fraction.group(), start);
            }
        }
        return new SqlToken(Kind.WORD, word, start);
    }

    private SqlToken bytes(boolean isHexadecimal, String digits, int start) throws IOException {
        try {
            String hexadecimal = digits;
            if (!isHexadecimal) {
                // The leading 1 keeps the zeros in front.
                String padded = "1" + "0".repeat(Math.floorMod(-digits.length(), Byte.SIZE)) + digits;
                hexadecimal = new BigInteger(padded, 2).toString(16).substring(1);
            }
            return new SqlToken(
                    Kind.BYTES, new String(HexFormat.of().parseHex(hexadecimal), StandardCharsets.ISO_8859_1), start);
        } catch (IllegalArgumentException _) {
            throw error(start, "a literal has invalid digits: correct it");
        }
    }

    /// Reads a string or a name from its opening quote, and returns its bytes.
    private String quoted(boolean withEscapes) throws IOException {
        int start = number;
        char quote = line.charAt(at++);
        var text = new StringBuilder();
        while (at < line.length() || nextLine()) {
            char next = line.charAt(at++);
            boolean hasMore = at < line.length();
            if (next > 0x80 && hasAsciiInCharacters && hasMore) {
                text.append(next).append(line.charAt(at++));
            } else if (next == '\\' && withEscapes && hasMore) {
                text.append(unescaped(line.charAt(at++)));
            } else if (next != quote) {
                text.append(next);
            } else if (hasMore && line.charAt(at) == quote) {
                text.append(line.charAt(at++));
            } else {
                return text.toString();
            }
        }
        throw error(start, "this string or name has no closing quote: the file may be cut off");
    }

    private static String unescaped(char escaped) {
        return switch (escaped) {
            case '0' -> "\0";
            case 'b' -> "\b";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'Z' -> "\u001a";
            // These two keep their backslash, for the sake of LIKE.
            case '%', '_' -> "\\" + escaped;
            default -> String.valueOf(escaped);
        };
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
