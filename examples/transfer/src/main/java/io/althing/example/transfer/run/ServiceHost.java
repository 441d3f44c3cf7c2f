package io.althing.example.transfer.run;

import io.althing.example.transfer.business.Service;
import io.althing.example.transfer.process.EffectLog;
import io.althing.example.transfer.process.EffectLog.Effects;
import io.althing.example.transfer.process.EffectLog.Part;
import io.althing.example.transfer.process.ServiceProcess;
import io.althing.testkit.FreePorts;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/// A service with its database and its process.
final class ServiceHost implements AutoCloseable {
    private final DatabaseServer database;
    private final int port;
    final ChildProcess process;

    private ServiceHost(DatabaseServer database, int port, ChildProcess process) {
        this.database = database;
        this.port = port;
        this.process = process;
    }

    /// Starts the database, creates its tables, and starts the process.
    static ServiceHost start(RunOptions options, Service service, DatabaseKind kind, Path folder)
            throws IOException, SQLException {
        int port = FreePorts.take(1).getFirst();
        DatabaseServer database = DatabaseServer.start(kind);
        List<String> arguments = List.of(
                "serve",
                options.scenario(),
                service.name(),
                database.url(),
                Integer.toString(port),
                Boolean.toString(options.isChaos()));
        ChildProcess process = new ChildProcess(folder.resolve(service.name() + ".log"), () -> arguments, _ -> {});
        ServiceHost host = new ServiceHost(database, port, process);
        try {
            ServiceProcess.createTables(service, database.url());
            process.start();
            return host;
        } catch (IOException | SQLException | RuntimeException e) {
            host.close();
            throw e;
        }
    }

    String url() {
        return "http://127.0.0.1:" + port + "/";
    }

    boolean isReachable() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(database.url());
    }

    void readJournal(Map<Part, Effects> all) throws SQLException {
        try (Connection connection = connect()) {
            EffectLog.read(connection, all);
        }
    }

    @Override
    public void close() throws IOException {
        process.close();
        database.close();
    }
}
