package io.althing.platform.usage;

import io.althing.store.auth.UserLimit;

/// How much a user uses of one limit at one member. Rates and counts cover the last 10 to 20 seconds.
///
/// @param max [io.althing.store.auth.UserLimits#UNLIMITED] for none
/// @param delayed how often the limit has delayed the user
/// @param refused how often the limit has refused the user
public record LimitUse(UserLimit limit, long used, long max, long delayed, long refused) {
    boolean isSlowed() {
        return delayed + refused > 0;
    }
}
