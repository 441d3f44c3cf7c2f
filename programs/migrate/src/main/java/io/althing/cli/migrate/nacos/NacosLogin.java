package io.althing.cli.migrate.nacos;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.TargetPort;

/// The options with which all commands reach a running Nacos.
public final class NacosLogin extends ArgumentGroup {
    private final Argument<String> user = option(
            "--from-user",
            "NAME",
            "user of Nacos, by default nacos; the password is read from $ALTHING_FROM_PASSWORD",
            "nacos");
    private final Argument<String> contextPath =
            option("--context-path", "PATH", "of the running Nacos; by default /nacos", "/nacos");

    /// Returns a client for the servers whose addresses are separated by commas.
    public NacosApi open(String addresses, CommonOptions options) {
        return new NacosApi(
                new JsonServer(new TargetPort(options, "nacos", "http", 8848), addresses, options.timeout()),
                contextPath.get().replaceFirst("/$", ""),
                user.get(),
                options.terminal().variable("ALTHING_FROM_PASSWORD"));
    }
}
