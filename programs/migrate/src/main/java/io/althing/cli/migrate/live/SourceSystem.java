package io.althing.cli.migrate.live;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.client.Althing;
import java.io.IOException;

/// The base class of the [SourceKind]s that copy stored items, such as etcd's keys or Nacos'
/// configuration. A subclass opens a [MigrationSource] for its system. The kinds that copy
/// registrations of services do not extend it.
public abstract class SourceSystem extends SourceKind {
    /// Where a migration copies from.
    ///
    /// @param migration the name of the migration, for the names of the follower's own items
    /// @param address the value of `--from`
    public record Location(String migration, String address, String prefix) {}

    protected SourceSystem(String kind, String addressLabel) {
        super(kind, addressLabel);
    }

    public abstract MigrationSource open(Location location, CommonOptions options) throws IOException;

    @Override
    public final Link link(Location location, Althing althing, CommonOptions options) throws IOException {
        return new ItemLink(kind(), location.prefix(), open(location, options), althing);
    }
}
