package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Health;
import io.althing.platform.encoding.Utf8Text;

/// The result of one run of a health check.
///
/// @param output the response or the error, for people to read; it is truncated to 4 KiB
public record CheckResult(Health health, String output) {
    static final int OUTPUT_BYTES_MAX = CheckDefinition.OUTPUT_BYTES_MAX;

    public CheckResult {
        output = Utf8Text.cut(output, OUTPUT_BYTES_MAX);
    }

    CheckResult shortened(int bytesMax) {
        return new CheckResult(health, Utf8Text.cut(output, bytesMax));
    }

    static CheckResult passing(String output) {
        return new CheckResult(Health.PASSING, output);
    }

    static CheckResult critical(String output) {
        return new CheckResult(Health.CRITICAL, output);
    }
}
