package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.JsonServer.elements;
import static io.althing.cli.migrate.JsonServer.field;
import static io.althing.cli.migrate.JsonServer.json;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;
import static io.althing.cli.migrate.database.SourceDatabase.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.database.ConfigPrefix.Name;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads namespaces from Apollo's database, which ignores the case of names and marks rows as
/// deleted instead of removing them. A branch is a namespace in a cluster that has a parent.
record ApolloTables(SourceDatabase database) {
    /// The condition that the row `n` of the table `Namespace` is no branch.
    static final String IS_MAIN = "NOT EXISTS (SELECT 1 FROM Cluster c WHERE c.AppId = n.AppId"
            + " AND c.Name = n.ClusterName AND c.ParentClusterId <> 0)";

    private static final String NAMESPACES = """
        SELECT n.Id, n.AppId, n.NamespaceName, n.ClusterName, p.Name,
          (SELECT MAX(r.Id) FROM `Release` r WHERE r.AppId = n.AppId AND r.ClusterName = n.ClusterName
            AND r.NamespaceName = n.NamespaceName AND r.IsDeleted = 0 AND r.IsAbandoned = 0),
          (SELECT g.Rules FROM GrayReleaseRule g WHERE g.AppId = n.AppId AND g.ClusterName = p.Name
            AND g.NamespaceName = n.NamespaceName AND g.BranchName = n.ClusterName AND g.IsDeleted = 0
            ORDER BY g.Id DESC LIMIT 1)
        FROM Namespace n
          LEFT JOIN Cluster c ON c.AppId = n.AppId AND c.Name = n.ClusterName AND c.DeletedAt = 0
          LEFT JOIN Cluster p ON p.Id = c.ParentClusterId
        WHERE n.IsDeleted = 0 AND""";

    /// A row of the table `Namespace`, with its edited items and its latest release.
    ///
    /// @param release 0 if there is none
    /// @param lines the rows of the items: the namespace's id, the key, the value and the line
    record Stored(long id, String cluster, long release, List<Row> lines) {}

    /// What Apollo has under a name.
    ///
    /// @param isDeclared whether the application has the namespace in the table `AppNamespace`
    /// @param publicOwner the application that has made this name public; empty if none has
    /// @param isSpelledOtherwise whether Apollo has the name only in another case
    record Found(
            ApolloNamespace namespace,
            @Nullable Stored main,
            @Nullable Stored branch,
            boolean isDeclared,
            String publicOwner,
            boolean isSpelledOtherwise) {}

    /// Returns the condition for a namespace in all clusters, for a table with the alias `n`.
    static String condition(String application, String namespace) {
        return "n.AppId = " + quoted(application) + " AND n.NamespaceName = " + quoted(namespace);
    }

    private static String folded(String application, String namespace) {
        return (application + "/" + namespace).toLowerCase(Locale.ROOT);
    }

    List<Found> read(List<Name> names) throws IOException {
        List<List<Row>> rows = rowsOf(
                names,
                database.anyOf(
                        NAMESPACES,
                        names.stream()
                                .map(each -> condition(each.application(), each.namespace()))
                                .toList(),
                        ""));
        Map<String, List<Row>> declarations = declarations(names);
        var contents = new Contents(
                byId("SELECT Id, Configurations FROM `Release` WHERE Id", rows, 5, ""),
                byId(
                        "SELECT NamespaceId, `Key`, Value, LineNum FROM Item WHERE IsDeleted = 0 AND NamespaceId",
                        rows,
                        0,
                        " ORDER BY NamespaceId, Id"));
        List<Found> found = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            found.add(contents.found(names.get(i), rows.get(i), declarations));
        }
        return found;
    }

    /// Returns for each name the rows of its namespace and of its branch.
    ///
    /// @param all rows with the columns of the query for namespaces
    static List<List<Row>> rowsOf(List<Name> names, List<Row> all) {
        Map<String, List<Row>> namespaces =
                all.stream().distinct().collect(Collectors.groupingBy(row -> folded(row.text(1), row.text(2))));
        return names.stream()
                .map(name -> namespaces.getOrDefault(folded(name.application(), name.namespace()), List.of()).stream()
                        .filter(row -> name.cluster()
                                .equalsIgnoreCase(row.text(row.text(4).isEmpty() ? 3 : 4)))
                        .toList())
                .toList();
    }

    /// Returns the rows of `AppNamespace` for some names. Those of public namespaces are listed
    /// without their application.
    private Map<String, List<Row>> declarations(List<Name> names) throws IOException {
        String select = "SELECT AppId, Name, IsPublic + 0 FROM AppNamespace WHERE IsDeleted = 0 AND";
        List<Row> rows = new ArrayList<>(database.anyOf(
                select,
                names.stream()
                        .map(each ->
                                "AppId = " + quoted(each.application()) + " AND Name = " + quoted(each.namespace()))
                        .toList(),
                ""));
        // Every application has this name, and it cannot be public.
        String shared = names.stream()
                .map(Name::namespace)
                .filter(name -> !name.equals("application"))
                .distinct()
                .map(SourceDatabase::quoted)
                .collect(Collectors.joining(","));
        if (!shared.isEmpty()) {
            rows.addAll(database.run(select + " IsPublic = 1 AND Name IN (" + shared + ")"));
        }
        return byName(rows);
    }

    /// Groups rows of `AppNamespace`, which have the application, the name and whether it is public.
    static Map<String, List<Row>> byName(List<Row> rows) {
        return rows.stream()
                .collect(Collectors.groupingBy(row -> folded(row.number(2) == 0 ? row.text(0) : "", row.text(1))));
    }

    /// Runs a query for the ids in one column of the namespaces, and groups its rows by that id.
    private Map<Long, List<Row>> byId(String query, List<List<Row>> namespaces, int column, String order)
            throws IOException {
        String ids = namespaces.stream()
                .flatMap(List::stream)
                .map(row -> Long.toString(row.number(column)))
                .collect(Collectors.joining(","));
        return ids.isEmpty()
                ? Map.of()
                : database.run(query + " IN (" + ids + ")" + order).stream()
                        .collect(Collectors.groupingBy(row -> row.number(0)));
    }

    /// The rows of releases and of items, by the ids of the releases and of the namespaces.
    record Contents(Map<Long, List<Row>> releases, Map<Long, List<Row>> lines) {
        Found found(Name name, List<Row> rows, Map<String, List<Row>> declarations) throws IOException {
            boolean isPrivate = declarations.containsKey(folded(name.application(), name.namespace()));
            List<Row> publics = declarations.getOrDefault(folded("", name.namespace()), List.of());
            Row main = rows.stream()
                    .filter(row -> row.text(4).isEmpty())
                    .findFirst()
                    .orElse(null);
            Row child = rows.stream()
                    .filter(row -> !row.text(4).isEmpty())
                    .findFirst()
                    .orElse(null);
            String owner = publics.isEmpty() ? "" : publics.getFirst().text(0);
            boolean isOwner = owner.equalsIgnoreCase(name.application());
            List<String> spelling = main != null
                    ? main.values().subList(1, 4)
                    : isOwner ? List.of(owner, publics.getFirst().text(1), name.cluster()) : List.of();
            if (!spelling.isEmpty()
                    && !spelling.equals(List.of(name.application(), name.namespace(), name.cluster()))) {
                return new Found(ApolloNamespace.NONE, null, null, true, owner, true);
            }
            boolean isPublic = isOwner && name.cluster().equals(DEFAULT);
            if (main == null) {
                var empty = new ApolloNamespace(null, Map.of(), isPublic, null, "");
                return new Found(empty, null, null, isPrivate || isOwner, owner, false);
            }
            ApolloNamespace.Branch branch = child == null ? null : branch(name, child, isOwner);
            Map<String, String> release = release(main);
            String obstacle = "";
            if (isPrivate && !owner.isEmpty()) {
                obstacle = "is private, but would inherit here from a public namespace with its name";
            } else if (isOwner && branch != null && branch.selectsClients()) {
                obstacle = "is public and has a gray rule, which would apply to all applications here";
            } else if (!isOwner && !owner.isEmpty() && lacksContent(name, release, branch)) {
                obstacle = ApolloNamespace.HIDES_PUBLIC_FILE;
            }
            return new Found(
                    new ApolloNamespace(release, items(main), isPublic, branch, obstacle),
                    stored(main),
                    child == null ? null : stored(child),
                    isPrivate || isOwner,
                    owner,
                    false);
        }

        private static boolean lacksContent(
                Name name, @Nullable Map<String, String> release, ApolloNamespace.@Nullable Branch branch) {
            return ApolloNamespace.lacksContent(name.namespace(), release)
                    || (branch != null && ApolloNamespace.lacksContent(name.namespace(), branch.release()));
        }

        private Stored stored(Row row) {
            return new Stored(row.number(0), row.text(3), row.number(5), lines.getOrDefault(row.number(0), List.of()));
        }

        /// Comments and blank lines are items without a key.
        private Map<String, String> items(Row namespace) {
            Map<String, String> items = new HashMap<>();
            stored(namespace).lines().forEach(line -> items.put(line.text(1), line.text(2)));
            items.remove("");
            return items;
        }

        private @Nullable Map<String, String> release(Row namespace) throws IOException {
            if (!(releases.get(namespace.number(5)) instanceof List<Row> found)) {
                return null;
            }
            if (!(json(found.getFirst().text(1)) instanceof ObjectNode fields)) {
                throw new IOException("Apollo's release " + namespace.number(5) + " has no items: release "
                        + namespace.text(2) + " of " + namespace.text(1) + " again");
            }
            Map<String, String> items = HashMap.newHashMap(fields.size());
            JsonTrees.names(fields).forEach(key -> items.put(key, text(fields, key)));
            return items;
        }

        /// A rule for another application selects no client, unless the namespace is public.
        private ApolloNamespace.Branch branch(Name name, Row child, boolean isPublic) throws IOException {
            List<JsonNode> rules = elements(json(child.text(6))).stream()
                    .filter(rule -> isPublic || text(rule, "clientAppId").equalsIgnoreCase(name.application()))
                    .toList();
            return ApolloNamespace.Branch.of(
                    items(child), release(child), texts(rules, "clientIpList"), texts(rules, "clientLabelList"));
        }
    }

    private static List<String> texts(List<JsonNode> rules, String list) {
        return rules.stream()
                .flatMap(rule -> elements(field(rule, list)).stream())
                .filter(JsonTrees::isScalar)
                .map(JsonTrees::asText)
                .toList();
    }
}
