package io.althing.cli.migrate.load;

import com.google.protobuf.ByteString;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.apollo.ApolloFiles;
import io.althing.cli.migrate.consul.ConsulFiles;
import io.althing.cli.migrate.initial.DumpTables;
import io.althing.cli.migrate.initial.InitialFile;
import io.althing.cli.migrate.initial.InitialFile.Format;
import io.althing.cli.migrate.initial.InitialItem;
import io.althing.cli.migrate.initial.TopicList;
import io.althing.cli.migrate.nacos.NacosFiles;
import io.althing.cli.migrate.sql.SqlDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// All data that the files of `--init` have. Equal files always give equal data in the same order.
///
/// @param notes one line for each kind of data that is not loaded
public record InitialContent(List<InitialItem> items, List<TopicList.Topic> topics, List<String> notes) {
    /// The most bytes of the files that are read whole, and of the rows of the dumps.
    public static final int BYTES_MAX = 32 << 20;

    /// The names under which the member's protocols look for configuration.
    public record Names(String nacosOrganisation, String apolloOrganisation, String apolloEnvironment) {}

    /// Reads the dumps, and then the other files in their order.
    ///
    /// @throws IOException if a file is bad; the message has its name, and its line if it has lines
    public static InitialContent read(List<InitialPath> paths, Names names) throws IOException {
        var reader = new Reader(names);
        Map<InitialPath, List<InitialFile>> files = new LinkedHashMap<>();
        for (InitialPath path : paths) {
            files.put(path, InitialFile.list(path.path()));
        }
        reader.readDumps(files);
        for (var each : files.entrySet()) {
            for (InitialFile file : each.getValue()) {
                reader.read(file, each.getKey());
            }
        }
        return reader.result();
    }

    private static final class Reader {
        private final Names names;
        private final Inventory inventory = new Inventory();
        private final NacosFiles nacos = new NacosFiles(inventory);
        private final ApolloFiles apollo;
        private final Map<ByteString, InitialItem> keys = new LinkedHashMap<>();
        private final Map<String, TopicList.Topic> topics = new LinkedHashMap<>();
        private long bytes;

        Reader(Names names) {
            this.names = names;
            this.apollo = new ApolloFiles(names.apolloOrganisation(), inventory);
        }

        /// The scripts for one environment share a server, so one can fill the tables of another.
        void readDumps(Map<InitialPath, List<InitialFile>> files) throws IOException {
            Map<String, List<Path>> scripts = new LinkedHashMap<>();
            files.forEach((given, all) -> all.stream()
                    .filter(file -> file.format() == Format.SQL)
                    .forEach(file -> scripts.computeIfAbsent(given.namespace(), _ -> new ArrayList<>())
                            .add(file.path())));
            for (var each : scripts.entrySet()) {
                String environment = each.getKey();
                boolean hasTables = false;
                for (SqlDatabase database : DumpTables.read(each.getValue(), BYTES_MAX)) {
                    if (DumpTables.isOfNacos(database)) {
                        require(environment.isEmpty(), each.getValue().getFirst(), "a dump of Nacos");
                        nacos.addDump(database);
                    }
                    if (DumpTables.isOfApollo(database)) {
                        apollo.addDump(database, environment.isEmpty() ? names.apolloEnvironment() : environment);
                    }
                    hasTables |= DumpTables.isOfNacos(database) || DumpTables.isOfApollo(database);
                }
                if (!hasTables) {
                    throw new IOException(each.getValue().getFirst()
                            + (each.getValue().size() > 1 ? " and the other scripts have" : " has")
                            + " neither Nacos' table config_info nor Apollo's tables Namespace and Release: give the"
                            + " dump of such a database, such as ApolloConfigDB");
                }
            }
        }

        private static void require(boolean isUnplaced, Path file, String what) throws IOException {
            if (!isUnplaced) {
                throw new IOException(file + " is " + what + ", for which the names before the equals sign have no"
                        + " effect: give it without them");
            }
        }

        void read(InitialFile file, InitialPath given) throws IOException {
            Path path = file.path();
            bytes += file.format() == Format.SQL ? 0 : Files.size(path);
            if (bytes > BYTES_MAX) {
                throw new IOException(path + ": the files have more than " + (BYTES_MAX >> 20)
                        + " MiB: load them into the running cluster with `ctl migrate from`");
            }
            boolean hasNoNamespace = given.namespace().isEmpty();
            switch (file.format()) {
                case SQL -> require(given.group().isEmpty(), path, "a dump");
                case NACOS_EXPORT -> {
                    require(given.group().isEmpty(), path, "an export of Nacos with its own groups");
                    nacos.addExport(path, given.namespace(), BYTES_MAX);
                }
                case CONFIGURATION ->
                    nacos.addFile(
                            path,
                            given.namespace(),
                            given.group().isEmpty() ? NacosFiles.DEFAULT_GROUP : given.group());
                case APOLLO_EXPORT -> {
                    require(hasNoNamespace, path, "an export of Apollo");
                    apollo.addExport(path);
                }
                case CONSUL_EXPORT -> {
                    require(hasNoNamespace, path, "an export of Consul");
                    ConsulFiles.exportedKeys(path)
                            .forEach(key -> keys.put(key.item().getName(), key));
                }
                case TOPICS -> {
                    require(hasNoNamespace, path, "a list of topics");
                    TopicList.read(path)
                            .forEach(topic -> topics.put(topic.settings().name(), topic));
                }
            }
        }

        InitialContent result() throws IOException {
            List<InitialItem> items = new ArrayList<>(nacos.items(names.nacosOrganisation()));
            Map<ByteString, String> places = new LinkedHashMap<>();
            items.forEach(each -> places.put(each.item().getName(), each.place()));
            for (InitialItem each : apollo.items()) {
                if (places.get(each.item().getName()) instanceof String other) {
                    throw new IOException(each.place() + ": Nacos' file at " + other + " gets the same name in the"
                            + " cluster: give --nacos-organisation or --apollo-organisation");
                }
                items.add(each);
            }
            items.addAll(keys.values());
            return new InitialContent(List.copyOf(items), List.copyOf(topics.values()), inventory.notes());
        }
    }
}
