package io.althing.protocol.nacos.wire;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads what a client says about itself, for the views of who uses what.
public final class ClientNames {
    /// The headers in which the versions of the client name their application.
    private static final List<String> APPLICATION = List.of("AppName", "Client-AppName", "app");

    private ClientNames() {}

    /// Returns the name of the application, or an empty string if the client has none. Clients send
    /// `unknown` unless the system property `project.name` is set.
    ///
    /// @param fields returns a header, label or parameter of the client, or null
    public static String application(Function<String, @Nullable String> fields) {
        for (String field : APPLICATION) {
            if (fields.apply(field) instanceof String name && !name.isEmpty() && !name.equals("unknown")) {
                return name;
            }
        }
        return "";
    }
}
