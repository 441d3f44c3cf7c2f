package io.althing.cli.migrate.apollo;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem;
import java.util.Locale;

/// Connects the commands of a live migration to the database of one of Apollo's environments.
public final class ApolloSystem extends SourceSystem {
    public ApolloSystem() {
        super("apollo", SourceDatabase.ADDRESS_LABEL);
    }

    @Override
    public MigrationSource open(Location location, CommonOptions options) {
        ConfigPrefix prefix = ConfigPrefix.parse(location.prefix(), ConfigPrefix.DEFAULT);
        if (!prefix.environment().equals(prefix.environment().toLowerCase(Locale.ROOT))) {
            throw CommandFailure.misused("Apollo's clients read only environments in lower case: change --prefix");
        }
        return new ApolloSource(SourceDatabase.of(location.address(), options), location, prefix, options::printNote);
    }
}
