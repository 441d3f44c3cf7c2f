package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.database.SourceDatabase.quoted;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.apollo.ApolloTables.Found;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.ConfigPrefix.Name;
import io.althing.cli.migrate.database.DatabaseSource;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.cli.migrate.database.SqlException;
import io.althing.cli.migrate.database.WriteGate;
import io.althing.cli.migrate.database.WriteGate.Trigger;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.live.SourceSystem.Location;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// One environment of Apollo as the source of a live migration. It is read and written in its
/// database, `ApolloConfigDB`.
final class ApolloSource extends DatabaseSource {
    private static final int PAGE_NAMESPACES = 100;
    private static final int COMMAND_LENGTH_MAX = 256 << 10;

    private final ApolloTables tables;
    private final NotificationIds ids;

    ApolloSource(SourceDatabase database, Location location, ConfigPrefix prefix, Consumer<String> warnings) {
        super(database, location, prefix, warnings);
        this.tables = new ApolloTables(database);
        this.ids = new NotificationIds(database);
    }

    /// Returns the condition that a column has the migration's application.
    private String ofPrefix(String column) {
        return prefix.application().isEmpty() ? "TRUE" : column + " = " + quoted(prefix.application());
    }

    private void requireSchema() throws IOException {
        if (!database.has("Release", "DeletedAt") || !database.has("ReleaseMessage", "Message")) {
            throw new IOException("the database is not the ApolloConfigDB of Apollo 2.0 or later: `ctl migrate from"
                    + " apollo` copies an older Apollo");
        }
    }

    @Override
    public void check(Findings findings) throws IOException {
        requireSchema();
        checkDatabase(findings, "ReleaseMessage");
        String live = " WHERE IsDeleted = 0 AND " + ofPrefix("AppId");
        count(
                findings,
                Level.WARNING,
                "AccessKey" + live + " AND IsEnabled = 1",
                "access keys are not followed: copy them with `ctl migrate from apollo --only-access-keys`");
        count(findings, Level.WARNING, "ReleaseHistory" + live, "the history is not copied");
        count(
                findings,
                Level.WARNING,
                "Item i JOIN Namespace n ON n.Id = i.NamespaceId WHERE i.IsDeleted = 0 AND i.Comment <> '' AND "
                        + ofPrefix("n.AppId"),
                "comments of items are not copied");
        for (Row row : database.run("SELECT n.AppId, n.ClusterName, n.NamespaceName FROM Namespace n" + live + " AND "
                + ApolloTables.IS_MAIN
                + " AND NOT EXISTS (SELECT 1 FROM Item i WHERE i.NamespaceId = n.Id AND i.IsDeleted = 0)"
                + " AND NOT EXISTS (SELECT 1 FROM `Release` r WHERE r.AppId = n.AppId AND r.ClusterName = n.ClusterName"
                + " AND r.NamespaceName = n.NamespaceName AND r.IsDeleted = 0) LIMIT 100000")) {
            findings.add(
                    Level.NOTE,
                    "namespaces without items and releases are not created here",
                    String.join("/", row.values()));
        }
        if (!prefix.application().isEmpty()) {
            findings.add(Level.WARNING, "public namespaces of other applications are not copied with this prefix");
        }
        findings.add(Level.WARNING, "the portal's users and permissions are not copied: create them with `ctl user`");
        count(
                findings,
                Level.NOTE,
                "Instance WHERE " + ofPrefix("AppId"),
                "Apollo does not show the versions of the clients that it has seen");
    }

    @Override
    public String difference(MigrationItem active, MigrationItem passive) {
        return active.getConfig().equals(passive.getConfig())
                        && active.getConfig().getObstacle().isEmpty()
                ? ""
                : ApolloNamespace.of(active.getConfig()).difference(ApolloNamespace.of(passive.getConfig()));
    }

    @Override
    public Scan scan() throws IOException {
        requireSchema();
        return new Scan() {
            private long after = -1;

            @Override
            public List<MigrationItem> next() throws IOException {
                // A name can be public although its namespace in the default cluster was deleted.
                List<MigrationItem> items = after >= 0
                        ? List.of()
                        : present(database.run("SELECT 0, d.AppId, 'default', d.Name FROM AppNamespace d"
                                + " WHERE d.IsDeleted = 0 AND d.IsPublic = 1 AND NOT EXISTS (SELECT 1 FROM Namespace n"
                                + " WHERE n.AppId = d.AppId AND n.ClusterName = 'default' AND n.NamespaceName = d.Name"
                                + " AND n.IsDeleted = 0)"));
                after = Math.max(0, after);
                while (items.isEmpty()) {
                    List<Row> rows =
                            database.run("SELECT n.Id, n.AppId, n.ClusterName, n.NamespaceName FROM Namespace n"
                                    + " WHERE n.Id > " + after + " AND n.IsDeleted = 0 AND " + ofPrefix("n.AppId")
                                    + " AND "
                                    + ApolloTables.IS_MAIN + " ORDER BY n.Id LIMIT " + PAGE_NAMESPACES);
                    if (rows.isEmpty()) {
                        break;
                    }
                    items = present(rows);
                    after = rows.getLast().number(0);
                }
                return items;
            }
        };
    }

    private List<MigrationItem> present(List<Row> rows) throws IOException {
        List<ByteString> names = rows.stream()
                .map(row -> new Name(row.text(1), prefix.environment(), row.text(2), row.text(3)))
                .filter(prefix::includes)
                .map(prefix::item)
                .toList();
        return read(names).stream().filter(item -> !item.getAbsent()).toList();
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        List<MigrationItem> items = new ArrayList<>();
        for (List<ByteString> some : Items.split(names, PAGE_NAMESPACES)) {
            List<Found> found = tables.read(some.stream().map(Name::of).toList());
            for (int i = 0; i < some.size(); i++) {
                ApolloNamespace namespace = found.get(i).namespace();
                items.add(
                        namespace.equals(ApolloNamespace.NONE)
                                ? Items.absent(some.get(i))
                                : item(
                                        some.get(i),
                                        namespace.config(Name.of(some.get(i)).namespace())));
            }
            ids.note(database.number("SELECT MAX(Id) FROM ReleaseMessage"));
        }
        return items;
    }

    @Override
    protected Map<ByteString, String> store(List<MigrationItem> items) throws IOException {
        // No older follower may write between the reads below and the statements that are built from them.
        gate.transaction(_ -> true);
        Map<ByteString, String> obstacles = new HashMap<>();
        List<MigrationItem> batch = new ArrayList<>();
        Set<String> folded = new HashSet<>();
        for (MigrationItem item : items) {
            // Whether a name is public changes what the others need, and so does a name in another case.
            boolean isAlone = item.getConfig().getPublic();
            boolean isNew = folded.add(item.getName().toStringUtf8().toLowerCase(Locale.ROOT));
            if (isAlone || !isNew || batch.size() == PAGE_NAMESPACES) {
                store(batch, obstacles);
                batch.clear();
            }
            if (isAlone) {
                store(List.of(item), obstacles);
            } else {
                batch.add(item);
            }
        }
        store(batch, obstacles);
        return obstacles;
    }

    private void store(List<MigrationItem> items, Map<ByteString, String> obstacles) throws IOException {
        List<Name> names = Items.names(items).stream().map(Name::of).toList();
        List<Found> found = tables.read(names);
        Map<ByteString, List<String>> changes = new LinkedHashMap<>();
        for (int i = 0; i < items.size(); i++) {
            var change = new ApolloChange(
                    names.get(i), ApolloNamespace.of(items.get(i).getConfig()), found.get(i));
            if (!change.obstacle().isEmpty()) {
                obstacles.put(items.get(i).getName(), change.obstacle());
            } else if (change.statements() instanceof List<String> statements && !statements.isEmpty()) {
                changes.put(items.get(i).getName(), statements);
            }
        }
        if (!changes.isEmpty() && !run(changes.values()).isEmpty()) {
            // Find out which of the namespaces the database rejects.
            for (var change : changes.entrySet()) {
                if (run(List.of(change.getValue())) instanceof String error && !error.isEmpty()) {
                    obstacles.put(change.getKey(), "is rejected (" + error + ")");
                }
            }
        }
    }

    /// Runs statements in one transaction.
    ///
    /// @return the error if a value does not fit its column; otherwise an empty string
    private String run(Collection<List<String>> changes) throws IOException {
        try {
            ids.note(gate.transaction(connection -> {
                var command = new StringBuilder();
                for (List<String> statements : changes) {
                    for (String statement : statements) {
                        if (command.length() > COMMAND_LENGTH_MAX) {
                            connection.run(command + "DO 0");
                            command.setLength(0);
                        }
                        command.append(statement).append(';');
                    }
                }
                return connection
                        .run(command + "SELECT MAX(Id) FROM ReleaseMessage")
                        .getFirst()
                        .number(0);
            }));
            return "";
        } catch (SqlException e) {
            if (!e.isAboutData()) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }

    /// Each change that Apollo makes adds a row to one of these tables, in the same transaction.
    /// Only a changed item does not, because its row in `Audit` does not name the application.
    @Override
    protected List<Trigger> triggers() {
        String ofItem = prefix.application().isEmpty()
                ? "TRUE"
                : ofPrefix("(SELECT AppId FROM Namespace WHERE Id = NEW.NamespaceId)");
        return List.of(
                new Trigger(
                        "ReleaseMessage",
                        "INSERT",
                        "NEW.Message <> '' AND " + ofPrefix("SUBSTRING_INDEX(NEW.Message, '+', 1)"),
                        WriteGate.OWN_FENCE),
                new Trigger("Namespace", "INSERT", ofPrefix("NEW.AppId"), WriteGate.OWN_FENCE),
                new Trigger("AppNamespace", "INSERT", ofPrefix("NEW.AppId"), WriteGate.OWN_FENCE),
                new Trigger("Item", "INSERT", ofItem, WriteGate.OWN_FENCE),
                new Trigger("Item", "UPDATE", ofItem, WriteGate.OWN_FENCE));
    }

    @Override
    public boolean staysAhead() {
        return true;
    }

    @Override
    public long number() {
        return ids.newest();
    }

    @Override
    public long advancePast(long number) throws IOException {
        return ids.advancePast(number);
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        return new MessageFeed(database, prefix, ids::note);
    }

    @Override
    public void leave() throws IOException {
        ids.deleteAll();
        super.leave();
    }
}
