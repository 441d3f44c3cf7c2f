package io.althing.client.stack;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The result of the last check for drift.
///
/// @param since since when checks have found a difference; empty if there is none
/// @param count how many resources differ
/// @param resources the addresses of the first 100; empty in a summary
/// @param error why the last check has failed; the other parts are then those of the check before
/// @param plan the number of the plan that needs approval; 0 for none
/// @param text the difference, like a plan; empty in a summary
public record StackDrift(
        String agent,
        Instant checked,
        Optional<Instant> since,
        int count,
        List<String> resources,
        String error,
        long plan,
        String text) {
    static StackDrift of(io.althing.api.v1.StackDrift drift) {
        return new StackDrift(
                drift.getAgent(),
                Instant.ofEpochMilli(drift.getCheckedMillis()),
                StackFields.time(drift.getSinceMillis()),
                drift.getCount(),
                List.copyOf(drift.getResourcesList()),
                drift.getError(),
                drift.getPlan(),
                drift.getText());
    }
}
