package io.althing.feature.registry.state.model;

import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Defines how and how often a check determines health.
///
/// @param target what is checked: a URL, `host:port`, `host:port/service` for gRPC, or
///     `node/instance` for an alias. For a script it is the id of the check, because only the agent
///     has the command. It is empty for other kinds
/// @param options options that depend on the kind: `method`, `body`, `tls-server-name`,
///     `tls-skip-verify`, `tls`, `disable-redirects`, `output-bytes-max`, and `header.NAME`
/// @param interval the time from one run to the next; for [CheckKind#TTL], the time without a
///     report after which the check is critical
/// @param timeout the time limit of one run
/// @param successesBeforePassing how many consecutive runs must succeed before the check is
///     passing; at least 1
/// @param failuresBeforeWarning how many consecutive runs must fail before the check is a warning;
///     at least 1
/// @param failuresBeforeCritical how many consecutive runs must fail before the check is critical;
///     at least 1
/// @param deregisterAfter the instance is removed once the check has been critical for this time;
///     zero for never
/// @param agent the node whose agent runs the check; empty if the members of the cluster run it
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
    /// The maximum size of the output of any check.
    @Limit(of = "output of a health check", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "it is cut")
    public static final int OUTPUT_BYTES_MAX = 4_096;

    /// The definition of a check that is never run. Its health changes only when a client reports
    /// it.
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

    /// Clamps a duration to what a timer supports: whole milliseconds from zero to 100 years.
    /// Stored definitions also pass through this method when they are decoded, so the range must
    /// never change.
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

    CheckDefinition with(String otherTarget, SortedMap<String, String> otherOptions) {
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

    /// Returns the target in a form that is safe to show: everything between the scheme and the
    /// last `@` is replaced by `***`. So much is hidden because a user name may be a token, and a
    /// password may contain an unescaped `/`, `?` or `#`.
    public String targetWithoutPassword() {
        return target.replaceFirst("(?s)^([A-Za-z][A-Za-z0-9+.-]*+://)?+.*@", "$1***@");
    }

    /// Returns the maximum size of the check's output in bytes. It is 4,096, unless the option
    /// `output-bytes-max` sets a lower value.
    public int outputBytesMax() {
        String given = options.getOrDefault("output-bytes-max", "");
        return given.matches("[1-9]\\d{0,3}") ? Math.min(Integer.parseInt(given), OUTPUT_BYTES_MAX) : OUTPUT_BYTES_MAX;
    }
}
