package io.althing.cli.migrate.apollo;

import static io.althing.cli.migrate.JsonServer.encoded;
import static io.althing.cli.migrate.JsonServer.list;
import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.initial.DumpTables;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.sql.SqlDatabase;
import io.althing.client.Althing;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The command `migrate from apollo`. A running Apollo is read through the admin service of one
/// environment, because only that service returns the access keys and the application that owns a
/// public namespace.
public final class ApolloMigration extends MigrateCommand {
    private static final int PAGE_SIZE = 100;
    private static final int DUMP_BYTES_MAX = 256 << 20;

    private final Argument<String> environment = option(
            "--environment",
            "NAME",
            "with --from or a dump: the environment of the cluster that gets the data; by default `default`");
    private final Argument<String> organisation = option(
            "--organisation", "NAME", "the one of the members' --apollo-organisation; by default `default`", "default");
    private final Argument<Boolean> isOnlyKeys =
            flag("--only-access-keys", "with --from: copy no namespaces, because `migrate follow` copies them");

    public ApolloMigration() {
        super(
                "apollo",
                "URL",
                "an SQL dump of ApolloConfigDB, or a ZIP file that Apollo's portal has exported",
                "Copy the namespaces and access keys of Apollo. --from is an admin service, usually at port 8090;"
                        + " its token is read from $ALTHING_FROM_PASSWORD.");
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        if (Files.isDirectory(file) || InitialFile.formatOf(file) == InitialFile.Format.SQL) {
            readDumps(file, althing, inventory);
            return;
        }
        if (!environment.get().isEmpty()) {
            throw CommandFailure.misused("an export names its environments: omit --environment");
        }
        if (isOnlyKeys.get()) {
            throw CommandFailure.misused("an export has no access keys: give --from");
        }
        var data = new ApolloData(organisation.get());
        PortalExport.read(file, data);
        data.addTo(inventory, althing);
        inventory.mention("access keys and gray releases", "an export has none: use --from for the keys");
        inventory.mention(PortalExport.EMPTY_NAMESPACES, PortalExport.EMPTY_ADVICE);
        inventory.mention(
                "the difference of edited and released items",
                "an export has the edited ones, and all of them are released here: use --from for the releases");
    }

    private void readDumps(Path path, Althing althing, Inventory inventory) throws IOException {
        if (isOnlyKeys.get()) {
            throw CommandFailure.misused("--only-access-keys is for a running Apollo: give --from");
        }
        List<InitialFile> files = InitialFile.list(path);
        List<Path> scripts = DumpTables.scripts(files);
        List<SqlDatabase> databases = DumpTables.read(scripts, DUMP_BYTES_MAX).stream()
                .filter(DumpTables::isOfApollo)
                .toList();
        if (databases.isEmpty() || scripts.size() < files.size()) {
            throw new IOException(path + " lacks the tables Namespace and Release, or has files other than SQL"
                    + " scripts: give the dump of ApolloConfigDB");
        }
        var dumps = new ApolloFiles(organisation.get(), inventory);
        for (SqlDatabase database : databases) {
            dumps.addDump(database, environment.get().isEmpty() ? "default" : environment.get());
        }
        var data = new ApolloData(organisation.get());
        data.addAll(dumps, inventory);
        data.addTo(inventory, althing);
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        environment.set(environment.get().isEmpty() ? "default" : environment.get());
        var port = new TargetPort(commonOptions, "apollo", "http", 8090);
        var data = new ApolloData(organisation.get());
        try (var source = new JsonServer(port, address, commonOptions.timeout())) {
            source.setHeader("Authorization", sourcePassword());
            for (String app : apps(source)) {
                readAccessKeys(source, app, data, inventory);
                if (!isOnlyKeys.get()) {
                    readNamespaces(source, app, data, inventory);
                }
            }
        } catch (InvalidJsonException e) {
            throw new IOException("a release of the source is no JSON", e);
        }
        data.requireNoHiddenFile();
        data.addTo(inventory, althing);
        inventory.mention("items that are not released", "release them before the move, or edit them again");
    }

    private static Set<String> apps(JsonServer source) throws IOException {
        Set<String> apps = new TreeSet<>();
        boolean hasMore = true;
        for (int page = 0; hasMore; page++) {
            var found = source.get("/apps", Map.of("page", "" + page, "size", "" + PAGE_SIZE, "sort", "id"));
            hasMore = apps.addAll(list(found, "applications").stream()
                    .map(each -> text(each, "appId"))
                    .toList());
        }
        return apps;
    }

    private void readAccessKeys(JsonServer source, String app, ApolloData data, Inventory inventory)
            throws IOException {
        for (JsonNode key : accessKeys(source, "/apps/" + encoded(app))) {
            if (text(key, "enabled").equals("true")) {
                data.addAccessKey(environment.get(), app, text(key, "id"), text(key, "secret"));
            } else {
                inventory.mention("access keys that are disabled", app, "they stay invalid");
            }
        }
    }

    private void readNamespaces(JsonServer source, String app, ApolloData data, Inventory inventory)
            throws IOException {
        String path = "/apps/" + encoded(app);
        for (JsonNode each : list(source.get(path + "/appnamespaces", Map.of()), "namespaces")) {
            if (text(each, "public").equals("true") || text(each, "isPublic").equals("true")) {
                data.addPublic(environment.get(), app, text(each, "name"));
            }
        }
        for (JsonNode listed : list(source.get(path + "/clusters", Map.of()), "clusters")) {
            String cluster = text(listed, "name");
            String namespaces = path + "/clusters/" + encoded(cluster) + "/namespaces";
            for (JsonNode each : list(source.get(namespaces, Map.of()), "namespaces")) {
                String name = text(each, "namespaceName");
                String shown = String.join("/", app, cluster, name);
                JsonNode release = source.get(namespaces + "/" + encoded(name) + "/releases/latest", Map.of());
                if (release.isNull()) {
                    inventory.omit("namespaces without a release", shown, "clients read nothing from them");
                } else if (JsonDialect.LENIENT.parse(text(release, "configurations")) instanceof ObjectNode items) {
                    data.addNamespace(environment.get(), app, cluster, name, JsonServer.texts(items));
                } else {
                    throw new IOException("the release of " + shown + " has no items");
                }
                if (!source.get(namespaces + "/" + encoded(name) + "/branches", Map.of())
                        .isNull()) {
                    inventory.omit("gray releases", shown, "merge or abandon them before the move");
                }
            }
        }
    }

    /// Returns the access keys of an application. The list is empty for Apollo before 1.6, which
    /// has no access keys.
    private static List<JsonNode> accessKeys(JsonServer source, String app) throws IOException {
        try {
            return list(source.get(app + "/accesskeys", Map.of()), "access keys");
        } catch (JsonServer.Refused e) {
            if (e.status() == 404) {
                return List.of();
            }
            throw e;
        }
    }
}
