package io.althing.cli.migrate.nacos;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.TargetPort;

/// The options with which all commands reach a running Nacos.
public final class NacosLogin implements HasArguments {
    private String user = "nacos";
    private String contextPath = "/nacos";

    @Override
    public void declare(Arguments arguments) {
        arguments.option(
                "--from-user",
                "NAME",
                "user of Nacos, by default nacos; the password is read from $ALTHING_FROM_PASSWORD",
                value -> user = value);
        arguments.option(
                "--context-path", "PATH", "of the running Nacos; by default /nacos", value -> contextPath = value);
    }

    /// Returns a client for the servers whose addresses are separated by commas.
    public NacosApi open(String addresses, CommonOptions options) {
        return new NacosApi(
                new JsonServer(new TargetPort(options, "nacos", "http", 8848), addresses, options.timeout()),
                contextPath.replaceFirst("/$", ""),
                user,
                options.terminal().variable("ALTHING_FROM_PASSWORD"));
    }
}
