package io.althing.feature.config.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.List;

/// A request to [ConfigModule]: all of its operations take effect, in this order and in one
/// revision, or none. The response is a [ConfigChanged] or a refusal.
///
/// @param user that of the caller, as authors and reviewers are compared by it; empty for none
/// @param reason for people; may be empty
/// @param number a random one that a client sends again when it repeats the request: the request
///     has one effect then, as long as fewer than 64 others were applied since; 0 for none
public record ConfigRequest(String user, String reason, long number, List<ConfigOperation> operations)
        implements Validated {
    /// A request with more is refused: all members stand still while they apply it.
    @Limit(of = "changes in one request")
    public static final int OPERATIONS_MAX = 100;

    @Limit(of = "reason for a change", unit = Limit.Unit.CHARACTERS)
    private static final int REASON_LENGTH_MAX = 4_096;

    public ConfigRequest {
        operations = List.copyOf(operations);
    }

    /// Returns a request that a member sends by itself.
    public static ConfigRequest ofMember(List<ConfigOperation> operations) {
        return new ConfigRequest("", "", 0, operations);
    }

    public ConfigRequest withOperations(List<ConfigOperation> others) {
        return new ConfigRequest(user, reason, number, others);
    }

    @Override
    public void validate() {
        if (reason.length() > REASON_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the reason has " + reason.length() + " characters, the limit is " + REASON_LENGTH_MAX);
        }
    }
}
