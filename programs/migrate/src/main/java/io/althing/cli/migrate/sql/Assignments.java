package io.althing.cli.migrate.sql;

import com.alibaba.druid.sql.ast.statement.SQLSelectStatement;
import java.util.List;
import java.util.function.Function;

/// Runs the statements that set variables.
///
/// @param evaluators returns the evaluator for a statement
record Assignments(Session session, Function<ParsedStatement, SqlEvaluator> evaluators) {
    /// Runs a `SET`.
    ///
    /// @throws Unsupported if the rest of the script cannot be understood after it
    void run(Statement statement) {
        if (statement.at(1).is("STATEMENT")) {
            throw Unsupported.feature("SET STATEMENT");
        }
        // All values are computed before the first variable changes.
        statement.from(1).split().stream().map(this::prepare).toList().forEach(Runnable::run);
    }

    private Runnable prepare(Statement part) {
        if (part.at(0).is("NAMES", "CHARSET", "CHARACTER")) {
            var name = new SqlValue.Text(part.at(part.skip(1, "SET")).text());
            return () -> {
                session.set(Session.CLIENT_CHARSET, name);
                session.set(Session.CONNECTION_CHARSET, part.at(0).is("NAMES") ? name : new SqlValue.Text("DEFAULT"));
            };
        }
        int equals = part.indexOf("=", ":=");
        SqlToken target = part.at(equals - 1);
        if (equals > 2 || equals == part.tokens().size() || part.at(0).is("PASSWORD")) {
            return () -> {};
        }
        boolean isGlobal = part.at(0).is("GLOBAL", "PERSIST", "PERSIST_ONLY");
        String variable = target.kind() == SqlToken.Kind.VARIABLE
                ? target.text()
                : (isGlobal ? "@@global." : "@@") + target.text();
        Statement expression = part.from(equals + 1);
        boolean isBareWord = variable.startsWith("@@")
                && expression.tokens().size() == 1
                && expression.at(0).isName();
        SqlValue value = isBareWord ? new SqlValue.Text(expression.at(0).text()) : value(expression);
        return () -> session.set(variable, value);
    }

    private SqlValue value(Statement expression) {
        try {
            var parsed = new ParsedStatement("SELECT", expression, session);
            List<List<SqlValue>> rows =
                    evaluators.apply(parsed).select(((SQLSelectStatement) parsed.tree()).getSelect());
            if (rows.size() != 1) {
                throw Unsupported.feature("this value of a variable");
            }
            return rows.getFirst().getFirst();
        } catch (Unsupported e) {
            return e.at(expression.place());
        }
    }

    /// Makes the variables unknown that a statement other than `SET` may change.
    void forgetChanged(Statement statement) {
        boolean setsAll = statement.at(0).is("CALL") || statement.at(0).is("SELECT") && statement.has("INTO");
        for (int i = 0; i < statement.tokens().size(); i++) {
            SqlToken token = statement.at(i);
            if (token.kind() == SqlToken.Kind.VARIABLE
                    && !token.text().startsWith("@@")
                    && (setsAll || statement.at(i + 1).is(":="))) {
                session.set(
                        token.text(),
                        Unsupported.feature("a variable that is not set by SET").at(statement.place()));
            }
        }
    }
}
