package io.althing.cli.zookeeper;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.HasArguments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options that select the ZooKeeper tree to read, which is either in a data directory or in a
/// running ensemble.
final class SourceOptions implements HasArguments {
    private @Nullable Path data;
    private @Nullable Path logs;
    private String hosts = "";
    private List<String> logins = List.of();

    @Override
    public void declare(Arguments arguments) {
        arguments
                .parameter(
                        "DATA_DIR",
                        "dataDir of a ZooKeeper server that is stopped, or a copy of it",
                        Path.class,
                        value -> data = value)
                .arity("0..1");
        arguments.option(
                "--log-dir", "DIR", "dataLogDir of the server, if it has one", Path.class, value -> logs = value);
        arguments.option("--from", "HOST:PORT,...", "servers of a running ensemble", value -> hosts = value);
        arguments.list(
                "--from-auth",
                "SCHEME:ID",
                "login at the ensemble, such as digest:super:PASSWORD; can be repeated",
                String.class,
                value -> logins = value);
    }

    ZnodeSource open(Duration timeout) throws IOException {
        if ((data == null) == hosts.isEmpty()) {
            throw CommandFailure.misused("give either DATA_DIR or --from");
        }
        return data == null ? connect(timeout) : ZooKeeperDataDirectory.read(data, logs == null ? data : logs);
    }

    Ensemble connect(Duration timeout) throws IOException {
        if (hosts.isEmpty() || data != null) {
            throw CommandFailure.misused("give servers of a running ensemble, such as --from zk1:2181,zk2:2181");
        }
        return connect(hosts, logins, timeout);
    }

    static Ensemble connect(String hosts, List<String> logins, Duration timeout) throws IOException {
        for (String login : logins) {
            if (login.indexOf(':') < 1) {
                throw CommandFailure.misused("--from-auth needs a scheme, such as digest:USER:PASSWORD");
            }
        }
        return Ensemble.connect(hosts, logins, timeout);
    }
}
