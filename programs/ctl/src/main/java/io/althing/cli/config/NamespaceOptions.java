package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.HasArguments;
import io.althing.client.config.ConfigName;

/// The options that identify one namespace: `--org`, `--app`, `--env`, `--cluster` and
/// `--namespace`.
final class NamespaceOptions implements HasArguments {
    private String organisation = "default";
    private String application = "";
    private String environment = "default";
    private String cluster = "default";
    private String namespace = "application";

    @Override
    public void declare(Arguments arguments) {
        arguments.option("--org", "NAME", "organisation; `default` by default", value -> organisation = value);
        arguments
                .option("--app", "NAME", "application", value -> application = value)
                .required(true);
        arguments.option("--env", "NAME", "environment; `default` by default", value -> environment = value);
        arguments.option("--cluster", "NAME", "cluster; `default` by default", value -> cluster = value);
        arguments.option("-n,--namespace", "NAME", "namespace; `application` by default", value -> namespace = value);
    }

    boolean isGiven() {
        return !application.isEmpty();
    }

    ConfigName name() {
        return new ConfigName(organisation, application, environment, cluster, namespace);
    }
}
