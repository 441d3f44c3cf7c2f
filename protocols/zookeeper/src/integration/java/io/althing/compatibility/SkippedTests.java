package io.althing.compatibility;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Skips the tests in `skipped-tests.txt`, and with the short list of tests also those in
/// `long-tests.txt`, with the reasons there. JUnit finds this class as a service, because the
/// skipped tests are in libraries.
public final class SkippedTests implements ExecutionCondition {
    private static final Map<String, String> REASONS = read();

    private static Map<String, String> read() {
        Map<String, String> reasons = read("/skipped-tests.txt");
        if (!System.getProperty("zookeeper.tests", "short").equals("all")) {
            reasons.putAll(read("/long-tests.txt"));
        }
        return reasons;
    }

    /// Each line has a class or `class#method`, and the reason.
    private static Map<String, String> read(String file) {
        Map<String, String> reasons = new TreeMap<>();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                Objects.requireNonNull(SkippedTests.class.getResourceAsStream(file)), StandardCharsets.UTF_8))) {
            lines.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> {
                        String[] parts = line.split(" +", 2);
                        reasons.put(parts[0], parts[1]);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return reasons;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String type = context.getTestClass().map(Class::getSimpleName).orElse("");
        // Other classes can inherit a test.
        String reason = context.getTestMethod()
                .map(method -> REASONS.get(method.getDeclaringClass().getSimpleName() + "#" + method.getName()))
                .orElse(REASONS.get(type));
        return reason == null
                ? ConditionEvaluationResult.enabled("")
                : ConditionEvaluationResult.disabled("listed as skipped: " + reason);
    }
}
