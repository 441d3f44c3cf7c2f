package io.althing.cli.migrate.nacos;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem;
import java.util.List;
import java.util.stream.Collectors;

/// The options with which the commands of a live migration connect to Nacos and its database.
public final class NacosSystem extends SourceSystem {

    private final NacosLogin login = include(new NacosLogin());

    public NacosSystem() {
        super("nacos", "URL,...," + SourceDatabase.ADDRESS_LABEL);
    }

    @Override
    public MigrationSource open(Location location, CommonOptions options) {
        List<String> addresses = List.of(location.address().split(",", -1));
        SourceDatabase database = SourceDatabase.of(
                String.join(
                        ",",
                        addresses.stream().filter(SourceDatabase::isAddress).toList()),
                options);
        ConfigPrefix prefix = ConfigPrefix.parse(location.prefix(), "");
        if (prefix.environment().equals(NacosTables.PUBLIC)) {
            throw CommandFailure.misused("the public namespace is the environment `default` here: change --prefix");
        }
        String servers = addresses.stream()
                .filter(each -> !SourceDatabase.isAddress(each))
                .collect(Collectors.joining(","));
        if (servers.isEmpty()) {
            throw CommandFailure.misused("give Nacos' servers too, for the way back: --from " + addressLabel);
        }
        return new NacosSource(database, login.open(servers, options), location, prefix, options::printNote);
    }
}
