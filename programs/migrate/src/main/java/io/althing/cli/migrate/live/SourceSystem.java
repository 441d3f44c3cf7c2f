package io.althing.cli.migrate.live;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.client.Althing;
import java.io.IOException;

/// A kind of source whose items are copied, such as keys.
public interface SourceSystem extends SourceKind {
    /// Where a migration copies from.
    ///
    /// @param migration the name of the migration, for the names of the follower's own items
    /// @param address the value of `--from`
    record Location(String migration, String address, String prefix) {}

    MigrationSource open(Location location, CommonOptions options) throws IOException;

    @Override
    default Link link(Location location, Althing althing, CommonOptions options) throws IOException {
        return new ItemLink(kind(), location.prefix(), open(location, options), althing);
    }
}
