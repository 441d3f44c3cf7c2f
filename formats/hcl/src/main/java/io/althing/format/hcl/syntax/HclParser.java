package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Parses HCL's native syntax. A text may have at most 8,388,608 characters and 200 levels of
/// nesting.
public final class HclParser {
    static final int MAX_CHARACTERS = 8 << 20;
    private static final int MAX_ERRORS = 50;

    private final SourceCursor in;
    private final ExprParser expressions;
    private final Diagnostics diagnostics;
    private int errors;

    private HclParser(String file, String text, Diagnostics diagnostics) {
        boolean tooLong = text.length() > MAX_CHARACTERS;
        if (tooLong) {
            diagnostics.error(new Location(file, 1, 1), "the text has more than " + MAX_CHARACTERS + " characters");
        }
        this.in = new SourceCursor(file, tooLong ? "" : text);
        this.expressions = new ExprParser(in);
        this.diagnostics = diagnostics;
    }

    /// Parses a file. Errors are added to `diagnostics`, and attributes or blocks that cannot be
    /// parsed are left out of the result.
    ///
    /// @param file the file's name, for error messages
    public static Body parse(String file, String text, Diagnostics diagnostics) {
        return new HclParser(file, text, diagnostics).body(false);
    }

    /// Parses one expression. After an error, the result is an unknown literal.
    public static Expr parseExpression(String file, String text, Diagnostics diagnostics) {
        var parser = new HclParser(file, text, diagnostics);
        parser.in.multiline = true;
        return parser.whole(parser.expressions::expression);
    }

    /// Parses the content of a template file. After an error, the result is an unknown literal.
    public static Expr parseTemplate(String file, String text, Diagnostics diagnostics) {
        var parser = new HclParser(file, text, diagnostics);
        return parser.whole(() -> new TemplateParser(parser.in, parser.expressions).file());
    }

    /// Parses a string of a JSON file as a template or as an expression. All parts of the result
    /// have the location of the string.
    static Expr parseEmbedded(String text, boolean isTemplate, Location at, Diagnostics diagnostics) {
        var parser = new HclParser(at.file(), text, diagnostics);
        parser.in.origin = at;
        parser.in.multiline = !isTemplate;
        return parser.whole(
                isTemplate
                        ? () -> new TemplateParser(parser.in, parser.expressions).file()
                        : parser.expressions::expression);
    }

    private Expr whole(Supplier<Expr> reader) {
        try {
            Expr expression = reader.get();
            in.peek();
            if (!in.atEnd()) {
                throw in.expected("the end of the expression");
            }
            return expression;
        } catch (HclException e) {
            report(e);
            return new Expr.Literal(Value.UNKNOWN, in.here());
        }
    }

    private Body body(boolean inBraces) {
        Location at = in.here();
        List<Attribute> attributes = new ArrayList<>();
        List<Block> blocks = new ArrayList<>();
        Set<String> names = new HashSet<>();
        while (errors < MAX_ERRORS) {
            int start = in.offset;
            try {
                in.skipLines();
                if (in.atEnd() && inBraces && errors == 0) {
                    diagnostics.error(at, "the block has no closing }");
                }
                if (in.atEnd() || (inBraces && in.take("}"))) {
                    break;
                }
                start = in.offset;
                item(attributes, blocks, names);
                endOfItem(inBraces);
            } catch (HclException e) {
                report(e);
                recover(start, inBraces);
            }
        }
        return new Body(List.copyOf(attributes), List.copyOf(blocks), at);
    }

    private void item(List<Attribute> attributes, List<Block> blocks, Set<String> names) {
        Location at = in.here();
        String name = in.name();
        if (in.take("=")) {
            attributes.add(new Attribute(name, expressions.expression(), at));
            if (!names.add(name)) {
                diagnostics.error(at, "the argument \"" + name + "\" is set twice");
            }
            return;
        }
        List<String> labels = new ArrayList<>();
        while (in.peek() == '"' || in.atName()) {
            labels.add(expressions.label());
        }
        if (!in.take("{")) {
            throw in.expected(labels.isEmpty() ? "'=' or '{'" : "'{'");
        }
        blocks.add(new Block(name, List.copyOf(labels), in.nested(false, () -> body(true)), at));
    }

    private void endOfItem(boolean inBraces) {
        if (in.peek() != '\n' && !in.atEnd() && !(inBraces && in.peek() == '}') && errors < MAX_ERRORS) {
            throw in.expected("the end of the line");
        }
    }

    private void report(HclException e) {
        errors++;
        e.diagnostics().forEach(error -> diagnostics.error(error.at(), error.message()));
    }

    /// Recovers from a syntax error by skipping the attribute or block that begins at `start`. It
    /// finds the end only by counting brackets and quotes.
    private void recover(int start, boolean inBraces) {
        int failedAt = in.offset;
        int open = 0;
        boolean quoted = false;
        for (in.offset = start; !in.atEnd(); in.offset++) {
            char c = in.charAt(0);
            boolean past = in.offset >= failedAt && open <= 0;
            if (past && (c == '\n' || (c == '}' && inBraces && !quoted))) {
                return;
            }
            quoted = c != '\n' && quoted != (c == '"');
            if (!quoted) {
                open += "([{".indexOf(c) >= 0 ? 1 : ")]}".indexOf(c) >= 0 ? -1 : 0;
            }
        }
    }
}
