package io.althing.example.transfer.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.CallHandler;
import io.althing.client.transaction.HttpCalls;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.jdbc.JdbcBarrier;
import io.althing.client.transaction.jdbc.JdbcSchema;
import io.althing.example.transfer.business.Service;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/// A process with one service: it receives calls over HTTP and works in its own database.
public final class ServiceProcess {
    /// The longest time by which a call is delayed when unreliable calls are simulated.
    public static final Duration DELAY_MAX = UnreliableCalls.DELAY_MAX;

    private static final int CONNECTIONS = 8;

    private ServiceProcess() {}

    /// Creates the tables of the service, and those of its barrier.
    public static void createTables(Service service, String database) throws SQLException {
        try (HikariDataSource dataSource = open(database)) {
            JdbcSchema.create(dataSource);
            try (Connection connection = dataSource.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute(EffectLog.TABLE);
                for (String each : service.schema()) {
                    statement.execute(each);
                }
            }
        }
    }

    private static HikariDataSource open(String database) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(database);
        config.setMaximumPoolSize(CONNECTIONS);
        // At its default isolation level, MariaDB locks the gaps between the barrier's rows, so calls would block
        // each other.
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        return new HikariDataSource(config);
    }

    /// Starts the service's HTTP server, which runs until the process ends.
    ///
    /// @param database the JDBC URL of the service's database
    /// @param isUnreliable whether to simulate lost, repeated and delayed calls
    public static void serve(Service service, String database, int port, boolean isUnreliable) throws IOException {
        CallHandler handler = handler(service, open(database));
        CallHandler reached = isUnreliable ? new UnreliableCalls(handler) : handler;
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> respond(exchange, reached));
        server.start();
    }

    /// Returns a handler that runs each call through a [JdbcBarrier], so that a repeated call takes
    /// effect only once.
    private static CallHandler handler(Service service, DataSource dataSource) {
        JdbcBarrier barrier = new JdbcBarrier(dataSource);
        return call -> barrier.run(call, connection -> execute(service, connection, call));
    }

    private static Reply execute(Service service, Connection connection, Call call) throws SQLException {
        EffectLog.add(connection, call);
        return service.execute(connection, call);
    }

    private static void respond(HttpExchange exchange, CallHandler handler) throws IOException {
        try (exchange) {
            HttpCalls.Response response = HttpCalls.serve(
                    exchange.getRequestHeaders()::getFirst,
                    exchange.getRequestBody().readAllBytes(),
                    handler);
            byte[] body = response.body().toArray();
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write(body);
            }
        }
    }
}
