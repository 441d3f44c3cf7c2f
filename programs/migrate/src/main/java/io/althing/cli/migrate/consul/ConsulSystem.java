package io.althing.cli.migrate.consul;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem;
import java.time.Duration;
import java.util.regex.Pattern;

/// Connects the commands of a live migration to Consul.
public final class ConsulSystem extends SourceSystem {
    /// Consul redirects a path that is not in its shortest form, and refuses unprintable
    /// characters.
    private static final Pattern NO_URL =
            Pattern.compile("(^|/)(/|\\.\\.?(/|\\z))|[\\p{C}\\p{Zl}\\p{Zp}\\x{FFFD}]|[\\p{Zs}&&[^ ]]");

    /// Consul builds a list of a million keys before it sends the first byte.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Returns whether Consul's HTTP API accepts a path that ends with this name.
    public static boolean hasUrl(String name) {
        return !NO_URL.matcher(name).find();
    }

    public ConsulSystem() {
        super("consul", "URL,...");
    }

    @Override
    public MigrationSource open(Location location, CommonOptions options) {
        var http = new JsonServer(new TargetPort(options, "consul", "http", 8500), location.address(), TIMEOUT);
        return new ConsulSource(new ConsulHttp(http, options.terminal().variable("ALTHING_FROM_PASSWORD")), location);
    }
}
