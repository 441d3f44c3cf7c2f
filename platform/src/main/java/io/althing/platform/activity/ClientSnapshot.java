package io.althing.platform.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A copy of what a member has recorded about one client. Times are in milliseconds since 1970.
///
/// @param team the team that was charged for the client's requests; empty for none
/// @param recent the requests within [ActivityRecord#periodMillis]
/// @param errors the number of failed requests
/// @param failures the latest kinds of error
public record ClientSnapshot(
        ClientId id,
        String team,
        long requests,
        long recent,
        long errors,
        long lastMillis,
        List<Use> uses,
        List<Failures> failures) {

    /// The uses of one name.
    ///
    /// @param isSummary whether the entry sums up several names with this prefix
    /// @param open the number of open watches, subscriptions or holds
    public record Use(
            ReportedName name,
            boolean isSummary,
            long requests,
            long recent,
            int open,
            long firstMillis,
            long lastMillis) {}

    /// The requests that have failed in the same way.
    ///
    /// @param name the first name of the last such request; null if it had none
    public record Failures(
            String operation,
            String error,
            long count,
            long lastMillis,
            @Nullable ReportedName name) {}
}
