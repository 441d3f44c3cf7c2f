package io.althing.protocol.consul.json;

import io.althing.feature.registry.state.model.Health;
import io.althing.protocol.consul.http.ApiException;
import java.util.Locale;

/// Consul's words for the health.
public final class HealthText {
    private HealthText() {}

    public static String of(Health health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    /// @param text also the short forms `pass`, `warn` and `fail`
    /// @throws ApiException if it is none of them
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
