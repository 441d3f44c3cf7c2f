package io.althing.cli.migrate.nacos;

import static io.althing.cli.migrate.JsonServer.json;
import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.database.ConfigPrefix.DEFAULT;
import static io.althing.cli.migrate.database.SourceDatabase.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.MigratedConfig;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.database.SourceDatabase;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads files, gray releases and tenants from Nacos' database.
///
/// @param publicTenant the id of the public tenant in the tables. Nacos 3 also keeps copies under
///     the empty id, which older versions use
/// @param hasGrays whether the tables are those of Nacos 2.5 or later. Earlier versions do not
///     record changes of gray releases
/// @param dataKey the column for the key of an encrypted file, or a literal before Nacos 2.1
record NacosTables(SourceDatabase database, String publicTenant, boolean hasGrays, String dataKey) {
    static final String PUBLIC = "public";

    /// The cluster stores the name of a tenant as a file in this group.
    private static final String TENANT_GROUP = "@nacos";

    private static final String TENANT_FILE = "namespace";
    private static final String NAMES = "tenant_id, group_id, data_id";
    private static final int PAGE_BYTES_MAX = 8 << 20;

    /// The names of a file in the tables.
    record FileKey(String tenant, String group, String dataId) {
        static FileKey of(Row row) {
            return new FileKey(row.text(1), row.text(2), row.text(3));
        }

        boolean isOfTenant() {
            return group.equals(TENANT_GROUP) && dataId.equals(TENANT_FILE);
        }

        private String condition() {
            return "data_id = " + quoted(dataId) + " AND group_id = " + quoted(group) + " AND tenant_id = "
                    + quoted(tenant);
        }

        /// Nacos' columns cannot hold other characters, and a query with them would fail.
        private boolean isStorable() {
            return (tenant + group + dataId).chars().noneMatch(each -> Character.isSurrogate((char) each));
        }
    }

    static NacosTables of(SourceDatabase database, boolean isThirdVersion) throws IOException {
        if (!database.has("his_config_info", "nid")) {
            throw new IOException("the database has no table his_config_info: is it that of Nacos?");
        }
        return new NacosTables(
                database,
                isThirdVersion ? PUBLIC : "",
                database.has("his_config_info", "gray_name"),
                database.has("config_info", "encrypted_data_key") ? "encrypted_data_key" : "''");
    }

    String tenant(String environment) {
        return switch (environment) {
            case DEFAULT -> publicTenant;
            case "@" + DEFAULT -> DEFAULT;
            default -> environment;
        };
    }

    /// Returns the environment of the cluster that holds the files of a tenant.
    static String environment(String tenant, String publicTenant) {
        return tenant.equals(publicTenant) ? DEFAULT : tenant.equals(DEFAULT) ? "@" + DEFAULT : tenant;
    }

    /// Returns the names of the file in which the cluster stores the name of a tenant.
    static FileKey keyOfTenant(String tenant) {
        return new FileKey(tenant, TENANT_GROUP, TENANT_FILE);
    }

    static MigratedConfig.Builder configOfTenant(String name, String description) {
        var file = ConfigFile.newBuilder()
                .setFormat(ConfigFormat.TEXT)
                .setText(name)
                .putLabels(NacosFile.DESCRIPTION, description);
        return MigratedConfig.newBuilder().setRelease(file);
    }

    FileKey key(ConfigPrefix.Name name) {
        return new FileKey(tenant(name.environment()), name.application(), name.namespace());
    }

    /// Returns the names of a file in the cluster; null for a row that Nacos' clients cannot read.
    ConfigPrefix.@Nullable Name name(FileKey key) {
        String environment = environment(key.tenant(), publicTenant);
        return environment.isEmpty() || environment.equals(PUBLIC)
                ? null
                : new ConfigPrefix.Name(key.group(), environment, DEFAULT, key.dataId());
    }

    /// Returns the condition for the rows of a prefix.
    ///
    /// @param tenant the column or the expression for the tenant
    String condition(ConfigPrefix prefix, String tenant, String group) {
        return (prefix.environment().isEmpty() ? "TRUE" : tenant + " = " + quoted(tenant(prefix.environment())))
                + (prefix.application().isEmpty() ? "" : " AND " + group + " = " + quoted(prefix.application()));
    }

    private String files() {
        return "SELECT id, " + NAMES + ", content, type, app_name, " + dataKey + ", c_desc, c_use, effect, c_schema"
                + " FROM config_info WHERE";
    }

    /// Returns some rows of files whose ids are above `after`, in the order of their ids.
    List<Row> page(ConfigPrefix prefix, long after, int countMax) throws IOException {
        return database.first(
                files() + " id > " + after + " AND " + condition(prefix, "tenant_id", "group_id")
                        + " ORDER BY id LIMIT " + countMax,
                PAGE_BYTES_MAX);
    }

    private static List<String> conditions(Collection<FileKey> keys) {
        return keys.stream().filter(FileKey::isStorable).map(FileKey::condition).toList();
    }

    List<Row> files(Collection<FileKey> keys) throws IOException {
        return database.anyOf(files(), conditions(keys), "");
    }

    /// Returns the fields of a file's row that the cluster lacks, and that a publication must send
    /// again to keep them.
    static Map<String, String> notes(Row file) {
        return Map.of("desc", file.text(8), "use", file.text(9), "effect", file.text(10), "schema", file.text(11));
    }

    /// Returns the names of all files that have a gray release.
    List<FileKey> grayKeys() throws IOException {
        return hasGrays
                ? database.run("SELECT DISTINCT 0, " + NAMES + " FROM config_info_gray").stream()
                        .map(FileKey::of)
                        .toList()
                : List.of();
    }

    /// Returns files with their gray releases.
    ///
    /// @param grays the files whose gray releases are read
    Map<FileKey, MigratedConfig.Builder> configs(List<Row> files, Collection<FileKey> grays) throws IOException {
        Map<FileKey, MigratedConfig.Builder> configs = new LinkedHashMap<>();
        for (Row row : files) {
            configs.put(
                    FileKey.of(row),
                    MigratedConfig.newBuilder()
                            .setRelease(NacosFile.file(row.text(3), row.text(4), row.text(5), row.text(6), row.text(7)))
                            .setReason(row.text(8)));
        }
        for (Row row : database.anyOf(
                "SELECT id, " + NAMES
                        + ", content, gray_rule, app_name, encrypted_data_key FROM config_info_gray WHERE",
                hasGrays ? conditions(grays) : List.of(),
                "")) {
            var config = configs.computeIfAbsent(FileKey.of(row), _ -> MigratedConfig.newBuilder());
            JsonNode rule = json(row.text(5));
            String kind = text(rule, "type");
            if (kind.equals("beta") || kind.equals("tag")) {
                String type = config.getRelease().getLabelsOrDefault("type", "");
                ConfigFile file = NacosFile.file(row.text(3), row.text(4), type, row.text(6), row.text(7));
                config.addCanaries(NacosFile.canary(kind.equals("beta"), text(rule, "expr"), file));
            } else {
                config.setObstacle("has a gray release that is neither for addresses nor for a tag");
            }
        }
        return configs;
    }

    /// Returns the files in which the cluster stores the names of the tenants.
    Map<FileKey, MigratedConfig> tenants() throws IOException {
        Map<FileKey, MigratedConfig> tenants = new LinkedHashMap<>();
        for (Row row : database.run("SELECT tenant_id, tenant_name, tenant_desc FROM tenant_info WHERE kp = '1'"
                + " AND tenant_id NOT IN ('', 'public') ORDER BY tenant_id")) {
            tenants.put(
                    keyOfTenant(row.text(0)),
                    configOfTenant(row.text(1), row.text(2)).build());
        }
        return tenants;
    }

    /// Returns the statement that names a tenant, or deletes it if the content is null.
    static String tenantChange(String tenant, NacosFile.@Nullable Content content) {
        if (content == null) {
            return "DELETE FROM tenant_info WHERE kp = '1' AND tenant_id = " + quoted(tenant);
        }
        String fields = "tenant_name = " + quoted(content.text()) + ", tenant_desc = " + quoted(content.description())
                + ", gmt_modified = " + System.currentTimeMillis();
        return "INSERT INTO tenant_info SET kp = '1', create_source = 'nacos', tenant_id = " + quoted(tenant)
                + ", gmt_create = " + System.currentTimeMillis() + ", " + fields + " ON DUPLICATE KEY UPDATE " + fields;
    }

    /// Throws if a Nacos before 2.5 has a gray release in the prefix, which cannot be followed.
    void requireNoOldGrays(ConfigPrefix prefix) throws IOException {
        String rest = " WHERE " + condition(prefix, "tenant_id", "group_id");
        List<Row> found = hasGrays
                ? List.of()
                : database.run("SELECT data_id FROM config_info_beta" + rest
                        + " UNION SELECT data_id FROM config_info_tag" + rest + " LIMIT 1");
        if (!found.isEmpty()) {
            throw new IOException("the file " + found.getFirst().text(0) + " has a beta release or a tag, whose changes"
                    + " Nacos records only since 2.5: end it, or upgrade Nacos");
        }
    }
}
