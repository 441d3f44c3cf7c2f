package io.althing.cli.migrate.database;

import com.google.protobuf.ByteString;
import io.althing.cli.command.CommandFailure;
import java.util.List;

/// The part of the cluster's configuration that a migration fills. `--prefix` gives it as
/// `ORGANISATION/ENVIRONMENT/APPLICATION`, and may end after any of these names.
///
/// @param environment empty for all environments
/// @param application empty for all applications
public record ConfigPrefix(String organisation, String environment, String application) {
    public static final String DEFAULT = "default";

    /// The names of a namespace below the organisation.
    public record Name(String application, String environment, String cluster, String namespace) {
        public static Name of(ByteString item) {
            List<String> names = List.of(item.toStringUtf8().split("/", 5));
            return new Name(names.get(1), names.get(2), names.get(3), names.get(4));
        }
    }

    /// Parses a prefix.
    ///
    /// @param environment the environment if the prefix has none
    public static ConfigPrefix parse(String prefix, String environment) {
        if (!prefix.matches("|[^/]+(/[^/]+){0,2}")) {
            throw CommandFailure.misused(
                    "--prefix must be ORGANISATION, ORGANISATION/ENVIRONMENT or ORGANISATION/ENVIRONMENT/APPLICATION");
        }
        String[] names = (prefix.isEmpty() ? DEFAULT : prefix).split("/", -1);
        return new ConfigPrefix(names[0], names.length > 1 ? names[1] : environment, names.length > 2 ? names[2] : "");
    }

    public boolean includes(Name name) {
        return (environment.isEmpty() || environment.equals(name.environment()))
                && (application.isEmpty() || application.equals(name.application()));
    }

    /// Returns the name of a namespace's item.
    public ByteString item(Name name) {
        return ByteString.copyFromUtf8(String.join(
                "/", organisation, name.application(), name.environment(), name.cluster(), name.namespace()));
    }
}
