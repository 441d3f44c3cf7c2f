package io.althing.testkit.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Starts Apollo's services from the jars in `APOLLO_JAR` and `APOLLO_ADMIN_JAR`.
public final class ApolloServer {
    private ApolloServer() {}

    public static Path configJar() throws IOException {
        return PeerJvm.release("APOLLO_JAR", "the jar in a release of apollo-configservice 2.5");
    }

    public static Path adminJar() throws IOException {
        return PeerJvm.release("APOLLO_ADMIN_JAR", "the jar in a release of apollo-adminservice 2.5");
    }

    public static String version() throws IOException {
        return PeerJvm.version(configJar());
    }

    /// Starts only the config service, with its cache, on a database in memory.
    ///
    /// @param items the JSON object that is released in each application's default namespace
    public static PeerServers withReleases(Path folder, List<String> applications, String items) throws IOException {
        List<String> inserts = applications.stream()
                .map(application -> """
                        INSERT INTO "Release" ("ReleaseKey", "Name", "AppId", "ClusterName", "NamespaceName",
                            "Configurations", "Comment", "DataChange_CreatedBy", "DataChange_CreatedTime")
                        VALUES ('%1$s', 'first', '%1$s', 'default', 'application', '%2$s', '', 'test', NOW());
                        """.formatted(application, items))
                .toList();
        List<String> options = List.of(
                "-Dspring.datasource.url=jdbc:h2:mem:apollo;MODE=MySQL;DB_CLOSE_DELAY=-1;DATABASE_TO_UPPER=FALSE",
                "-Dspring.jpa.hibernate.ddl-auto=create",
                "-Dspring.jpa.defer-datasource-initialization=true",
                "-Dspring.sql.init.data-locations=file:" + Files.write(folder.resolve("releases.sql"), inserts),
                "-Dconfig-service.cache.enabled=true");
        int port = FreePorts.take(1).getFirst();
        return new PeerServers(folder)
                .add(port, program(folder, configJar(), port, options))
                .awaitServing();
    }

    /// Starts the config service, the admin service and the portal, in this order, on empty H2
    /// databases. The portal has the environment `DEV`, and needs no login.
    public static PeerServers withPortal(Path folder) throws IOException {
        Path portal = PeerJvm.release("APOLLO_PORTAL_JAR", "the jar in a release of apollo-portal");
        Path schemas = PeerJvm.release("APOLLO_H2_SCHEMAS", "Apollo's folder scripts/sql/profiles/h2-default");
        List<Path> jars = List.of(configJar(), adminJar(), portal);
        List<Integer> ports = FreePorts.take(3);
        var servers = new PeerServers(folder);
        for (int i = 0; i < jars.size(); i++) {
            String database = i == 2 ? "apolloportaldb" : "apolloconfigdb";
            List<String> options = List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-Dh2.bindAddress=127.0.0.1",
                    "-Dspring.datasource.url=jdbc:h2:" + folder.resolve(database) + ";AUTO_SERVER=TRUE;MODE=MySQL"
                            + ";IGNORECASE=TRUE;BUILTIN_ALIAS_OVERRIDE=TRUE;DATABASE_TO_UPPER=FALSE",
                    "-Dspring.jpa.hibernate.ddl-auto=none",
                    // The admin service uses the tables that the config service has created.
                    "-Dspring.sql.init.mode=" + (i == 1 ? "never" : "always"),
                    "-Dspring.sql.init.schema-locations=file:" + schemas.resolve(database + ".sql"),
                    "-Dspring.session.store-type=none",
                    "-Dapollo.message-scan.interval=100",
                    "-Dapi.readTimeout=60000",
                    "-Ddev_meta=http://127.0.0.1:" + ports.get(0),
                    "-Dapollo.config-service.url=http://127.0.0.1:" + ports.get(0),
                    "-Dapollo.admin-service.url=http://127.0.0.1:" + ports.get(1));
            servers.add(ports.get(i), program(folder, jars.get(i), ports.get(i), options))
                    .awaitServing(i);
        }
        return servers;
    }

    /// Returns the command of one service, without starting it.
    ///
    /// @param jvmOptions must name the database, and override the defaults
    public static ChildProgram program(Path folder, Path jar, int port, List<String> jvmOptions) {
        return PeerJvm.springBoot(folder)
                .arguments("-Dserver.port=" + port, "-Dspring.profiles.active=custom-defined-discovery")
                .arguments("-Dlogging.file.name=" + folder.resolve("apollo-" + port + ".log"))
                .arguments(jvmOptions)
                .arguments("-jar", jar.toString());
    }
}
