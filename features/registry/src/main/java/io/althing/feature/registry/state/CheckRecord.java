package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Health;
import io.althing.platform.state.Row;

/// The stored form of a [Check].
///
/// @param reported the health that was last reported. It differs from the check's health while the
///     check is kept critical because it is flapping
/// @param changeRevision the revision of the check's last change. The row's own revision cannot be
///     used, because it also changes when the timer is replaced
record CheckRecord(Check check, Health reported, long changeRevision) {
    static Check withResult(Check check, Health health, String output) {
        return check.withResult(health, output);
    }

    /// Returns the check with the health that was last reported, even if it is flapping.
    Check asReported() {
        return withResult(check, reported, check.output());
    }

    boolean isRunByMembers() {
        return check.definition().agent().isEmpty()
                && switch (check.definition().kind()) {
                    case HTTP, TCP, UDP, GRPC, H2PING, ALIAS -> true;
                    case REPORTED, TTL, SCRIPT -> false;
                };
    }

    boolean isRunByAgent() {
        return !check.definition().agent().isEmpty()
                && switch (check.definition().kind()) {
                    case HTTP, TCP, UDP, GRPC, H2PING, SCRIPT -> true;
                    case REPORTED, TTL, ALIAS -> false;
                };
    }

    static Registered<Check> registered(Row<CheckKey, CheckRecord> row) {
        return new Registered<>(row.value().check, row.createRevision(), row.value().changeRevision);
    }
}
