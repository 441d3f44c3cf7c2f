package io.althing.cli.migrate.nacos;

import static io.althing.cli.migrate.JsonServer.field;
import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.initial.DumpTables;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.sql.SqlDatabase;
import io.althing.client.Althing;
import io.althing.client.nacos.NacosArchive;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The command `migrate from nacos`. It writes through the cluster's Nacos port, which translates
/// Nacos' names into the cluster's.
public final class NacosMigration extends MigrateCommand {
    private static final int ARCHIVE_BYTES_MAX = 256 << 20;
    private static final int CONTENT_LENGTH_MAX = 1 << 20;

    private final TargetPort targetPort = new TargetPort(commonOptions, "nacos", "http", 8848);

    private final NacosLogin login = new NacosLogin();
    private final Argument<String> group =
            option("--group", "NAME", "the group for plain files; by default DEFAULT_GROUP", NacosFiles.DEFAULT_GROUP);
    private @Nullable String namespace;
    private @Nullable NacosApi target;

    private record File(String namespace, NacosArchive.Entry entry) {}

    /// A persistent instance, as Nacos lists it.
    private record Instance(NacosApi.Service service, JsonNode listed) {
        Map<String, String> fields() {
            Map<String, String> fields =
                    new TreeMap<>(Map.of("metadata", JsonTrees.write(JsonServer.texts(field(listed, "metadata")))));
            List.of("clusterName", "ip", "port", "weight", "enabled", "ephemeral")
                    .forEach(name -> fields.put(name, text(listed, name)));
            return fields;
        }

        String name() {
            return service.name() + " at " + text(listed, "ip") + ":" + text(listed, "port");
        }
    }

    public NacosMigration() {
        super(
                "nacos",
                "URL",
                "an SQL dump of Nacos' database, a ZIP file that Nacos has exported, or a flat folder of files",
                "Copy the namespaces, the configuration and the persistent instances of Nacos.");
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        targetPort.declare(arguments);
        arguments.option(
                "--namespace",
                "ID",
                "only this namespace. Needed for an export or a plain file; `public` for the public one",
                value -> namespace = NacosApi.id(value));
        login.declare(arguments);
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        var found = new NacosFiles(inventory);
        List<InitialFile> all = InitialFile.list(file);
        readDumps(all, found);
        for (InitialFile each : all) {
            switch (each.format()) {
                case SQL -> {}
                case NACOS_EXPORT -> {
                    found.addExport(each.path(), requiredNamespace("an export"), ARCHIVE_BYTES_MAX);
                    inventory.mention("instances and the name of the namespace", "an export has none: use --from");
                    inventory.mention("history, beta releases, users and roles", "an export has none");
                }
                case CONFIGURATION -> found.addFile(each.path(), requiredNamespace("a plain file"), group.get());
                case APOLLO_EXPORT, CONSUL_EXPORT, TOPICS ->
                    throw new IOException(each.path() + " is no valid export, dump or file of Nacos: give it"
                            + " to the command of its own system");
            }
        }
        List<NacosApi.Namespace> namespaces = found.tenants.values().stream()
                .map(NacosFiles.Tenant::namespace)
                .filter(each -> isSelected(each.id()))
                .toList();
        if (!namespaces.isEmpty()) {
            addNamespaces(namespaces, inventory);
        }
        addFiles(
                found.files.entrySet().stream()
                        .filter(each -> isSelected(each.getKey().tenant()))
                        .map(each ->
                                new File(each.getKey().tenant(), each.getValue().entry()))
                        .toList(),
                inventory);
        found.grays.keySet().stream()
                .filter(key -> isSelected(key.tenant()))
                .forEach(key ->
                        inventory.omit("gray releases", key.dataId(), "start them again, or use `serve --init`"));
    }

    private static void readDumps(List<InitialFile> all, NacosFiles found) throws IOException {
        List<Path> scripts = DumpTables.scripts(all);
        List<SqlDatabase> databases = DumpTables.read(scripts, ARCHIVE_BYTES_MAX).stream()
                .filter(DumpTables::isOfNacos)
                .toList();
        if (!scripts.isEmpty() && databases.isEmpty()) {
            throw new IOException(scripts.getFirst() + " has no table config_info: give a dump of Nacos' database");
        }
        for (SqlDatabase database : databases) {
            found.addDump(database);
        }
    }

    private boolean isSelected(String id) {
        return namespace == null || namespace.equals(id);
    }

    private String requiredNamespace(String kindOfFile) {
        if (namespace == null) {
            throw CommandFailure.misused(kindOfFile + " does not name its namespace: give --namespace ID, or public");
        }
        return namespace;
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        URI uri = targetPort.source(address);
        List<File> files = new ArrayList<>();
        List<Instance> instances = new ArrayList<>();
        try (var source = login.open(uri.toString(), commonOptions)) {
            var namespaces = source.namespaces().stream()
                    .filter(each -> namespace == null || each.id().equals(namespace))
                    .toList();
            for (String id : namespace == null ? allIds(source, namespaces, inventory) : Set.of(namespace)) {
                for (NacosTables.FileKey key : source.files(id)) {
                    source.file(key).ifPresent(entry -> files.add(new File(id, entry)));
                }
                readInstances(source, id, instances, inventory);
            }
            if (namespaces.isEmpty() && files.isEmpty() && instances.isEmpty()) {
                throw new IOException("Nacos has no namespace with the id " + namespace);
            }
            addNamespaces(namespaces, inventory);
        }
        addFiles(files, inventory);
        inventory.mention("history, beta releases and tags", "end beta releases before the move");
        inventory.mention("users and roles", "create them with `ctl user` and `ctl role`");
        addInstances(instances, inventory);
    }

    private static Set<String> allIds(NacosApi source, List<NacosApi.Namespace> listed, Inventory inventory)
            throws IOException {
        Set<String> ids = new TreeSet<>();
        listed.forEach(each -> ids.add(each.id()));
        String unseen = "namespaces that Nacos' console does not list";
        try {
            // Clients can publish into a namespace that no operator has created. Only a search finds those.
            source.files("*").forEach(key -> ids.add(key.tenant()));
            unseen += " and that have no file";
        } catch (JsonServer.Refused _) {
            // Either the user may not search all namespaces, or this version of Nacos does not accept a namespace
            // pattern.
        }
        inventory.mention(unseen, "if clients use one, name it with --namespace");
        return ids;
    }

    private NacosApi target() throws IOException {
        if (target == null) {
            target = new NacosApi(
                    new JsonServer(targetPort, targetPort.uri().toString(), commonOptions.timeout()),
                    "/nacos",
                    commonOptions.userName(),
                    commonOptions.user().isEmpty() ? "" : commonOptions.password());
            closeAtEnd(target::close);
            if (!target.isAlthing()) {
                throw targetPort.notAMember();
            }
        }
        return target;
    }

    /// Adds the persistent instances of a namespace, and notes what cannot be copied.
    private static void readInstances(NacosApi source, String id, List<Instance> instances, Inventory inventory)
            throws IOException {
        for (NacosApi.Service service : source.services(id).keySet()) {
            JsonNode details = source.details(service);
            if (!text(details, "protectThreshold").matches("[0.]*")
                    || !JsonServer.texts(field(details, "metadata")).isEmpty()) {
                inventory.omit(
                        "thresholds and metadata of services", service.name(), "only instances have metadata here");
            }
            for (JsonNode each : source.instances(service, NacosApi.clusters(details))) {
                if (text(each, "ephemeral").equals("true")) {
                    inventory.omit("ephemeral instances", service.name(), "their applications register them again");
                } else {
                    instances.add(new Instance(service, each));
                }
            }
        }
    }

    /// Adds the part for namespaces. A namespace that exists in the cluster only because it
    /// contains files has no display name yet, and counts as missing.
    private void addNamespaces(List<NacosApi.Namespace> namespaces, Inventory inventory) {
        inventory.add(Part.single(
                "namespaces",
                namespaces.stream().filter(each -> !each.id().isEmpty()).toList(),
                NacosApi.Namespace::id,
                wanted -> target().namespaces().stream()
                        .filter(each -> each.id().equals(wanted.id()))
                        .findFirst()
                        .map(each -> each.equals(wanted)
                                ? Match.EQUAL
                                : Match.of(!each.name().equals(each.id()), false))
                        .orElse(Match.MISSING),
                each -> target().upload(
                                "PUT",
                                "/v1/console/namespaces",
                                Map.ofEntries(
                                        Map.entry("namespace", each.id()),
                                        Map.entry("namespaceShowName", each.name()),
                                        Map.entry("namespaceDesc", each.description())))));
    }

    private void addFiles(List<File> files, Inventory inventory) {
        List<File> moved = new ArrayList<>();
        for (var file : files) {
            String content = file.entry().content();
            if (file.entry().dataId().startsWith("cipher-")) {
                inventory.omit("encrypted files", name(file), "Nacos hands them out in the clear: publish them again");
            } else if (content.isBlank() || content.length() > CONTENT_LENGTH_MAX) {
                inventory.omit("empty and huge files", name(file), "a file has 1 to 1,048,576 characters");
            } else {
                moved.add(file);
            }
        }
        inventory.add(Part.single("files", moved, NacosMigration::name, this::compare, this::write));
    }

    private static String name(File file) {
        String namespace = file.namespace().isEmpty() ? "public" : file.namespace();
        return String.join("/", namespace, file.entry().group(), file.entry().dataId());
    }

    private Match compare(File file) throws IOException {
        NacosArchive.Entry wanted = file.entry();
        return target().file(new NacosTables.FileKey(file.namespace(), wanted.group(), wanted.dataId()))
                .map(found -> Match.of(
                        true,
                        found.content().equals(wanted.content())
                                && found.app().equals(wanted.app())
                                && isEmptyOrEqual(wanted.type(), found.type())
                                && isEmptyOrEqual(wanted.description(), found.description())))
                .orElse(Match.MISSING);
    }

    /// Some kinds of source have no types or descriptions, so a missing one is no conflict.
    private static boolean isEmptyOrEqual(String wanted, String found) {
        return wanted.isEmpty() || wanted.equals(found);
    }

    /// Adds the part for persistent instances. Their health is copied but not compared, because
    /// Nacos keeps checking it and it can change.
    private void addInstances(List<Instance> instances, Inventory inventory) {
        inventory.add(Part.single("persistent instances", instances, Instance::name, this::compare, each -> {
            Map<String, String> fields = each.fields();
            fields.put("healthy", text(each.listed(), "healthy"));
            target().change("POST", each.service(), fields);
        }));
        if (!instances.isEmpty()) {
            inventory.mention("health checks of persistent instances", "each keeps the health that it has now");
        }
    }

    private Match compare(Instance wanted) throws IOException {
        return target().instances(wanted.service(), List.of(text(wanted.listed(), "clusterName"))).stream()
                .map(each -> new Instance(wanted.service(), each))
                .filter(each -> each.name().equals(wanted.name()))
                .findFirst()
                .map(found -> Match.of(true, found.fields().equals(wanted.fields())))
                .orElse(Match.MISSING);
    }

    private void write(File file) throws IOException {
        NacosArchive.Entry entry = file.entry();
        target().upload(
                        "POST",
                        "/v1/cs/configs",
                        Map.ofEntries(
                                Map.entry("tenant", file.namespace()),
                                Map.entry("group", entry.group()),
                                Map.entry("dataId", entry.dataId()),
                                Map.entry("content", entry.content()),
                                Map.entry("type", entry.type()),
                                Map.entry("appName", entry.app()),
                                Map.entry("desc", entry.description())));
    }
}
