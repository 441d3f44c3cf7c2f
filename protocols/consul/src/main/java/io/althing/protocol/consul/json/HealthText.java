package io.althing.protocol.consul.json;

import io.althing.feature.registry.state.model.Health;
import io.althing.protocol.consul.http.ApiException;
import java.util.Locale;

/// Converts a [Health] to and from Consul's statuses `passing`, `warning` and `critical`.
public final class HealthText {
    private HealthText() {}

    public static String of(Health health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    /// Parses a status. The short forms `pass`, `warn` and `fail` are accepted too.
    ///
    /// @throws ApiException if the text is not a status
    public static Health parse(String text) {
        return switch (text) {
            case "passing", "pass" -> Health.PASSING;
            case "warning", "warn" -> Health.WARNING;
            case "critical", "fail" -> Health.CRITICAL;
            default ->
                throw ApiException.badRequest(
                        "Invalid check status \"" + text + "\": it must be passing, warning or critical");
        };
    }
}
