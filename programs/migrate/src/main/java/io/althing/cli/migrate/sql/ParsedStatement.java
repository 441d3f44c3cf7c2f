package io.althing.cli.migrate.sql;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLName;
import com.alibaba.druid.sql.ast.SQLStatement;
import com.alibaba.druid.sql.ast.expr.SQLCharExpr;
import com.alibaba.druid.sql.dialect.mysql.parser.MySqlStatementParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An SQL statement with its syntax tree from the parser of the library Druid.
///
/// Before parsing, each literal and variable is replaced by a numbered placeholder, which
/// [#literal] resolves. So the result does not depend on how Druid treats escapes, and Druid's
/// errors cannot quote a password.
final class ParsedStatement {
    private static final int DEPTH_MAX = 50;
    private static final Pattern LINE = Pattern.compile("line (\\d{1,9})");

    private final Statement statement;
    private final List<SqlValue> literals = new ArrayList<>();
    private final List<Integer> lines = new ArrayList<>();
    private final SQLStatement tree;

    /// Parses a statement.
    ///
    /// @param prefix is put in front of the statement, such as `SELECT` for an expression
    ParsedStatement(String prefix, Statement statement, Session session) {
        this.statement = statement;
        this.tree = parse(prefix + " " + render(session));
    }

    private SQLStatement parse(String text) {
        int line = statement.at(0).line();
        try {
            List<SQLStatement> trees = new MySqlStatementParser(text).parseStatementList();
            if (trees.size() == 1) {
                return trees.getFirst();
            }
        } catch (RuntimeException e) {
            // Druid reports some errors of syntax with exceptions of the JDK.
            Matcher offset = LINE.matcher(Objects.toString(e.getMessage(), ""));
            line += offset.find() ? Math.max(0, Integer.parseInt(offset.group(1)) - 1) : 0;
        }
        throw new Unsupported(
                statement.place(Math.min(line, statement.tokens().getLast().line())),
                "the statement has an error of syntax, or lacks its semicolon: correct it");
    }

    private String render(Session session) {
        var text = new StringBuilder();
        int line = statement.at(0).line();
        int depth = 0;
        int position = 0;
        while (position < statement.tokens().size()) {
            SqlToken token = statement.at(position);
            text.append(' ').repeat('\n', token.line() - line);
            line = token.line();
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            if (depth > DEPTH_MAX) {
                throw Unsupported.feature("an expression in more than " + DEPTH_MAX + " parentheses");
            }
            if (statement.namesCharset(position) && token.text().matches("\\w+")) {
                text.append(token.text());
                position++;
            } else if (token.isLiteral() || isIntroducer(position) || token.kind() == SqlToken.Kind.VARIABLE) {
                text.append('\'').append(literals.size()).append('\'');
                lines.add(line);
                position = addLiteral(position, session);
            } else {
                boolean isQuoted = token.kind() == SqlToken.Kind.QUOTED_NAME;
                text.append(isQuoted ? "`" + token.text().replaceAll("[^\\w$-]", "_") + "`" : token.text());
                position++;
            }
        }
        return text.toString();
    }

    /// Returns whether a token names the character set of the next one, as in `_utf8'text'`.
    private boolean isIntroducer(int position) {
        SqlToken token = statement.at(position);
        return statement.at(position + 1).isLiteral()
                && token.kind() == SqlToken.Kind.WORD
                && (token.is("N") || token.text().startsWith("_"));
    }

    /// Adds the literal that begins at a position, and returns the position after it.
    private int addLiteral(int position, Session session) {
        SqlToken first = statement.at(position);
        String place = statement.place(first.line());
        if (first.kind() == SqlToken.Kind.VARIABLE) {
            literals.add(session.get(first.text(), place));
            return position + 1;
        }
        int end = first.isLiteral() ? position : position + 1;
        boolean isString = statement.at(end).kind() == SqlToken.Kind.STRING;
        var bytes = new StringBuilder(statement.at(end++).text());
        while (isString && statement.at(end).kind() == SqlToken.Kind.STRING) {
            bytes.append(statement.at(end++).text());
        }
        Encoding encoding = first.isLiteral()
                ? session.clientEncoding()
                : Encoding.of(first.is("N") ? "utf8mb3" : first.text().substring(1));
        try {
            if (encoding.isBinary() || first.kind() == SqlToken.Kind.BYTES) {
                literals.add(new SqlValue.Binary(bytes.toString(), first.kind() == SqlToken.Kind.BYTES));
            } else {
                Encoding target = first.isLiteral() ? session.connectionEncoding() : encoding;
                literals.add(new SqlValue.Text(target.require(encoding.decode(bytes.toString()))));
            }
        } catch (Unsupported e) {
            literals.add(e.at(place));
        }
        return end;
    }

    SQLStatement tree() {
        return tree;
    }

    Statement statement() {
        return statement;
    }

    SqlValue literal(SQLCharExpr placeholder) {
        return literals.get(Integer.parseInt(placeholder.getText()));
    }

    /// Returns the place of the first literal among some expressions, or else that of the
    /// statement.
    String place(List<SQLExpr> expressions) {
        return expressions.stream()
                .filter(SQLCharExpr.class::isInstance)
                .findFirst()
                .map(each -> statement.place(lines.get(Integer.parseInt(((SQLCharExpr) each).getText()))))
                .orElseGet(statement::place);
    }

    /// Returns the last part of a name, without quotes and in lower case.
    static String name(Object name) {
        if (name instanceof SQLName known) {
            return known.getSimpleName().replace("`", "").toLowerCase(Locale.ROOT);
        }
        throw Unsupported.feature("an expression in place of a name");
    }
}
