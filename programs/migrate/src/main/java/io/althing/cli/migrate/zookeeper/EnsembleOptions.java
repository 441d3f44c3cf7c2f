package io.althing.cli.migrate.zookeeper;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.PermanenceOption;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem;
import java.util.List;

/// The options with which commands connect to a running ZooKeeper ensemble.
public final class EnsembleOptions extends SourceSystem {
    private final PermanenceOption permanence = include(new PermanenceOption());
    private final Argument<List<String>> logins = repeatedOption(
            "--from-auth", "SCHEME:ID", "login at the ensemble, such as digest:super:PASSWORD; can be repeated");

    public EnsembleOptions() {
        super("zookeeper", "HOST:PORT,...");
    }

    @Override
    public void requireConsent() {
        permanence.require(
                "a running ZooKeeper does not show which nodes are containers or have a TTL, so after the switch"
                        + " their copies are never deleted");
    }

    @Override
    public MigrationSource open(Location location, CommonOptions options) {
        if (logins.get().stream().anyMatch(login -> login.indexOf(':') < 1)) {
            throw CommandFailure.misused("--from-auth needs a scheme, such as digest:USER:PASSWORD");
        }
        if (!location.prefix().matches("(/[^/]+)*")) {
            throw CommandFailure.misused(
                    "--prefix must be the path of a node, such as /app; omit it for the whole tree");
        }
        return new ZooKeeperSource(new Ensemble(location.address(), logins.get(), options.timeout()), location);
    }
}
