package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Diagnostic;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Parses one quoted string, heredoc or template file. It first splits the text into a flat list of
/// pieces, and then builds the syntax tree from them.
final class TemplateParser {
    private enum Kind {
        TEXT,
        VALUE,
        IF,
        ELSE,
        ENDIF,
        FOR,
        ENDFOR
    }

    /// One piece of a template: literal text of at most one line, an interpolation `${...}`, or a
    /// directive `%{...}`.
    private record Piece(Kind kind, StringBuilder text, Expr expression) {}

    private final SourceCursor in;
    private final ExprParser expressions;
    private final Location at;
    private final List<Piece> pieces = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private boolean stripNext;
    private int next;

    TemplateParser(SourceCursor in, ExprParser expressions) {
        this.in = in;
        this.expressions = expressions;
        this.at = in.here();
    }

    Expr quoted() {
        in.offset++;
        while (in.charAt(0) != '"') {
            if (in.atEnd() || in.charAt(0) == '\n') {
                throw in.error("the string has no closing quote; for several lines use <<EOT");
            } else if (in.charAt(0) == '\\') {
                escape();
            } else {
                advance();
            }
        }
        in.offset++;
        endText();
        return tree();
    }

    Expr heredoc() {
        in.offset += 2;
        boolean flush = in.take("-");
        String marker = in.name();
        if (!in.startsWith("\n") && !in.startsWith("\r\n")) {
            throw in.expected("the end of the line after <<" + marker);
        }
        in.offset = in.lineEnd() + 1;
        while (in.atEnd() || !in.text.substring(in.offset, in.lineEnd()).strip().equals(marker)) {
            if (in.atEnd()) {
                throw new HclException(List.of(new Diagnostic(at, "the heredoc has no closing " + marker)));
            }
            line();
        }
        in.offset = in.lineEnd();
        if (flush) {
            unindent();
        }
        return tree();
    }

    Expr file() {
        while (!in.atEnd()) {
            line();
        }
        return tree();
    }

    private void line() {
        boolean last = false;
        while (!last && !in.atEnd()) {
            last = in.charAt(0) == '\n';
            advance();
        }
        endText();
    }

    private void advance() {
        if (in.startsWith("$${") || in.startsWith("%%{")) {
            text.append(in.charAt(0)).append('{');
            in.offset += 3;
        } else if (in.startsWith("${") || in.startsWith("%{")) {
            endText();
            pieces.add(in.nested(true, this::sequence));
        } else {
            text.append(in.charAt(0));
            in.offset++;
        }
    }

    private void escape() {
        char c = in.charAt(1);
        int simple = "nrt\"\\".indexOf(c);
        if (simple >= 0) {
            text.append("\n\r\t\"\\".charAt(simple));
            in.offset += 2;
            return;
        }
        int end = in.offset + (c == 'u' ? 6 : 10);
        String digits = (c == 'u' || c == 'U') && end <= in.text.length() ? in.text.substring(in.offset + 2, end) : "x";
        int point = digits.chars().allMatch(HexFormat::isHexDigit) ? HexFormat.fromHexDigits(digits) : -1;
        if (!Character.isValidCodePoint(point) || Character.getType(point) == Character.SURROGATE) {
            throw in.error("this escape is not valid; write \\\\ for a backslash");
        }
        text.appendCodePoint(point);
        in.offset = end;
    }

    private void endText() {
        if (!text.isEmpty()) {
            String content = stripNext ? text.toString().stripLeading() : text.toString();
            pieces.add(new Piece(Kind.TEXT, new StringBuilder(content), literal("")));
            text.setLength(0);
        }
        stripNext = false;
    }

    private Piece sequence() {
        boolean directive = in.charAt(0) == '%';
        in.offset += 2;
        if (in.charAt(0) == '~') {
            in.offset++;
            if (!pieces.isEmpty()) {
                StringBuilder before = pieces.getLast().text();
                before.setLength(before.toString().stripTrailing().length());
            }
        }
        Kind kind = !directive
                ? Kind.VALUE
                : switch (in.name()) {
                    case "if" -> Kind.IF;
                    case "else" -> Kind.ELSE;
                    case "endif" -> Kind.ENDIF;
                    case "for" -> Kind.FOR;
                    case "endfor" -> Kind.ENDFOR;
                    default -> throw in.error("expected if, else, endif, for or endfor after %{");
                };
        Expr expression = switch (kind) {
            case VALUE, IF -> expressions.expression();
            case FOR -> expressions.loopHead(in.here());
            case TEXT, ELSE, ENDIF, ENDFOR -> literal("");
        };
        stripNext = in.take("~");
        in.expect("}");
        return new Piece(kind, new StringBuilder(), expression);
    }

    /// Removes the indentation that all lines share. Blank lines are ignored and left unchanged.
    private void unindent() {
        List<StringBuilder> starts = new ArrayList<>();
        int indent = Integer.MAX_VALUE;
        boolean lineStart = true;
        for (Piece piece : pieces) {
            String content = piece.text().toString();
            if (lineStart && !(content.isBlank() && content.endsWith("\n"))) {
                indent = Math.min(
                        indent, content.length() - content.stripLeading().length());
                starts.add(piece.text());
            }
            lineStart = content.endsWith("\n");
        }
        for (StringBuilder start : starts) {
            start.delete(0, indent);
        }
    }

    private Expr tree() {
        if (pieces.size() == 1 && pieces.getFirst().kind() == Kind.VALUE) {
            return new Expr.Group(pieces.getFirst().expression(), at);
        }
        Expr tree = parts();
        if (next < pieces.size()) {
            throw mismatch("an else, endif or endfor in this template has no beginning");
        }
        return tree;
    }

    private Expr parts() {
        List<Expr> parts = new ArrayList<>();
        var run = new StringBuilder();
        while (next < pieces.size()
                && !List.of(Kind.ELSE, Kind.ENDIF, Kind.ENDFOR)
                        .contains(pieces.get(next).kind())) {
            Piece piece = pieces.get(next++);
            run.append(piece.text());
            if (piece.kind() != Kind.TEXT) {
                parts.add(literal(run.toString()));
                run.setLength(0);
                parts.add(piece.kind() == Kind.VALUE ? piece.expression() : in.nested(true, () -> directive(piece)));
            }
        }
        parts.add(literal(run.toString()));
        return parts.size() == 1 ? parts.getFirst() : new Expr.Template(List.copyOf(parts), at);
    }

    private Expr directive(Piece piece) {
        Expr body = parts();
        if (piece.kind() == Kind.FOR && piece.expression() instanceof Expr.For head) {
            if (!take(Kind.ENDFOR)) {
                throw mismatch("a for in this template has no endfor");
            }
            return new Expr.Join(
                    new Expr.For(head.keyName(), head.valueName(), head.source(), null, body, null, false, head.at()),
                    at);
        }
        Expr otherwise = take(Kind.ELSE) ? parts() : literal("");
        if (!take(Kind.ENDIF)) {
            throw mismatch("an if in this template has no endif");
        }
        return new Expr.Conditional(
                piece.expression(), body, otherwise, piece.expression().at());
    }

    private boolean take(Kind kind) {
        boolean found = next < pieces.size() && pieces.get(next).kind() == kind;
        next += found ? 1 : 0;
        return found;
    }

    private HclException mismatch(String message) {
        return new HclException(List.of(new Diagnostic(at, message)));
    }

    private Expr literal(String content) {
        return new Expr.Literal(Value.of(content), at);
    }
}
