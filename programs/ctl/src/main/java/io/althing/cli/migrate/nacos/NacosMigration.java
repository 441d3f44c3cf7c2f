package io.althing.cli.migrate.nacos;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.Part.Match;
import io.althing.cli.migrate.SingleItems;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.nacos.NacosArchive;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The command `migrate from nacos`. It writes through the cluster's Nacos port, which translates
/// Nacos' names into the cluster's.
public final class NacosMigration extends MigrateCommand {
    private static final int ARCHIVE_BYTES_MAX = 256 << 20;
    private static final int CONTENT_LENGTH_MAX = 1 << 20;

    private final TargetPort targetPort = new TargetPort(commonOptions, "nacos", "http", 8848);
    private String user = "nacos";
    private String contextPath = "/nacos";
    private @Nullable String namespace;
    private @Nullable NacosServer target;

    public NacosMigration(Terminal terminal) {
        super(
                terminal,
                "nacos",
                "URL",
                "a ZIP file that Nacos has exported",
                "Copy the namespaces, the configuration and the persistent instances of Nacos.");
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        targetPort.declare(arguments);
        arguments.option(
                "--namespace",
                "ID",
                "only this namespace. Needed for FILE, which does not name its own; `public` for the public one",
                value -> namespace = NacosServer.id(value));
        arguments.option(
                "--from-user",
                "NAME",
                "user of Nacos, by default nacos; the password is read from $ALTHING_FROM_PASSWORD",
                value -> user = value);
        arguments.option(
                "--context-path", "PATH", "of the running Nacos; by default /nacos", value -> contextPath = value);
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        String id = namespace;
        if (id == null) {
            throw CommandFailure.misused("an export does not name its namespace: give --namespace ID, or public");
        }
        if (!Files.isRegularFile(file) || Files.size(file) > ARCHIVE_BYTES_MAX) {
            throw new IOException(file + " is no ZIP file of at most " + ARCHIVE_BYTES_MAX + " bytes");
        }
        List<NacosArchive.Entry> entries;
        try {
            entries = NacosArchive.unpack(Files.readAllBytes(file), ARCHIVE_BYTES_MAX);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        addFiles(entries.stream().map(each -> new NacosServer.File(id, each)).toList(), inventory);
        inventory.mention("instances and the name of the namespace", "an export has none: use --from");
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        URI uri = targetPort.parse(address);
        if (uri.equals(targetPort.uri())) {
            throw new IOException("the source and the cluster are both at " + uri + ": give --to");
        }
        List<NacosServer.File> files = new ArrayList<>();
        List<NacosServer.Instance> instances = new ArrayList<>();
        try (var source = server(uri + contextPath.replaceFirst("/$", ""))) {
            source.connect(user, sourcePassword());
            var namespaces = source.namespaces().stream()
                    .filter(each -> namespace == null || each.id().equals(namespace))
                    .toList();
            for (String id : namespace == null ? allIds(source, namespaces, inventory) : Set.of(namespace)) {
                files.addAll(source.files(id));
                instances.addAll(source.instances(id, inventory));
            }
            if (namespaces.isEmpty() && files.isEmpty() && instances.isEmpty()) {
                throw new IOException("Nacos has no namespace with the id " + namespace);
            }
            addNamespaces(namespaces, inventory);
        }
        addFiles(files, inventory);
        addInstances(instances, inventory);
    }

    private static Set<String> allIds(NacosServer source, List<NacosServer.Namespace> listed, Inventory inventory)
            throws IOException {
        Set<String> ids = new TreeSet<>();
        listed.forEach(each -> ids.add(each.id()));
        String unseen = "namespaces that Nacos' console does not list";
        try {
            ids.addAll(source.namespacesOfFiles());
            unseen += " and that have no file";
        } catch (JsonServer.Refused _) {
            // Either the user may not search all namespaces, or this version of Nacos does not accept a namespace
            // pattern.
        }
        inventory.mention(unseen, "if clients use one, name it with --namespace");
        return ids;
    }

    private NacosServer server(String base) {
        return new NacosServer(new JsonServer(base, targetPort.tls(), commonOptions.timeout()));
    }

    private NacosServer target() throws IOException {
        if (target == null) {
            target = server(targetPort.uri() + "/nacos");
            if (!target.isAlthing()) {
                throw targetPort.notAMember();
            }
            target.connect(commonOptions.userName(), commonOptions.user().isEmpty() ? "" : commonOptions.password());
        }
        return target;
    }

    /// Adds the part for namespaces. A namespace that exists in the cluster only because it
    /// contains files has no display name yet, and counts as missing.
    private void addNamespaces(List<NacosServer.Namespace> namespaces, Inventory inventory) {
        inventory.add(new SingleItems<>(
                "namespaces",
                namespaces.stream().filter(each -> !each.id().isEmpty()).toList(),
                NacosServer.Namespace::id,
                wanted -> target().namespaces().stream()
                        .filter(each -> each.id().equals(wanted.id()))
                        .findFirst()
                        .map(each -> each.equals(wanted)
                                ? Match.EQUAL
                                : Match.of(!each.name().equals(each.id()), false))
                        .orElse(Match.MISSING),
                each -> target().write(each)));
    }

    private void addFiles(List<NacosServer.File> files, Inventory inventory) {
        List<NacosServer.File> moved = new ArrayList<>();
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
        inventory.add(
                new SingleItems<>("files", moved, NacosMigration::name, this::compare, each -> target().write(each)));
        inventory.mention("history, beta releases and tags", "end beta releases before the move");
        inventory.mention("users and roles", "create them with `ctl user` and `ctl role`");
    }

    private static String name(NacosServer.File file) {
        String namespace = file.namespace().isEmpty() ? "public" : file.namespace();
        return String.join("/", namespace, file.entry().group(), file.entry().dataId());
    }

    private Match compare(NacosServer.File file) throws IOException {
        NacosArchive.Entry wanted = file.entry();
        return target().file(file.namespace(), wanted.group(), wanted.dataId())
                .map(NacosServer.File::entry)
                .map(found -> Match.of(
                        true,
                        found.content().equals(wanted.content())
                                && found.app().equals(wanted.app())
                                && (wanted.type().isEmpty() || found.type().equals(wanted.type()))))
                .orElse(Match.MISSING);
    }

    /// Adds the part for persistent instances. Their health is copied but not compared, because
    /// Nacos keeps checking it and it can change.
    private void addInstances(List<NacosServer.Instance> instances, Inventory inventory) {
        inventory.add(new SingleItems<>(
                "persistent instances",
                instances,
                each -> each.address().get("serviceName") + " at "
                        + each.address().get("ip") + ":" + each.address().get("port"),
                wanted -> target().instance(wanted.address())
                        .map(found -> Match.of(true, found.fields().equals(wanted.fields())))
                        .orElse(Match.MISSING),
                each -> target().write(each)));
        if (!instances.isEmpty()) {
            inventory.mention("health checks of persistent instances", "each keeps the health that it has now");
        }
    }

    @Override
    protected void close() {
        if (target != null) {
            target.close();
        }
    }
}
