package io.althing.feature.config.state.model;

/// A release that some clients get before the others.
///
/// @param name unique in the namespace. If several match a client, the first by name counts
/// @param release with the file
/// @param base the release that all clients had when it began; 0 for none. For properties, the
///     canary consists of the differences: later releases for all clients reach its clients, too
/// @param haltAfterFailures halted once this many clients report that they refuse it or are
///     unhealthy with it; 0 for never
/// @param promoteAtMillis when it is released for all clients, in milliseconds since 1970, if at
///     least one client has applied it by then and none has failed; 0 for never
/// @param haltReason empty while it runs. Once it is halted, its clients get what the others get
public record Canary(
        String name,
        long release,
        long base,
        CanaryRule rule,
        int haltAfterFailures,
        long promoteAtMillis,
        String haltReason) {
    public boolean isHalted() {
        return !haltReason.isEmpty();
    }

    public Canary withRule(CanaryRule other) {
        return new Canary(name, release, base, other, haltAfterFailures, promoteAtMillis, haltReason);
    }

    public Canary halted(String reason) {
        return new Canary(name, release, base, rule, haltAfterFailures, promoteAtMillis, reason);
    }
}
