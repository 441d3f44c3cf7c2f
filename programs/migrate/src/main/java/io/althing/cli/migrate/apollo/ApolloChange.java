package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;
import static io.althing.cli.migrate.database.SourceDatabase.quoted;

import io.althing.cli.migrate.apollo.ApolloNamespace.Branch;
import io.althing.cli.migrate.apollo.ApolloTables.Found;
import io.althing.cli.migrate.apollo.ApolloTables.Stored;
import io.althing.cli.migrate.database.ConfigPrefix.Name;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.format.json.JsonTrees;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the SQL statements that copy a namespace from Althing back into Apollo's database. They
/// write the rows that Apollo's admin service would write, including a row in the table
/// `ReleaseMessage`. Apollo's config services poll that table, and so notify their clients as for
/// any release.
final class ApolloChange {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String USER = quoted(MigrationSource.OWN_NAME);
    private static final String CREATED = ", DataChange_CreatedBy = " + USER + ", DataChange_LastModifiedBy = " + USER;

    // Apollo's numbers for the operations in a namespace's history.
    private static final int NORMAL_RELEASE = 0;
    private static final int GRAY_RELEASE = 2;

    private final Name name;
    private final ApolloNamespace wanted;
    private final Found found;
    private final String application;
    private final String namespace;
    private final List<String> statements = new ArrayList<>();
    private boolean concernsClients;

    ApolloChange(Name name, ApolloNamespace wanted, Found found) {
        this.name = name;
        this.wanted = wanted;
        this.found = found;
        this.application = quoted(name.application());
        this.namespace = quoted(name.namespace());
    }

    /// Returns why Apollo cannot hold the namespace, or an empty string.
    String obstacle() {
        if (wanted.equals(ApolloNamespace.NONE) || !wanted.obstacle().isEmpty()) {
            return wanted.obstacle();
        }
        if (found.isSpelledOtherwise()) {
            return "differs from one of Apollo's namespaces only in the case of its letters";
        }
        if (found.main() == null
                && (!Stream.of(name.application(), name.cluster(), name.namespace())
                                .allMatch(each -> each.matches("[\\w.-]+"))
                        || name.namespace().toLowerCase(Locale.ROOT).endsWith(".properties"))) {
            return "has a name that Apollo does not allow";
        }
        Branch branch = wanted.branch();
        if (wanted.items().containsKey("") || branch != null && branch.items().containsKey("")) {
            return "has an item without a key";
        }
        boolean isPublic = name.cluster().equals(DEFAULT)
                ? wanted.isPublic()
                : found.publicOwner().equalsIgnoreCase(name.application());
        if (isPublic && name.namespace().equals("application")) {
            return "is public, which Apollo does not allow for this name";
        }
        return isPublic && branch != null && branch.selectsClients()
                ? "is public and has a canary, for which Apollo needs the names of the applications"
                : "";
    }

    /// Returns the statements, which must run in one transaction. Call this once.
    List<String> statements() {
        if (wanted.equals(found.namespace())) {
            return List.of();
        }
        if (found.main() == null) {
            createCluster(DEFAULT);
            createCluster(name.cluster());
        }
        declare();
        String id = found.main() instanceof Stored main ? Long.toString(main.id()) : createNamespace(name.cluster());
        writeItems(id, found.main(), found.namespace().items(), wanted.items());
        if (!Objects.equals(wanted.release(), found.namespace().release())) {
            release(name.cluster(), found.main(), wanted.release(), NORMAL_RELEASE, Map.of());
        }
        if (!Objects.equals(wanted.branch(), found.namespace().branch())) {
            writeBranch();
        }
        if (concernsClients) {
            String message = quoted(String.join("+", name.application(), name.cluster(), name.namespace()));
            statements.add("DELETE FROM ReleaseMessage WHERE Message = " + message);
            statements.add("INSERT INTO ReleaseMessage SET Message = " + message);
        }
        return statements;
    }

    /// Inserts a row, unless one with the same unique key exists.
    private void ensure(String table, String fields) {
        statements.add("INSERT INTO " + table + " SET " + fields + CREATED + " ON DUPLICATE KEY UPDATE Id = Id");
    }

    private void delete(String table, String condition) {
        statements.add("UPDATE `" + table + "` SET IsDeleted = 1, DeletedAt = ROUND(UNIX_TIMESTAMP(NOW(4)) * 1000),"
                + " DataChange_LastModifiedBy = " + USER + " WHERE IsDeleted = 0 AND " + condition);
    }

    private String in(String cluster) {
        return "AppId = " + application + " AND ClusterName = " + quoted(cluster) + " AND NamespaceName = " + namespace;
    }

    private String fields(String cluster) {
        return "AppId = " + application + ", ClusterName = " + quoted(cluster) + ", NamespaceName = " + namespace;
    }

    private void createCluster(String cluster) {
        ensure("App", "AppId = " + application + ", Name = " + application);
        ensure("Cluster", "AppId = " + application + ", Name = " + quoted(cluster));
    }

    /// Returns the id of the new row, as SQL.
    private String createNamespace(String cluster) {
        statements.add("INSERT INTO Namespace SET " + fields(cluster) + CREATED);
        statements.add("SET @namespace = LAST_INSERT_ID()");
        return "@namespace";
    }

    /// An application that inherits a public namespace must not declare the name itself.
    private void declare() {
        if (!found.isDeclared() && (wanted.isPublic() || found.publicOwner().isEmpty())) {
            String extension = name.namespace().replaceFirst(".*\\.", "").toLowerCase(Locale.ROOT);
            boolean hasFormat = name.namespace().contains(".")
                    && List.of("yml", "yaml", "json", "xml", "txt").contains(extension);
            ensure(
                    "AppNamespace",
                    "AppId = " + application + ", Name = " + namespace + ", Format = "
                            + quoted(hasFormat ? extension : "properties"));
        }
        if (wanted.isPublic() != found.namespace().isPublic()) {
            statements.add("UPDATE AppNamespace SET IsPublic = " + wanted.isPublic()
                    + " WHERE IsDeleted = 0 AND AppId = " + application + " AND Name = " + namespace);
            if (wanted.isPublic()) {
                delete("AppNamespace", "Name = " + namespace + " AND AppId <> " + application);
            }
            concernsClients = true;
        }
    }

    /// Changes only the items that differ, so that their comments and their order stay.
    private void writeItems(String id, @Nullable Stored stored, Map<String, String> before, Map<String, String> after) {
        List<Row> lines = stored == null ? List.of() : stored.lines();
        long line = lines.stream().mapToLong(row -> row.number(3)).max().orElse(0);
        for (String key : before.keySet()) {
            if (!after.containsKey(key)) {
                delete("Item", ofItem(id, key));
            }
        }
        for (var item : new TreeMap<>(after).entrySet()) {
            if (!before.containsKey(item.getKey())) {
                line++;
                statements.add("INSERT INTO Item SET NamespaceId = " + id + ", `Key` = " + quoted(item.getKey())
                        + ", Value = " + quoted(item.getValue()) + ", LineNum = " + line + CREATED);
            } else if (!item.getValue().equals(before.get(item.getKey()))) {
                statements.add("UPDATE Item SET Value = " + quoted(item.getValue()) + ", DataChange_LastModifiedBy = "
                        + USER + " WHERE IsDeleted = 0 AND " + ofItem(id, item.getKey()));
            }
        }
    }

    /// Compares the bytes of the key, because even the collation `utf8mb4_bin` ignores trailing spaces.
    private static String ofItem(String namespaceId, String key) {
        return "NamespaceId = " + namespaceId + " AND CAST(`Key` AS BINARY) = CAST(" + quoted(key) + " AS BINARY)";
    }

    private static String newKey() {
        return TIME.format(Instant.now()) + "-"
                + UUID.randomUUID().toString().replace("-", "").substring(16);
    }

    /// Adds a release to the namespace or to its branch, or abandons all if the items are null.
    private void release(
            String cluster,
            @Nullable Stored before,
            @Nullable Map<String, String> items,
            int operation,
            Map<String, ?> context) {
        concernsClients = true;
        if (items == null) {
            statements.add("UPDATE `Release` SET IsAbandoned = 1 WHERE IsDeleted = 0 AND " + in(cluster));
            return;
        }
        statements.add("INSERT INTO `Release` SET " + fields(cluster) + ", ReleaseKey = '" + newKey()
                + "', Name = 'copied from Althing', Comment = '', Configurations = "
                + quoted(JsonTrees.write(new TreeMap<>(items))) + CREATED);
        statements.add("SET @release = LAST_INSERT_ID()");
        statements.add("INSERT INTO ReleaseHistory SET " + fields(name.cluster()) + ", BranchName = " + quoted(cluster)
                + ", ReleaseId = @release, PreviousReleaseId = " + (before == null ? 0 : before.release())
                + ", Operation = " + operation + ", OperationContext = " + quoted(JsonTrees.write(context)) + CREATED);
    }

    private void writeBranch() {
        Branch after = wanted.branch();
        Branch before = found.namespace().branch();
        Stored stored = found.branch();
        // Apollo cannot withdraw the release of a branch that stays.
        if (stored != null && (after == null || after.release() == null && stored.release() != 0)) {
            writeRule(stored.cluster(), List.of(), Long.toString(stored.release()), false);
            delete("Item", "NamespaceId = " + stored.id());
            delete("Release", in(stored.cluster()));
            delete("Namespace", "Id = " + stored.id());
            delete("Cluster", "AppId = " + application + " AND Name = " + quoted(stored.cluster()));
            stored = null;
            before = null;
        }
        if (after == null) {
            return;
        }
        String cluster = stored == null ? newKey() : stored.cluster();
        if (stored == null) {
            statements.add("SET @parent = (SELECT Id FROM Cluster WHERE IsDeleted = 0 AND AppId = " + application
                    + " AND Name = " + quoted(name.cluster()) + ")");
            ensure("Cluster", "AppId = " + application + ", Name = '" + cluster + "', ParentClusterId = @parent");
        }
        String id = stored == null ? createNamespace(cluster) : Long.toString(stored.id());
        writeItems(id, stored, before == null ? Map.of() : before.items(), after.items());
        boolean isReleased = !Objects.equals(after.release(), before == null ? null : before.release());
        if (isReleased) {
            release(
                    cluster,
                    stored,
                    after.release(),
                    GRAY_RELEASE,
                    Map.of("branchReleaseKeys", List.copyOf(after.items().keySet())));
        }
        var rule = Map.of(
                "clientAppId", name.application(), "clientIpList", after.ips(), "clientLabelList", after.labels());
        writeRule(
                cluster,
                after.selectsClients() ? List.of(rule) : List.of(),
                isReleased ? "@release" : Long.toString(stored == null ? 0 : stored.release()),
                true);
    }

    private void writeRule(String branch, List<?> rules, String release, boolean isActive) {
        concernsClients = true;
        delete("GrayReleaseRule", in(name.cluster()) + " AND BranchName = " + quoted(branch));
        statements.add("INSERT INTO GrayReleaseRule SET " + fields(name.cluster()) + ", BranchName = " + quoted(branch)
                + ", Rules = " + quoted(JsonTrees.write(rules)) + ", ReleaseId = " + release + ", BranchStatus = "
                + (isActive ? 1 : 0) + CREATED);
    }
}
