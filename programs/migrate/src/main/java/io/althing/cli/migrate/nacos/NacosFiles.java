package io.althing.cli.migrate.nacos;

import static io.althing.cli.migrate.JsonServer.json;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.api.v1.MigratedConfig;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.DatabaseSource;
import io.althing.cli.migrate.initial.DumpTables;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.initial.InitialItem;
import io.althing.cli.migrate.nacos.NacosTables.FileKey;
import io.althing.cli.migrate.sql.SqlDatabase;
import io.althing.cli.migrate.sql.TableRow;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.nacos.NacosArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Collects Nacos' namespaces and configuration files from dumps, exports and plain files. An
/// export or a plain file replaces a file with the same names that was added before.
public final class NacosFiles {
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /// A file for all clients.
    ///
    /// @param dataKey the key of a file that a client has encrypted; usually empty
    record Main(String place, NacosArchive.Entry entry, String dataKey) {}

    /// A gray release.
    ///
    /// @param rule the addresses of a beta release, separated by commas, or the tag
    record Gray(Main file, boolean isBeta, String rule) {}

    record Tenant(String place, NacosApi.Namespace namespace) {}

    // The public namespace has the empty id in these maps.
    final Map<FileKey, Main> files = new LinkedHashMap<>();
    final Map<FileKey, Map<String, Gray>> grays = new LinkedHashMap<>();
    final Map<String, Tenant> tenants = new LinkedHashMap<>();

    private final Inventory inventory;

    /// Creates an empty collection.
    ///
    /// @param inventory receives notes about the data that is not read
    public NacosFiles(Inventory inventory) {
        this.inventory = inventory;
    }

    /// Adds the tables of a database of Nacos 1, 2 or 3.
    public void addDump(SqlDatabase database) throws IOException {
        for (TableRow row : database.rows(DumpTables.TENANTS)) {
            String id = NacosApi.id(row.text("tenant_id"));
            if (row.text("kp").equals("1") && !id.isEmpty()) {
                var namespace = new NacosApi.Namespace(id, row.text("tenant_name"), row.text("tenant_desc"));
                tenants.put(id, new Tenant(row.place(), namespace));
            }
        }
        for (var each : mainFiles(database).entrySet()) {
            Main other = files.put(each.getKey(), each.getValue());
            if (other != null && !other.entry().equals(each.getValue().entry())) {
                throw new IOException(each.getValue().place() + ": another database has a different file with these"
                        + " names at " + other.place() + ": give only one of the databases");
            }
        }
        for (TableRow row : database.rows(DumpTables.BETAS)) {
            addGray(row, true, row.text("beta_ips"));
        }
        for (TableRow row : database.rows(DumpTables.TAGS)) {
            addGray(row, false, row.text("tag_id"));
        }
        // Nacos 2.5 and later copy the two tables above into this one, so its rows win.
        for (TableRow row : database.rows(DumpTables.GRAYS)) {
            JsonNode rule = json(row.text("gray_rule"));
            if (!text(rule, "type").matches("beta|tag")) {
                throw new IOException(
                        row.place() + ": the gray release is neither for addresses nor for a tag: remove it");
            }
            addGray(row, text(rule, "type").equals("beta"), text(rule, "expr"));
        }
        inventory.mention("Nacos' history", "each file begins with one release");
        inventory.mention(
                "Nacos' users and roles",
                "dumps often have well-known passwords, so create users with `ctl user` and `ctl role`");
    }

    /// Nacos 3 reads the public namespace under the id `public`, and keeps copies under the empty
    /// id for older versions.
    private Map<FileKey, Main> mainFiles(SqlDatabase database) throws IOException {
        Map<FileKey, Main> found = new LinkedHashMap<>();
        Map<FileKey, String> places = new LinkedHashMap<>();
        for (TableRow row : database.rows(DumpTables.FILES)) {
            FileKey key = key(row);
            Main file = file(row);
            String id = row.text("tenant_id");
            if (places.put(new FileKey(id, key.group(), key.dataId()), row.place()) instanceof String first) {
                throw new IOException(row.place() + ": the row at " + first + " has the same names: remove one");
            }
            Main twin = id.equals(NacosTables.PUBLIC) ? found.put(key, file) : found.putIfAbsent(key, file);
            if (twin != null && !twin.entry().content().equals(file.entry().content())) {
                inventory.mention(
                        "files with the empty namespace id",
                        key.dataId(),
                        "the namespace `public` has another text for them, which Nacos 3 serves");
            }
        }
        return found;
    }

    private static FileKey key(TableRow row) throws IOException {
        return checked(
                new FileKey(NacosApi.id(row.text("tenant_id")), row.text("group_id"), row.text("data_id")),
                row.place());
    }

    private static FileKey checked(FileKey key, String place) throws IOException {
        String name = "[\\p{L}\\p{N}_.:-]{1,256}";
        if (!key.group().matches(name)
                || !key.dataId().matches(name)
                || !key.tenant().isEmpty() && !key.tenant().matches(name)) {
            throw new IOException(place + ": Nacos' clients cannot read the file "
                    + EscapedText.cell(key.tenant() + "/" + key.group() + "/" + key.dataId())
                    + ": use only letters, digits and _ . : - in its names");
        }
        return key;
    }

    private static Main file(TableRow row) throws IOException {
        var entry = new NacosArchive.Entry(
                row.text("group_id"),
                row.text("data_id"),
                row.text("content"),
                row.text("type"),
                row.text("app_name"),
                row.text("c_desc"));
        return new Main(row.place(), entry, row.text("encrypted_data_key"));
    }

    private void addGray(TableRow row, boolean isBeta, String rule) throws IOException {
        grays.computeIfAbsent(key(row), _ -> new TreeMap<>())
                .put(isBeta ? NacosFile.BETA : NacosFile.TAG + rule, new Gray(file(row), isBeta, rule));
    }

    /// Adds the files of a ZIP file that Nacos has exported.
    ///
    /// @param namespace the id of the namespace, which an export does not name
    public void addExport(Path export, String namespace, int bytesMax) throws IOException {
        if (Files.size(export) > bytesMax) {
            throw new IOException(export + " is no ZIP file of at most " + bytesMax + " bytes");
        }
        try {
            for (NacosArchive.Entry entry : NacosArchive.unpack(Files.readAllBytes(export), bytesMax)) {
                replace(namespace, new Main(export.toString(), entry, ""));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(export + ": " + e.getMessage(), e);
        }
    }

    /// Adds a file under its own name, with the type that its extension names.
    public void addFile(Path file, String namespace, String group) throws IOException {
        String dataId = String.valueOf(file.getFileName());
        String extension = dataId.substring(dataId.lastIndexOf('.') + 1).replaceFirst("^yml$", "yaml");
        String type = extension.matches("properties|yaml|json|toml|xml|html") ? extension : "";
        var entry = new NacosArchive.Entry(group, dataId, InitialFile.text(file), type, "", "");
        replace(namespace, new Main(file.toString(), entry, ""));
    }

    private void replace(String namespace, Main file) throws IOException {
        var key = new FileKey(
                NacosApi.id(namespace), file.entry().group(), file.entry().dataId());
        if (files.put(checked(key, file.place()), file) instanceof Main old) {
            inventory.mention("files that a later file replaces", old.place(), "the later file has the same names");
        }
    }

    /// Returns the namespaces of the cluster that hold the files and the names of the tenants.
    ///
    /// @throws IOException if the cluster cannot serve a file
    public List<InitialItem> items(String organisation) throws IOException {
        List<InitialItem> items = new ArrayList<>();
        for (Tenant tenant : tenants.values()) {
            NacosApi.Namespace namespace = tenant.namespace();
            items.add(item(
                    organisation,
                    NacosTables.keyOfTenant(namespace.id()),
                    tenant.place(),
                    NacosTables.configOfTenant(namespace.name(), namespace.description())));
        }
        Map<FileKey, Main> first = new LinkedHashMap<>(files);
        grays.forEach((key, all) ->
                first.putIfAbsent(key, all.values().iterator().next().file()));
        for (var each : first.entrySet()) {
            items.add(item(organisation, each.getKey(), each.getValue().place(), config(each.getKey())));
        }
        return items;
    }

    private MigratedConfig.Builder config(FileKey key) throws IOException {
        var config = MigratedConfig.newBuilder();
        String type = "";
        if (files.get(key) instanceof Main main) {
            NacosArchive.Entry entry = main.entry();
            if (key.dataId().startsWith("cipher-") && main.dataKey().isEmpty()) {
                throw new IOException(main.place() + ": the name " + key.dataId() + " asks for encryption, but the"
                        + " text has no key: publish it from a client with Nacos' plugin, or rename it");
            }
            type = entry.type();
            config.setRelease(NacosFile.file(key.dataId(), entry.content(), type, entry.app(), main.dataKey()))
                    .setReason(entry.description());
        }
        for (Gray gray : grays.getOrDefault(key, Map.of()).values()) {
            NacosArchive.Entry entry = gray.file().entry();
            config.addCanaries(NacosFile.canary(
                    gray.isBeta(),
                    gray.rule(),
                    NacosFile.file(
                            key.dataId(),
                            entry.content(),
                            type,
                            entry.app(),
                            gray.file().dataKey())));
        }
        return config;
    }

    private static InitialItem item(String organisation, FileKey key, String place, MigratedConfig.Builder config) {
        var name = new ConfigPrefix.Name(key.group(), NacosTables.environment(key.tenant(), ""), DEFAULT, key.dataId());
        return new InitialItem(
                "nacos", place, DatabaseSource.item(new ConfigPrefix(organisation, "", "").item(name), config));
    }
}
