package io.althing.cli.migrate.sql;

import com.alibaba.druid.sql.ast.SQLName;
import com.alibaba.druid.sql.ast.expr.SQLPropertyExpr;
import io.althing.cli.migrate.sql.SqlTable.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A model of a MySQL server that keeps only some tables. Not thread-safe.
///
/// A statement for another table is skipped without being parsed. A statement that may change a
/// wanted table, and that the model cannot run, spoils that table: reading its rows then fails with
/// the line of the statement.
public final class SqlServer {
    private static final String VERBS_WITHOUT_EFFECT = "select|call|do|execute|prepare|deallocate|grant|revoke|flush"
            + "|show|analyze|optimize|check|checksum|repair|savepoint|release|explain|describe|desc|change|reset|stop"
            + "|install|uninstall|purge|warnings|nowarning";

    /// The name under which prepared statements count as a routine.
    private static final String PREPARED = "execute";

    /// A table of a database.
    private record Name(String database, WantedTable table) {}

    private final Map<String, WantedTable> wanted = new HashMap<>();
    private final long bytesMax;
    private final Map<String, SqlDatabase> databases = new LinkedHashMap<>();

    /// The tables that triggers, procedures and views mention, by the name whose use runs them.
    private final Map<String, Set<Name>> routines = new HashMap<>();

    /// The tables that the open transaction has changed.
    private final Set<SqlTable> uncommitted = new LinkedHashSet<>();

    private Session session = new Session();
    private boolean isInTransaction;
    private String lastChange = "";

    /// Creates a server without databases.
    ///
    /// @param bytesMax the most memory for the rows of the wanted tables
    public SqlServer(List<WantedTable> tables, long bytesMax) {
        tables.forEach(table -> wanted.put(table.name(), table));
        this.bytesMax = bytesMax;
    }

    static IOException failure(SqlValue.Unknown failure) {
        return new IOException(failure.place() + ": " + failure.reason());
    }

    /// Returns the databases. Statements before the first `USE` of a script share one database.
    public List<SqlDatabase> databases() {
        return List.copyOf(databases.values());
    }

    /// Runs a script in a new session.
    ///
    /// @throws IOException if the file is no script; the message has the file and the line
    public void run(Path file) throws IOException {
        session = new Session();
        try (var script = SqlScript.open(file, session)) {
            while (script.next() instanceof Statement statement) {
                try {
                    run(statement);
                    requireSpace();
                } catch (Unsupported e) {
                    throw failure(e.at(statement.place()));
                }
            }
        }
        spoilUncommitted(new SqlValue.Unknown(lastChange, "MySQL would roll this change back: add a COMMIT after it"));
        isInTransaction = false;
    }

    private void requireSpace() {
        long sizeBytes = databases.values().stream()
                .flatMap(database -> database.tables.values().stream())
                .mapToLong(SqlTable::sizeBytes)
                .sum();
        if (sizeBytes > bytesMax) {
            throw new Unsupported("the rows take more than " + (bytesMax >> 20)
                    + " MiB: import the dump into MySQL, and use `ctl migrate follow`");
        }
    }

    private void run(Statement statement) {
        String verb = statement.at(0).folded();
        var assignments = new Assignments(session, this::evaluator);
        switch (statement.at(0).kind() == SqlToken.Kind.WORD ? verb : "") {
            case "insert", "replace", "update", "delete" -> change(statement);
            case "create", "alter", "drop", "truncate", "rename" -> define(statement);
            case "use" -> session.database = statement.at(1).folded();
            case "set" -> {
                boolean didCommit = session.commitsEachStatement();
                assignments.run(statement);
                if (!didCommit && session.commitsEachStatement()) {
                    commit();
                }
            }
            case "begin", "start", "commit", "lock" -> {
                commit();
                isInTransaction = statement.at(0).is("BEGIN") || statement.at(1).is("TRANSACTION");
            }
            case "unlock" -> uncommitted.clear();
            case "rollback" -> {
                spoilUncommitted(Unsupported.feature("ROLLBACK").at(statement.place()));
                isInTransaction &= statement.has("TO");
            }
            case "load", "with" -> spoil(mentioned(statement), statement, "this statement");
            case "source" -> throw new Unsupported("SOURCE is not supported: give each file by itself");
            case String other when other.matches(VERBS_WITHOUT_EFFECT) -> {}
            default ->
                throw new Unsupported("this is no statement of MySQL: correct it, or check the quotes before it");
        }
        if (!statement.at(0).is("CREATE", "ALTER", "DROP", "GRANT", "REVOKE")) {
            runRoutines(statement);
            requireOneStatement(statement);
        }
        if (!statement.at(0).is("SET")) {
            assignments.forgetChanged(statement);
        }
    }

    private void commit() {
        uncommitted.clear();
        isInTransaction = false;
    }

    private void spoilUncommitted(SqlValue.Unknown reason) {
        uncommitted.forEach(table -> table.fail(reason));
        uncommitted.clear();
    }

    /// Detects a change of a wanted table that a missing semicolon hides in a skipped statement.
    private void requireOneStatement(Statement statement) {
        for (int i = 2; i < statement.tokens().size(); i++) {
            SqlToken token = statement.at(i);
            boolean isVerb = token.is("INSERT", "REPLACE", "DELETE")
                    || token.is("UPDATE") && !statement.at(i - 1).is("KEY", "ON");
            if (isVerb && tableAt(statement, target(statement, i)) instanceof Name name) {
                table(name, statement)
                        .fail(new SqlValue.Unknown(
                                statement.place(token.line()), "the statement before this one lacks its semicolon"));
            }
        }
    }

    /// Returns the position of the table that follows the verb at a position.
    private static int target(Statement statement, int verb) {
        int position =
                statement.skip(verb + 1, "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK", "IGNORE", "INTO", "FROM");
        return statement.at(position + 1).is(".") ? position + 2 : position;
    }

    /// Returns the wanted table whose name is at a position, or null.
    private @Nullable Name tableAt(Statement statement, int position) {
        SqlToken token = statement.at(position);
        if (!token.isName() || !(wanted.get(token.folded()) instanceof WantedTable table)) {
            return null;
        }
        boolean isQualified = statement.at(position - 1).is(".");
        return new Name(isQualified ? statement.at(position - 2).folded() : session.database, table);
    }

    private List<Name> mentioned(Statement statement) {
        return mentioned(statement, statement.tokens().size());
    }

    /// Returns the wanted tables that the tokens before `end` may name.
    private List<Name> mentioned(Statement statement, int end) {
        List<Name> names = new ArrayList<>();
        for (int i = 0; i < end; i++) {
            if (tableAt(statement, i) instanceof Name name) {
                names.add(name);
            }
        }
        return names;
    }

    private SqlDatabase database(String name) {
        return databases.computeIfAbsent(name, _ -> new SqlDatabase());
    }

    /// Returns a table if it exists. The operator names a database when running a script without
    /// `USE`. So that database may be the one that has a name in another statement.
    private @Nullable SqlTable find(Name name) {
        String table = name.table().name();
        if (database(name.database()).tables.get(table) instanceof SqlTable found) {
            return found;
        }
        Collection<SqlDatabase> candidates = name.database().isEmpty() ? databases.values() : List.of(database(""));
        List<SqlDatabase> owners =
                candidates.stream().filter(each -> each.has(name.table())).toList();
        return owners.size() == 1 ? owners.getFirst().tables.get(table) : null;
    }

    /// Returns a table, and assumes its definition if no script has created it.
    private SqlTable table(Name name, Statement statement) {
        if (find(name) instanceof SqlTable found) {
            return found;
        }
        var table = new SqlTable(Origin.ASSUMED, Collation.DEFAULT);
        var own = new Session();
        var parsed = new ParsedStatement("", name.table().creation(statement.file()), own);
        new TableDefinitions(table, parsed, evaluator(parsed)).run();
        database(name.database()).tables.put(name.table().name(), table);
        return table;
    }

    private SqlEvaluator evaluator(ParsedStatement parsed) {
        return new SqlEvaluator(parsed, session, this::readable, null, 0);
    }

    private SqlTable readable(SQLName given) {
        String database = given instanceof SQLPropertyExpr qualified
                ? ParsedStatement.name(qualified.getOwner())
                : session.database;
        if (wanted.get(ParsedStatement.name(given)) instanceof WantedTable kind
                && find(new Name(database, kind)) instanceof SqlTable table
                && table.origin != Origin.FOREIGN
                && table.failure == null) {
            return table;
        }
        throw Unsupported.feature("a query of the table " + ParsedStatement.name(given));
    }

    private void spoil(Collection<Name> names, Statement statement, String what) {
        names.forEach(
                name -> table(name, statement).fail(Unsupported.feature(what).at(statement.place())));
    }

    /// Parses a statement and runs it. A failure spoils the table.
    private void runOn(SqlTable table, Statement statement, Consumer<SqlEvaluator> work) {
        try {
            if (table.origin != Origin.FOREIGN && table.failure == null) {
                work.accept(evaluator(new ParsedStatement("", statement, session)));
            }
        } catch (Unsupported e) {
            table.fail(e.at(statement.place()));
        }
    }

    private void change(Statement statement) {
        int target = target(statement, 0);
        boolean isInsert = statement.at(0).is("INSERT", "REPLACE");
        Name name = tableAt(statement, target);
        SqlTable table = name == null ? null : find(name);
        boolean hasColumns = statement.at(target + 1).is("(", "SET");
        if (table == null && name != null && isInsert && (name.table().isDescribedBy(statement) || !hasColumns)) {
            table = table(name, statement);
        }
        if (table != null && table.origin != Origin.FOREIGN) {
            SqlTable changed = table;
            runOn(changed, statement, evaluator -> new RowChanges(changed, evaluator).run());
            if (isInTransaction || !session.commitsEachStatement()) {
                uncommitted.add(changed);
                lastChange = statement.place();
            }
        } else if (isInsert) {
            session.lastInsertId =
                    Unsupported.feature("LAST_INSERT_ID of another table").at(statement.place());
        }
        if (!isInsert) {
            List<Name> joined = mentioned(statement, statement.indexOf("SET", "WHERE"));
            joined.removeIf(each -> each.equals(name) || find(each) == null);
            spoil(joined, statement, "a change of several tables in one statement");
        }
    }

    private void define(Statement statement) {
        commit();
        int kind = statement.indexOf(
                "TABLE", "TABLES", "DATABASE", "SCHEMA", "INDEX", "TRIGGER", "PROCEDURE", "FUNCTION", "VIEW", "EVENT");
        int subject = statement.skip(kind + 1, "IF", "NOT", "EXISTS");
        subject += statement.at(subject + 1).is(".") ? 2 : 0;
        String verb = statement.at(0).folded();
        switch (verb.equals("truncate") ? verb : verb + " " + statement.at(kind).folded()) {
            case "create database", "create schema", "alter database", "alter schema" -> {
                String name = statement.at(subject).folded();
                if (statement.has("REPLACE")) {
                    databases.remove(name);
                }
                SqlDatabase database = database(name);
                database.collation = database.collation.overriddenBy(statement.outerWords());
            }
            case "drop database", "drop schema" ->
                databases.remove(statement.at(subject).folded());
            case "create table" -> create(statement, subject);
            case "alter table" -> alter(statement, subject);
            case "create index", "drop index" -> alter(statement, target(statement, statement.indexOf("ON")));
            case "drop table", "drop tables" ->
                mentioned(statement)
                        .forEach(name -> database(name.database())
                                .tables
                                .remove(name.table().name()));
            case "truncate" ->
                mentioned(statement).stream()
                        .map(this::find)
                        .filter(Objects::nonNull)
                        .forEach(SqlTable::truncate);
            case "rename table", "rename tables" -> spoil(mentioned(statement), statement, "RENAME TABLE");
            case "create trigger" -> {
                int table = target(statement, statement.indexOf("ON"));
                remember(statement.at(table).folded(), mentioned(statement));
            }
            case "create procedure", "create function", "create view" ->
                remember(statement.at(subject).folded(), mentionedInStrings(statement));
            default -> {}
        }
    }

    private void create(Statement statement, int subject) {
        if (!(tableAt(statement, subject) instanceof Name name)) {
            requireOneStatement(statement);
            return;
        }
        SqlDatabase database = database(name.database());
        SqlTable existing = database.tables.get(name.table().name());
        if (existing != null
                && existing.origin != Origin.ASSUMED
                && !statement.at(2).is("REPLACE")) {
            if (!statement.has("EXISTS")) {
                existing.fail(new SqlValue.Unknown(statement.place(), "the table exists already: drop it first"));
            }
            return;
        }
        if (existing != null && !existing.rows().isEmpty() && existing.origin == Origin.ASSUMED) {
            existing.fail(
                    new SqlValue.Unknown(statement.place(), "the table is filled before this: reorder the scripts"));
            return;
        }
        boolean isOwn = name.table().isDescribedBy(statement) || statement.has("LIKE", "SELECT");
        var table = new SqlTable(
                isOwn ? Origin.CREATED : Origin.FOREIGN, database.collation.overriddenBy(statement.outerWords()));
        database.tables.put(name.table().name(), table);
        if (statement.at(1).is("TEMPORARY")) {
            spoil(List.of(name), statement, "a temporary table");
        }
        runOn(table, statement, evaluator -> new TableDefinitions(table, evaluator.parsed(), evaluator).run());
    }

    private void alter(Statement statement, int subject) {
        if (statement.has("RENAME") && !statement.has("COLUMN", "INDEX", "KEY")) {
            spoil(mentioned(statement), statement, "RENAME");
        } else if (tableAt(statement, subject) instanceof Name name && find(name) instanceof SqlTable table) {
            runOn(table, statement, evaluator -> new TableDefinitions(table, evaluator.parsed(), evaluator).run());
        }
    }

    /// Returns the wanted tables that a statement names, also in the text of a statement to prepare.
    private List<Name> mentionedInStrings(Statement statement) {
        List<Name> names = mentioned(statement);
        statement.tokens().stream()
                .filter(SqlToken::isLiteral)
                .flatMap(token -> Stream.of(token.folded().split("\\W+")))
                .filter(wanted::containsKey)
                .forEach(word -> names.add(new Name(session.database, Objects.requireNonNull(wanted.get(word)))));
        return names;
    }

    private void remember(String trigger, List<Name> names) {
        if (!names.isEmpty()) {
            routines.computeIfAbsent(trigger, _ -> new LinkedHashSet<>()).addAll(names);
        }
    }

    /// Spoils the tables that the triggers, procedures or prepared statements of a statement may
    /// change.
    private void runRoutines(Statement statement) {
        if (statement.at(0).is("SET", "PREPARE", "EXECUTE")) {
            remember(PREPARED, mentionedInStrings(statement));
        }
        if (routines.isEmpty() || statement.at(0).is("LOCK")) {
            return;
        }
        for (SqlToken token : statement.tokens()) {
            if (token.isName() && routines.get(token.folded()) instanceof Set<Name> names) {
                List<Name> existing =
                        names.stream().filter(name -> find(name) != null).toList();
                spoil(existing, statement, "a trigger, a routine, a view or a prepared statement for this table");
            }
        }
    }
}
