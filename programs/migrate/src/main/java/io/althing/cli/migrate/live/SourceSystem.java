package io.althing.cli.migrate.live;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.client.Althing;
import java.io.IOException;

/// A kind of source whose items are copied, such as keys.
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
