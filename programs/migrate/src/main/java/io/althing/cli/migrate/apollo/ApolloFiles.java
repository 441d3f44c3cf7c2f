package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.database.ConfigPrefix.Name;
import io.althing.cli.migrate.database.DatabaseSource;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.initial.DumpTables;
import io.althing.cli.migrate.initial.InitialItem;
import io.althing.cli.migrate.sql.SqlDatabase;
import io.althing.cli.migrate.sql.TableRow;
import io.althing.cli.migrate.sql.WantedTable;
import io.althing.client.config.ConfigName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Collects Apollo's namespaces and access keys from dumps and exports. An export replaces the
/// namespaces that were added before it.
public final class ApolloFiles {
    /// A namespace with the file and the line that have it.
    record Placed(String place, ApolloNamespace namespace) {}

    final Map<ConfigName, Placed> namespaces = new LinkedHashMap<>();

    /// The access keys, as the keys in which the cluster stores them.
    final List<InitialItem> accessKeys = new ArrayList<>();

    private final String organisation;
    private final Inventory inventory;

    /// Creates an empty collection.
    ///
    /// @param inventory receives notes about the data that is not read
    public ApolloFiles(String organisation, Inventory inventory) {
        this.organisation = organisation;
        this.inventory = inventory;
    }

    /// Adds the namespaces of a ZIP file that Apollo's portal has exported.
    public void addExport(Path export) throws IOException {
        var data = new ApolloData(organisation);
        PortalExport.read(export, data);
        data.namespaces().forEach((name, namespace) -> namespaces.put(name, new Placed(export.toString(), namespace)));
        inventory.mention("Apollo's access keys and gray releases", "an export has none");
        inventory.mention(PortalExport.EMPTY_NAMESPACES, PortalExport.EMPTY_ADVICE);
    }

    /// Adds the tables of `ApolloConfigDB`, which has one environment.
    public void addDump(SqlDatabase database, String environment) throws IOException {
        Map<Name, String> places = new LinkedHashMap<>();
        List<Row> rows = namespaceRows(database, environment, places);
        List<Row> declarations = new ArrayList<>();
        for (TableRow row : live(database, DumpTables.DECLARATIONS)) {
            declarations.add(row(row.text("AppId"), row.text("Name"), row.number("IsPublic")));
            var name = new Name(row.text("AppId"), environment, DEFAULT, row.text("Name"));
            if (row.number("IsPublic") != 0) {
                places.putIfAbsent(name, row.place());
            }
        }
        var contents = new ApolloTables.Contents(releases(database), lines(database));
        List<Name> names = List.copyOf(places.keySet());
        List<List<Row>> ofNames = ApolloTables.rowsOf(names, rows);
        Map<String, List<Row>> declared = ApolloTables.byName(declarations);
        int position = 0;
        for (var each : places.entrySet()) {
            try {
                ApolloTables.Found found = contents.found(each.getKey(), ofNames.get(position++), declared);
                add(each.getKey(), new Placed(each.getValue(), found.namespace()));
            } catch (IOException e) {
                throw new IOException(each.getValue() + ": " + e.getMessage(), e);
            }
        }
        addAccessKeys(database, environment);
        inventory.mention("history and comments", "each namespace begins with one release");
        inventory.mention("users and permissions", "create them with `ctl user` and `ctl role`");
    }

    private void add(Name name, Placed placed) throws IOException {
        if (placed.namespace().equals(ApolloNamespace.NONE)) {
            return;
        }
        ConfigName full =
                ApolloData.name(organisation, name.environment(), name.application(), name.cluster(), name.namespace());
        if (namespaces.put(full, placed) instanceof Placed other) {
            throw new IOException("another database has this namespace at " + other.place()
                    + ": give each database in a file of its own, with its environment");
        }
    }

    private void addAccessKeys(SqlDatabase database, String environment) throws IOException {
        for (TableRow row : live(database, DumpTables.ACCESS_KEYS)) {
            if (row.number("IsEnabled") == 0) {
                inventory.mention("access keys that are disabled", row.text("AppId"), "they stay invalid");
                continue;
            }
            String key = ApolloData.accessKeyName(environment, row.text("AppId"), Long.toString(row.rank()));
            var item = MigrationItem.newBuilder()
                    .setName(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(row.text("Secret")));
            accessKeys.add(new InitialItem("etcd", row.place(), item.build()));
        }
    }

    /// Returns the rows that are not marked as deleted, in the order of their ids.
    private static List<TableRow> live(SqlDatabase database, WantedTable table) throws IOException {
        Map<Long, List<TableRow>> byId = new TreeMap<>();
        for (TableRow row : database.rows(table)) {
            if (row.number("IsDeleted") == 0) {
                byId.computeIfAbsent(row.rank(), _ -> new ArrayList<>()).add(row);
            }
        }
        return byId.values().stream().flatMap(List::stream).toList();
    }

    private static Row row(Object... values) {
        return new Row(List.of(values).stream().map(String::valueOf).toList());
    }

    private static String folded(TableRow row, String... columns) throws IOException {
        List<String> texts = new ArrayList<>();
        for (String column : columns) {
            texts.add(row.text(column));
        }
        return String.join("/", texts).toLowerCase(Locale.ROOT);
    }

    /// Returns the rows that the query for namespaces in [ApolloTables] would return.
    ///
    /// @param places receives the names of the namespaces that are no branches
    private static List<Row> namespaceRows(SqlDatabase database, String environment, Map<Name, String> places)
            throws IOException {
        Map<String, String> parents = parents(database);
        Map<String, Long> latest = new HashMap<>();
        for (TableRow row : live(database, DumpTables.RELEASES)) {
            if (row.number("IsAbandoned") == 0) {
                latest.put(folded(row, "AppId", "ClusterName", "NamespaceName"), row.rank());
            }
        }
        Map<String, String> rules = new HashMap<>();
        for (TableRow row : live(database, DumpTables.GRAY_RULES)) {
            rules.put(folded(row, "AppId", "BranchName", "NamespaceName"), row.text("Rules"));
        }
        List<Row> rows = new ArrayList<>();
        for (TableRow row : live(database, DumpTables.NAMESPACES)) {
            String key = folded(row, "AppId", "ClusterName", "NamespaceName");
            String parent = parents.getOrDefault(folded(row, "AppId", "ClusterName"), "");
            var name = new Name(row.text("AppId"), environment, row.text("ClusterName"), row.text("NamespaceName"));
            rows.add(row(
                    row.number("Id"),
                    name.application(),
                    name.namespace(),
                    name.cluster(),
                    parent,
                    latest.getOrDefault(key, 0L),
                    rules.getOrDefault(key, "")));
            if (parent.isEmpty()) {
                places.put(name, row.place());
            }
        }
        return rows;
    }

    /// Returns the name of the parent for each cluster that is a branch.
    private static Map<String, String> parents(SqlDatabase database) throws IOException {
        Map<String, String> parents = new HashMap<>();
        List<TableRow> all = database.rows(DumpTables.CLUSTERS);
        for (TableRow branch : live(database, DumpTables.CLUSTERS)) {
            long parent = branch.number("ParentClusterId");
            for (TableRow row : parent == 0 ? List.<TableRow>of() : all) {
                if (row.number("Id") == parent) {
                    parents.put(folded(branch, "AppId", "Name"), row.text("Name"));
                }
            }
        }
        return parents;
    }

    private static Map<Long, List<Row>> releases(SqlDatabase database) throws IOException {
        Map<Long, List<Row>> releases = new HashMap<>();
        for (TableRow row : live(database, DumpTables.RELEASES)) {
            releases.put(row.rank(), List.of(row(row.rank(), row.text("Configurations"))));
        }
        return releases;
    }

    private static Map<Long, List<Row>> lines(SqlDatabase database) throws IOException {
        Map<Long, List<Row>> lines = new HashMap<>();
        for (TableRow row : live(database, DumpTables.ITEMS)) {
            lines.computeIfAbsent(row.number("NamespaceId"), _ -> new ArrayList<>())
                    .add(row(row.number("NamespaceId"), row.text("Key"), row.text("Value")));
        }
        return lines;
    }

    /// Returns the namespaces and the access keys as the cluster stores them.
    public List<InitialItem> items() throws IOException {
        List<InitialItem> items = new ArrayList<>();
        for (var each : namespaces.entrySet()) {
            ConfigName name = each.getKey();
            MigrationItem item = DatabaseSource.item(
                    ByteString.copyFromUtf8(name.path()),
                    each.getValue().namespace().config(name.name()));
            items.add(new InitialItem("apollo", each.getValue().place(), item));
        }
        items.addAll(accessKeys);
        return items;
    }
}
