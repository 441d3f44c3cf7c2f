package io.althing.client.config;

import io.althing.api.v1.ConfigNamespace;
import java.util.List;

/// The name of a namespace. A namespace is one configuration file that is released and read as a
/// whole. Each part of the name has 1 to 256 characters, without slashes or control characters.
///
/// @param environment the deployment stage, such as `production`
/// @param cluster a part of the environment that can have its own values, such as a data centre. If
///     it has none, the values of the cluster `default` apply.
public record ConfigName(String organisation, String application, String environment, String cluster, String name) {
    private static final String DEFAULT = "default";
    private static final int LENGTH_MAX = 256;
    private static final int PARTS = 5;

    public ConfigName {
        for (String each : List.of(organisation, application, environment, cluster, name)) {
            if (each.isEmpty()
                    || each.length() > LENGTH_MAX
                    || each.chars().anyMatch(letter -> letter == '/' || Character.isISOControl(letter))) {
                throw new IllegalArgumentException("the names of a namespace must have 1 to " + LENGTH_MAX
                        + " characters, without slashes and control characters, not \"" + each + "\"");
            }
        }
    }

    /// Returns the name of a namespace in the default organisation, environment and cluster.
    public static ConfigName of(String application, String name) {
        return new ConfigName(DEFAULT, application, DEFAULT, DEFAULT, name);
    }

    public ConfigName organisation(String other) {
        return new ConfigName(other, application, environment, cluster, name);
    }

    public ConfigName environment(String other) {
        return new ConfigName(organisation, application, other, cluster, name);
    }

    public ConfigName cluster(String other) {
        return new ConfigName(organisation, application, environment, other, name);
    }

    /// Returns the five parts joined by slashes. Permissions and the audit log use this form.
    public String path() {
        return String.join("/", organisation, application, environment, cluster, name);
    }

    /// Parses a name in the form that [#path] returns.
    ///
    /// @throws IllegalArgumentException unless the path has five valid parts
    public static ConfigName parse(String path) {
        String[] parts = path.split("/", -1);
        if (parts.length != PARTS) {
            throw new IllegalArgumentException(
                    "must be organisation/application/environment/cluster/name, not \"" + path + "\"");
        }
        return new ConfigName(parts[0], parts[1], parts[2], parts[3], parts[4]);
    }

    ConfigNamespace toWire() {
        return ConfigNamespace.newBuilder()
                .setOrganisation(organisation)
                .setApplication(application)
                .setEnvironment(environment)
                .setCluster(cluster)
                .setName(name)
                .build();
    }

    /// Returns the [#path].
    @Override
    public String toString() {
        return path();
    }
}
