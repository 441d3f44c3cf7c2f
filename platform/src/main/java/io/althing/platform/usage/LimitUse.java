package io.althing.platform.usage;

import io.althing.store.auth.UserLimit;

/// How much of one limit a user uses at one member. Rates and counts cover the last 10 to 20
/// seconds.
///
/// @param max the limit, or [io.althing.store.auth.UserLimits#UNLIMITED] if there is none
/// @param delayed how often the limit has delayed the user
/// @param refused how often the limit has refused the user
public record LimitUse(UserLimit limit, long used, long max, long delayed, long refused) {
    boolean isSlowed() {
        return delayed + refused > 0;
    }
}
