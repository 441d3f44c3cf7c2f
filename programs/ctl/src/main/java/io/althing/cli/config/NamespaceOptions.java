package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.client.config.ConfigName;

/// The options that identify one namespace: `--org`, `--app`, `--env`, `--cluster` and
/// `--namespace`.
final class NamespaceOptions extends ArgumentGroup {
    private final Argument<String> organisation =
            option("--org", "NAME", "organisation; `default` by default", "default");
    private final Argument<String> application = requiredOption("--app", "NAME", "application");
    private final Argument<String> environment =
            option("--env", "NAME", "environment; `default` by default", "default");
    private final Argument<String> cluster = option("--cluster", "NAME", "cluster; `default` by default", "default");
    private final Argument<String> namespace =
            option("-n,--namespace", "NAME", "namespace; `application` by default", "application");

    boolean isGiven() {
        return application.isPresent() && !application.get().isEmpty();
    }

    ConfigName name() {
        return new ConfigName(organisation.get(), application.get(), environment.get(), cluster.get(), namespace.get());
    }
}
