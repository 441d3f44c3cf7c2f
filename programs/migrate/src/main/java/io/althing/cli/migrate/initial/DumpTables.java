package io.althing.cli.migrate.initial;

import io.althing.cli.migrate.sql.SqlDatabase;
import io.althing.cli.migrate.sql.SqlServer;
import io.althing.cli.migrate.sql.WantedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The tables of Nacos and Apollo that decide what their clients read. The definitions apply only
/// to a script that has data without `CREATE TABLE`.
public final class DumpTables {
    private static final String ID = "(id bigint AUTO_INCREMENT PRIMARY KEY, ";
    private static final String OF_NACOS = ") COLLATE utf8mb4_bin";
    private static final String FILE = ID + "data_id text NOT NULL, group_id text, tenant_id text DEFAULT '',"
            + " content longtext NOT NULL, UNIQUE KEY (data_id, group_id, tenant_id";
    private static final String OF_APOLLO = ID + "IsDeleted bit DEFAULT 0, DeletedAt bigint DEFAULT 0, ";
    private static final String NAMESPACE = "AppId text DEFAULT 'default', ClusterName text DEFAULT 'default',"
            + " NamespaceName text DEFAULT 'default'";

    public static final WantedTable FILES = WantedTable.of("config_info", "data_id content", FILE + ")" + OF_NACOS);
    public static final WantedTable BETAS = WantedTable.of("config_info_beta", "data_id", FILE + ")" + OF_NACOS);
    public static final WantedTable TAGS = WantedTable.of("config_info_tag", "data_id", FILE + ", tag_id)" + OF_NACOS);
    public static final WantedTable GRAYS =
            WantedTable.of("config_info_gray", "data_id", FILE + ", gray_name)" + OF_NACOS);
    public static final WantedTable TENANTS = WantedTable.of(
            "tenant_info", "kp", ID + "tenant_id text DEFAULT '', UNIQUE KEY (kp, tenant_id)" + OF_NACOS);

    public static final WantedTable DECLARATIONS = WantedTable.of(
            "AppNamespace", "AppId", OF_APOLLO + "IsPublic bit DEFAULT 0, UNIQUE KEY (AppId, Name, DeletedAt))");
    public static final WantedTable CLUSTERS = WantedTable.of(
            "Cluster", "AppId", OF_APOLLO + "ParentClusterId int DEFAULT 0, UNIQUE KEY (AppId, Name, DeletedAt))");
    public static final WantedTable NAMESPACES = WantedTable.of(
            "Namespace",
            "AppId NamespaceName",
            OF_APOLLO + NAMESPACE + ", UNIQUE KEY (AppId, ClusterName, NamespaceName, DeletedAt))");
    public static final WantedTable ITEMS =
            WantedTable.of("Item", "NamespaceId", OF_APOLLO + "NamespaceId int DEFAULT 0)");
    public static final WantedTable RELEASES =
            WantedTable.of("Release", "Configurations", OF_APOLLO + NAMESPACE + ", IsAbandoned bit DEFAULT 0)");
    public static final WantedTable GRAY_RULES =
            WantedTable.of("GrayReleaseRule", "BranchName", OF_APOLLO + NAMESPACE + ")");
    public static final WantedTable ACCESS_KEYS =
            WantedTable.of("AccessKey", "AppId Secret", OF_APOLLO + "IsEnabled bit DEFAULT 0)");

    private DumpTables() {}

    /// Runs scripts in their order on one server, and returns its databases.
    ///
    /// @param bytesMax the most memory for the rows
    public static List<SqlDatabase> read(List<Path> scripts, long bytesMax) throws IOException {
        var server = new SqlServer(
                List.of(
                        FILES,
                        BETAS,
                        TAGS,
                        GRAYS,
                        TENANTS,
                        DECLARATIONS,
                        CLUSTERS,
                        NAMESPACES,
                        ITEMS,
                        RELEASES,
                        GRAY_RULES,
                        ACCESS_KEYS),
                bytesMax);
        for (Path script : scripts) {
            server.run(script);
        }
        return server.databases();
    }

    /// Returns the scripts among some files.
    public static List<Path> scripts(List<InitialFile> files) {
        return files.stream()
                .filter(file -> file.format() == InitialFile.Format.SQL)
                .map(InitialFile::path)
                .toList();
    }

    public static boolean isOfNacos(SqlDatabase database) {
        return database.has(FILES);
    }

    /// Returns whether this is the database of Apollo's config service, and not that of its portal.
    public static boolean isOfApollo(SqlDatabase database) {
        return database.has(NAMESPACES) && database.has(RELEASES);
    }
}
