package io.althing.cli.migrate.services;

import io.althing.api.v1.Instance;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ServiceInstance;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.live.SourceKind;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.client.Althing;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/// A kind of old registry, with its own command-line options. It also translates between the
/// cluster's instances and those that the clients of this system see. Each command has its own
/// instance.
abstract class RegistrySystem extends SourceKind {
    private static final int KEEP_SECONDS_MAX = 3_600;
    private static final int INTERVAL_MILLIS_MAX = 5_000;

    /// The name of the system for people.
    final String title;

    private int keepSeconds = 120;
    private int intervalMillis = 1_000;

    RegistrySystem(String kind, String title) {
        super(kind, "URL,...");
        this.title = title;
    }

    @Override
    public void declareForFollower(Arguments arguments) {
        arguments.option(
                "--keep",
                "SECONDS",
                "how long copies last if the follower stops, or cannot read a registry; 120 by default",
                int.class,
                value -> keepSeconds = value);
        arguments.option(
                "--interval",
                "MILLIS",
                "the pause between two reads of the registries; 1000 by default",
                int.class,
                value -> intervalMillis = value);
    }

    @Override
    public Link link(SourceSystem.Location location, Althing althing, CommonOptions options) {
        if (intervalMillis < 1
                || intervalMillis > INTERVAL_MILLIS_MAX
                || keepSeconds > KEEP_SECONDS_MAX
                || keepSeconds * 1_000L < 4L * intervalMillis) {
            throw CommandFailure.misused("--interval must be from 1 to " + INTERVAL_MILLIS_MAX
                    + " ms, and --keep from four intervals to " + KEEP_SECONDS_MAX + " s");
        }
        return new ServiceLink(this, location, althing, options);
    }

    Duration keep() {
        return Duration.ofSeconds(keepSeconds);
    }

    Duration interval() {
        return Duration.ofMillis(intervalMillis);
    }

    /// Returns what `migrate check` says about all sources of this kind.
    abstract String limits();

    abstract BridgedRegistry open(String addresses, BridgeScope scope, CommonOptions options);

    /// Converts an instance of the cluster as if it were no copy. The result is empty if this
    /// system cannot have the instance.
    abstract Optional<Registration> fromCluster(
            ServiceInstance instance, boolean isInMaintenance, BridgeScope scope, BiConsumer<String, String> omissions);

    /// Converts an instance of the source, without its id, state and health.
    abstract Instance.Builder toCluster(Registration original);

    /// Returns the request that makes a persistent instance of the source an instance of the
    /// cluster, as if a client of this system had registered it there.
    RegisterInstanceRequest adoption(Registration persistent) {
        throw new IllegalStateException(title + " has no persistent instances");
    }
}
