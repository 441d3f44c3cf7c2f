package io.althing.compatibility.apollo;

import io.althing.testkit.FreePorts;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.peer.ApolloServer;
import io.althing.testkit.peer.PeerJvm;
import io.althing.testkit.peer.PeerServers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Starts a complete Apollo whose `ApolloConfigDB` is in MariaDB, as a live migration needs it. No migration reads the
/// portal's own database, so that one is H2.
final class ApolloOnMariaDb {
    private ApolloOnMariaDb() {}

    static int port(DatabaseServer database) {
        return URI.create(database.url().substring("jdbc:".length())).getPort();
    }

    /// Creates the tables, and starts the config service, the admin service and the portal, in this order. The portal
    /// has the environment `DEV`, and needs no login.
    static PeerServers start(Path folder, DatabaseServer database) throws IOException, SQLException {
        String schema = Files.readString(PeerJvm.release("APOLLO_SCHEMA", "Apollo's file apolloconfigdb.sql"));
        Path portal = PeerJvm.release("APOLLO_PORTAL_JAR", "the jar in a release of apollo-portal");
        Path schemas = PeerJvm.release("APOLLO_H2_SCHEMAS", "Apollo's folder scripts/sql/profiles/h2-default");
        try (var connection = DriverManager.getConnection(database.url() + "&allowMultiQueries=true");
                var statement = connection.createStatement()) {
            statement.execute(schema.substring(0, schema.lastIndexOf(';')));
        }
        List<Integer> ports = FreePorts.take(3);
        List<String> ofServices = options(
                "spring.profiles.active=github,custom-defined-discovery",
                "spring.datasource.url=jdbc:mysql://127.0.0.1:" + port(database) + "/ApolloConfigDB?useSSL=false",
                "spring.datasource.username=althing",
                "spring.datasource.password=",
                "apollo.message-scan.interval=100",
                "apollo.app-namespace-cache-rebuild.interval=1",
                // The config service never loads the access keys, so that clients need not sign their requests.
                "apollo.access-key-cache-scan.interval=1000000",
                "apollo.config-service.url=http://127.0.0.1:" + ports.get(0),
                "apollo.admin-service.url=http://127.0.0.1:" + ports.get(1));
        List<String> ofPortal = options(
                "spring.datasource.url=jdbc:h2:mem:portal;DB_CLOSE_DELAY=-1;MODE=MySQL;IGNORECASE=TRUE"
                        + ";BUILTIN_ALIAS_OVERRIDE=TRUE;DATABASE_TO_UPPER=FALSE",
                "spring.jpa.hibernate.ddl-auto=none",
                "spring.sql.init.mode=always",
                "spring.sql.init.schema-locations=file:" + schemas.resolve("apolloportaldb.sql"),
                "spring.session.store-type=none",
                "api.readTimeout=60000",
                "dev_meta=http://127.0.0.1:" + ports.get(0));
        return new PeerServers(folder)
                .add(ports.get(0), ApolloServer.program(folder, ApolloServer.configJar(), ports.get(0), ofServices))
                .add(ports.get(1), ApolloServer.program(folder, ApolloServer.adminJar(), ports.get(1), ofServices))
                // The portal would consider the environment down if it started before these services.
                .awaitServing()
                .add(ports.get(2), ApolloServer.program(folder, portal, ports.get(2), ofPortal))
                .awaitServing();
    }

    private static List<String> options(String... properties) {
        // The portal writes an export in the default encoding.
        var options = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dfile.encoding=UTF-8"));
        List.of(properties).forEach(property -> options.add("-D" + property));
        return options;
    }
}
