package io.althing.client.stack;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The result of a stack's last drift check.
///
/// @param since when checks first found the difference; empty if there is no drift
/// @param count the number of resources that differ
/// @param resources the addresses of the first 100 such resources; empty in a [StackSummary]
/// @param error why the last check failed, if it did; the findings are then those of the previous
///     check
/// @param plan the number of the plan that needs approval; 0 for none
/// @param text the differences in the format of a plan; empty in a [StackSummary]
public record StackDrift(
        String agent,
        Instant checked,
        Optional<Instant> since,
        int count,
        List<String> resources,
        String error,
        long plan,
        String text) {}
