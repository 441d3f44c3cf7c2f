package io.althing.feature.registry.state.model;

import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// How and how often a check finds out the health.
///
/// @param target URL, `host:port`, `host:port/service` for gRPC, `node/instance` for an alias,
///     the ID of the check for a script, whose command only its agent has; empty for others
/// @param options of the kind: `method`, `body`, `tls-server-name`, `tls-skip-verify`, `tls`,
///     `disable-redirects`, `output-bytes-max`, and `header.NAME`
/// @param interval from one run to the next; for [CheckKind#TTL] the time after which it is critical
/// @param timeout of one run
/// @param successesBeforePassing how many runs in a row must succeed before it is passing; at least 1
/// @param failuresBeforeWarning how many must fail before it is warning; at least 1
/// @param failuresBeforeCritical how many must fail before it is critical; at least 1
/// @param deregisterAfter removes the instance once the check has been critical for this time; zero
///     for never
/// @param agent the node whose agent runs the check; empty if the members of the cluster do
public record CheckDefinition(
        CheckKind kind,
        String target,
        SortedMap<String, String> options,
        Duration interval,
        Duration timeout,
        int successesBeforePassing,
        int failuresBeforeWarning,
        int failuresBeforeCritical,
        Duration deregisterAfter,
        String agent) {
    /// The longest output of any check.
    @Limit(of = "output of a health check", unit = Limit.Unit.BYTES, beyond = "it is cut")
    public static final int OUTPUT_BYTES_MAX = 4_096;

    /// Changes only when it is reported.
    public static final CheckDefinition REPORTED = new CheckDefinition(
            CheckKind.REPORTED,
            "",
            Collections.emptySortedMap(),
            Duration.ZERO,
            Duration.ZERO,
            1,
            1,
            1,
            Duration.ZERO,
            "");

    public CheckDefinition {
        options = Copies.of(options);
        interval = inRange(interval);
        timeout = inRange(timeout);
        deregisterAfter = inRange(deregisterAfter);
    }

    /// Returns whole milliseconds from zero to a hundred years, which a timer can have. Stored data passes
    /// through here, so the range never changes.
    private static Duration inRange(Duration time) {
        Duration max = Duration.ofDays(36_500);
        return time.isNegative() ? Duration.ZERO : Duration.ofMillis((time.compareTo(max) > 0 ? max : time).toMillis());
    }

    CheckDefinition withOption(String name, String value) {
        var more = new TreeMap<>(options);
        more.put(name, value);
        return with(target, more);
    }

    CheckDefinition withoutSecrets() {
        var fewer = new TreeMap<>(options);
        fewer.keySet().removeIf(name -> name.equals("body") || name.startsWith("header."));
        return with(targetWithoutPassword(), fewer);
    }

    private CheckDefinition with(String otherTarget, SortedMap<String, String> otherOptions) {
        return new CheckDefinition(
                kind,
                otherTarget,
                otherOptions,
                interval,
                timeout,
                successesBeforePassing,
                failuresBeforeWarning,
                failuresBeforeCritical,
                deregisterAfter,
                agent);
    }

    /// The target for people to read: `***` stands for all between the scheme and the last `@`. A
    /// user's name may be a token, and a password may have `/`, `?` or `#` without an escape.
    public String targetWithoutPassword() {
        return target.replaceFirst("(?s)^([A-Za-z][A-Za-z0-9+.-]*+://)?+.*@", "$1***@");
    }

    /// The longest output that the check keeps, in bytes: 4,096 unless an option names fewer.
    public int outputBytesMax() {
        String given = options.getOrDefault("output-bytes-max", "");
        return given.matches("[1-9]\\d{0,3}") ? Math.min(Integer.parseInt(given), OUTPUT_BYTES_MAX) : OUTPUT_BYTES_MAX;
    }
}
