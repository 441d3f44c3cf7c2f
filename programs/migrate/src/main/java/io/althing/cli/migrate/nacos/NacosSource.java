package io.althing.cli.migrate.nacos;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigratedConfig;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.database.ConfigPrefix;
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
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.live.SourceSystem.Location;
import io.althing.cli.migrate.nacos.NacosTables.FileKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration of Nacos as the source of a live migration. It is read from Nacos' database,
/// and written through Nacos' API.
final class NacosSource extends DatabaseSource {
    private static final int PAGE_FILES = 1_000;
    private static final int WRITERS = 8;

    private final NacosApi api;
    private volatile @Nullable NacosTables tables;

    NacosSource(
            SourceDatabase database, NacosApi api, Location location, ConfigPrefix prefix, Consumer<String> warnings) {
        super(database, location, prefix, warnings);
        this.api = api;
    }

    private NacosTables tables() throws IOException {
        NacosTables known =
                tables instanceof NacosTables found ? found : NacosTables.of(database, api.isThirdVersion());
        tables = known;
        return known;
    }

    @Override
    public void check(Findings findings) throws IOException {
        api.check(findings);
        checkDatabase(findings, "tenant_info");
        NacosTables nacos = tables();
        try {
            nacos.requireNoOldGrays(prefix);
        } catch (IOException e) {
            findings.add(Level.ERROR, String.valueOf(e.getMessage()));
        }
        String rows = " WHERE " + nacos.condition(prefix, "tenant_id", "group_id");
        count(findings, Level.WARNING, "config_tags_relation" + rows, "the console's tags of files are not copied");
        count(
                findings,
                Level.WARNING,
                "config_info" + rows + " AND CONCAT_WS('', c_use, effect, c_schema) <> ''",
                "the fields use, effect and schema of files are not copied");
        count(
                findings,
                Level.NOTE,
                "config_info" + rows + " AND c_desc <> ''",
                "descriptions of files become the reasons of releases: they move only with a change of the file,"
                        + " and not back");
        count(findings, Level.WARNING, "his_config_info" + rows, "the history is not copied");
        count(findings, Level.WARNING, "tenant_capacity WHERE quota > 0", "quotas of namespaces are not copied");
        count(findings, Level.WARNING, "group_capacity WHERE quota > 0", "quotas of groups are not copied");
        if (database.has("users", "username")) {
            count(findings, Level.WARNING, "users", "users and roles are not copied: create them with `ctl user`");
        }
        if (database.has("config_info_aggr", "datum_id")) {
            count(
                    findings,
                    Level.WARNING,
                    "config_info_aggr" + rows,
                    "aggregated files are copied without their parts");
        }
        if (prefix.environment().isEmpty()) {
            findings.add(
                    Level.NOTE, "until the switch, all configuration here is read-only, also of other organisations");
        }
    }

    @Override
    public String difference(MigrationItem active, MigrationItem passive) {
        return NacosFile.of(active.getConfig()).difference(NacosFile.of(passive.getConfig()), keepsToml());
    }

    /// Returns whether this is Nacos 3. The version is known once an item has been read.
    private boolean keepsToml() {
        return tables instanceof NacosTables known && known.publicTenant().equals(NacosTables.PUBLIC);
    }

    private FileKey key(ByteString name) throws IOException {
        return tables().key(ConfigPrefix.Name.of(name));
    }

    @Override
    public Scan scan() throws IOException {
        NacosTables nacos = tables();
        Set<FileKey> grays = new HashSet<>(nacos.grayKeys());
        // Tenants and files with gray releases are read by their names. The latter may have no other row.
        Deque<List<ByteString>> named = new ArrayDeque<>(Items.split(
                Stream.concat(nacos.tenants().keySet().stream(), grays.stream())
                        .flatMap(key -> Stream.ofNullable(nacos.name(key)))
                        .filter(prefix::includes)
                        .map(prefix::item)
                        .toList(),
                100));
        return new Scan() {
            private long after;
            private int countMax = PAGE_FILES;

            @Override
            public List<MigrationItem> next() throws IOException {
                List<MigrationItem> items = new ArrayList<>();
                while (items.isEmpty() && !named.isEmpty()) {
                    read(named.removeFirst()).stream()
                            .filter(item -> !item.getAbsent())
                            .forEach(items::add);
                }
                while (items.isEmpty()) {
                    List<Row> rows = nacos.page(prefix, after, countMax);
                    if (rows.isEmpty()) {
                        break;
                    }
                    after = rows.getLast().number(0);
                    countMax = Math.min(PAGE_FILES, 2 * rows.size());
                    nacos.configs(rows, List.of()).forEach((key, config) -> {
                        if (!grays.contains(key)
                                && nacos.name(key) instanceof ConfigPrefix.Name name
                                && prefix.includes(name)) {
                            items.add(item(prefix.item(name), config));
                        }
                    });
                }
                return items;
            }
        };
    }

    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        return read(names, new HashMap<>());
    }

    /// Reads items, and puts the rows of their files into `files`.
    private List<MigrationItem> read(List<ByteString> names, Map<FileKey, Row> files) throws IOException {
        NacosTables nacos = tables();
        List<FileKey> keys =
                names.stream().map(ConfigPrefix.Name::of).map(nacos::key).toList();
        List<Row> rows = nacos.files(keys);
        rows.forEach(row -> files.put(FileKey.of(row), row));
        Map<FileKey, MigratedConfig.Builder> configs = nacos.configs(rows, keys);
        if (keys.stream().anyMatch(FileKey::isOfTenant)) {
            nacos.tenants().forEach((key, config) -> configs.put(key, config.toBuilder()));
        }
        List<MigrationItem> items = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            // The environment `public` has no tenant. Its name must not be taken for that of the public tenant.
            boolean exists = ConfigPrefix.Name.of(names.get(i)).equals(nacos.name(keys.get(i)));
            items.add(
                    exists && configs.get(keys.get(i)) instanceof MigratedConfig.Builder config
                            ? item(names.get(i), config)
                            : Items.absent(names.get(i)));
        }
        return items;
    }

    @Override
    protected Map<ByteString, String> store(List<MigrationItem> items) throws IOException {
        Map<ByteString, String> obstacles = new ConcurrentHashMap<>();
        List<MigrationItem> written = new ArrayList<>();
        gate.withTickets(tickets -> written.addAll(publishAll(items, tickets, obstacles)));
        // Nacos reports success for some writes that it has changed or ignored. This also finds the write of a client
        // that has copied a ticket, because the tickets are no longer valid.
        List<MigrationItem> after = read(Items.names(written));
        for (int i = 0; i < written.size(); i++) {
            if (!difference(written.get(i), after.get(i)).isEmpty()) {
                obstacles.putIfAbsent(written.get(i).getName(), "differs from what Nacos has stored for it");
            }
        }
        return obstacles;
    }

    /// Writes the items that differ in Nacos, and returns them.
    private List<MigrationItem> publishAll(
            List<MigrationItem> items, UnaryOperator<String> tickets, Map<ByteString, String> obstacles)
            throws IOException {
        Map<FileKey, Row> files = new HashMap<>();
        List<MigrationItem> before = read(Items.names(items), files);
        List<Callable<Boolean>> writes = new ArrayList<>();
        List<MigrationItem> written = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            ByteString name = items.get(i).getName();
            FileKey key = key(name);
            NacosFile wanted = NacosFile.of(items.get(i).getConfig());
            NacosFile found = NacosFile.of(before.get(i).getConfig());
            if (wanted.difference(found, keepsToml()).isEmpty()) {
                continue;
            }
            String obstacle = obstacle(name, wanted);
            if (!obstacle.isEmpty()) {
                obstacles.put(name, obstacle);
                continue;
            }
            written.add(items.get(i));
            if (key.isOfTenant()) {
                nameTenant(key, wanted, reason -> obstacles.put(name, reason));
            } else {
                Map<String, String> notes = files.get(key) instanceof Row row ? NacosTables.notes(row) : Map.of();
                // Nacos records the ticket as the address of its client. The trigger reads it there.
                String writer = tickets.apply(String.join("/", key.tenant(), key.group(), key.dataId()));
                writes.add(() -> publish(key, writer, wanted, found, notes, reason -> obstacles.put(name, reason)));
            }
        }
        Waits.all(writes, WRITERS);
        return written;
    }

    private String obstacle(ByteString name, NacosFile wanted) throws IOException {
        FileKey key = key(name);
        if (!wanted.obstacle().isEmpty()) {
            return wanted.obstacle();
        }
        if (!ConfigPrefix.Name.of(name).equals(tables().name(key))) {
            return "is in an environment for which Nacos has no namespace";
        }
        if (wanted.grays().values().stream().anyMatch(gray -> !gray.rule().matches("[!-~]+"))) {
            return "has a canary whose addresses or labels Nacos cannot store";
        }
        return wanted.grays().isEmpty() || tables().hasGrays() ? "" : "has a canary, which needs Nacos 2.5";
    }

    private void nameTenant(FileKey key, NacosFile wanted, Consumer<String> rejected) throws IOException {
        try {
            gate.transaction(connection -> connection.run(NacosTables.tenantChange(key.tenant(), wanted.main())));
        } catch (SqlException e) {
            if (!e.isAboutData()) {
                throw e;
            }
            rejected.accept("is rejected (" + e.getMessage() + ")");
        }
    }

    private boolean publish(
            FileKey key,
            String writer,
            NacosFile wanted,
            NacosFile found,
            Map<String, String> notes,
            Consumer<String> rejected)
            throws IOException {
        try {
            if (!wanted.hasSameMain(found, keepsToml()) || !found.obstacle().isEmpty()) {
                Map<String, String> fields = new TreeMap<>();
                if (wanted.main() instanceof NacosFile.Content main) {
                    fields.putAll(notes);
                    fields.putAll(content(main.text(), main.dataKey()));
                    fields.putAll(Map.of("type", main.type(), "appName", main.app()));
                }
                api.write(fields.isEmpty() ? "DELETE" : "POST", key, writer, fields);
            }
            publishGrays(key, writer, wanted, found);
            return true;
        } catch (JsonServer.Refused e) {
            // These statuses mean an invalid name or content, a content that is too large, and a full quota.
            if (!List.of(400, 413, 429).contains(e.status())) {
                throw e;
            }
            rejected.accept("is rejected (" + e.getMessage() + ")");
            return false;
        }
    }

    private static Map<String, String> content(String text, String dataKey) {
        return Map.of("content", text, "encryptedDataKey", dataKey);
    }

    private void publishGrays(FileKey key, String writer, NacosFile wanted, NacosFile found) throws IOException {
        for (var gray : found.grays().entrySet()) {
            if (!wanted.grays().containsKey(gray.getKey())) {
                // Nacos 3 expects the name of the gray release in place of the tag.
                String tag =
                        api.isThirdVersion() ? gray.getKey() : gray.getValue().rule();
                boolean isBeta = gray.getKey().equals(NacosFile.BETA);
                api.write("DELETE", key, writer, isBeta ? Map.of("beta", "true") : Map.of("tag", tag));
            }
        }
        for (var entry : wanted.grays().entrySet()) {
            NacosFile.Gray gray = entry.getValue();
            if (!gray.equals(found.grays().get(entry.getKey()))) {
                Map<String, String> fields = new TreeMap<>(content(gray.text(), gray.dataKey()));
                fields.put(entry.getKey().equals(NacosFile.BETA) ? "betaIps" : "tag", gray.rule());
                api.write("POST", key, writer, fields);
            }
        }
    }

    /// Each change of a file adds a row to the history in the same transaction, so one trigger
    /// rejects them all.
    @Override
    protected List<Trigger> triggers() throws IOException {
        NacosTables nacos = tables();
        String fence =
                WriteGate.fenceOfTicket("NEW.src_ip", "CONCAT_WS('/', NEW.tenant_id, NEW.group_id, NEW.data_id)");
        String ofFile = nacos.condition(prefix, "NEW.tenant_id", "NEW.group_id");
        List<Trigger> triggers = new ArrayList<>(List.of(new Trigger("his_config_info", "INSERT", ofFile, fence)));
        for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
            String tenant = (event.equals("DELETE") ? "OLD" : "NEW") + ".tenant_id";
            triggers.add(new Trigger(
                    "tenant_info", event, nacos.condition(prefix, tenant, "'@nacos'"), WriteGate.OWN_FENCE));
        }
        if (!nacos.hasGrays()) {
            triggers.add(new Trigger("config_info_beta", "INSERT", ofFile, "NULL"));
            triggers.add(new Trigger("config_info_tag", "INSERT", ofFile, "NULL"));
        }
        return triggers;
    }

    /// Nacos' clients compare only MD5 sums, so there is no number that must keep growing.
    @Override
    public long number() {
        return 0;
    }

    @Override
    public long advancePast(long number) {
        return 0;
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        return new HistoryFeed(tables(), prefix, position);
    }

    @Override
    public void close() {
        super.close();
        api.close();
    }
}
