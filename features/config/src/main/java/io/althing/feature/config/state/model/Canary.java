package io.althing.feature.config.state.model;

/// A release that some clients receive before the others.
///
/// @param name a name that is unique in the namespace. If several canaries match a client, the
///     first by name applies
/// @param release the release that has the canary's file
/// @param base the release that was current when the canary began; 0 if there was none. For
///     properties, the canary consists of its differences from this base, so later releases to all
///     clients reach its clients too
/// @param haltAfterFailures the canary is halted once this many clients report that they refuse it
///     or are unhealthy with it; 0 for never
/// @param promoteAtMillis when the canary is released to all clients, in steady time; 0
///     for never. That requires that at least one client has applied it by then and none has failed
/// @param haltReason why the canary was halted; empty while it is active. The clients of a halted
///     canary receive the same file as the other clients
public record Canary(
        String name,
        long release,
        long base,
        CanaryRule rule,
        int haltAfterFailures,
        long promoteAtMillis,
        String haltReason) {
    /// Returns a canary that only a request halts or promotes.
    public static Canary manual(String name, long release, long base, CanaryRule rule) {
        return new Canary(name, release, base, rule, 0, 0, "");
    }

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
