package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Health;
import java.nio.charset.StandardCharsets;

/// The result of one run of a health check.
///
/// @param output the response or the error, for people to read; it is truncated to 4 KiB
public record CheckResult(Health health, String output) {
    static final int OUTPUT_BYTES_MAX = CheckDefinition.OUTPUT_BYTES_MAX;

    public CheckResult {
        output = shortened(output, OUTPUT_BYTES_MAX);
    }

    CheckResult shortened(int bytesMax) {
        return new CheckResult(health, shortened(output, bytesMax));
    }

    private static String shortened(String output, int bytesMax) {
        byte[] bytes = output.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= bytesMax) {
            return output;
        }
        int end = bytesMax;
        // Do not cut in the middle of a UTF-8 character.
        while ((bytes[end] & 0xc0) == 0x80) {
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    static CheckResult passing(String output) {
        return new CheckResult(Health.PASSING, output);
    }

    static CheckResult critical(String output) {
        return new CheckResult(Health.CRITICAL, output);
    }
}
