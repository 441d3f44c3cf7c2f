package io.althing.client.limits;

import io.althing.api.v1.LimitUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One user's resource usage at one member.
public record UserUsage(String user, Map<LimitKind, Use> limits) {
    /// The usage of one limited resource. Rates and counts cover the last 10 to 20 seconds. For
    /// [LimitKind#STORED_BYTES], the values apply to the whole cluster.
    ///
    /// @param max the effective limit; 0 if there is none
    /// @param delayed how many times the limit has delayed the user
    /// @param refused how many times the limit has rejected the user's requests
    public record Use(long used, long max, long delayed, long refused) {}

    /// Converts the message of the native API.
    public static UserUsage of(io.althing.api.v1.UserUsage wire) {
        return new UserUsage(wire.getUser(), byKind(wire.getLimitsList()));
    }

    static Map<LimitKind, Use> byKind(List<LimitUsage> limits) {
        Map<String, Use> uses = new HashMap<>();
        limits.forEach(each -> uses.put(
                each.getLimit(), new Use(each.getUsed(), each.getMax(), each.getDelayed(), each.getRefused())));
        return LimitKind.known(uses);
    }
}
