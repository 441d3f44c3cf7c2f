package io.althing.client.limits;

import java.util.HashMap;
import java.util.Map;

/// What one user uses at one member.
public record UserUsage(String user, Map<LimitKind, Use> limits) {
    /// Rates and counts cover the last 10 to 20 seconds. Those of [LimitKind#STORED_BYTES] are of the whole
    /// cluster.
    ///
    /// @param max the limit in force; 0 for none
    /// @param delayed how often the limit has delayed the user
    /// @param refused how often the limit has refused the user
    public record Use(long used, long max, long delayed, long refused) {}

    /// Converts the message of the native API.
    public static UserUsage of(io.althing.api.v1.UserUsage wire) {
        Map<String, Use> uses = new HashMap<>();
        wire.getLimitsList()
                .forEach(each -> uses.put(
                        each.getLimit(), new Use(each.getUsed(), each.getMax(), each.getDelayed(), each.getRefused())));
        return new UserUsage(wire.getUser(), LimitKind.known(uses));
    }
}
