package io.althing.client.messaging;

import io.althing.client.error.RefusedException;

/// Keeps the newer parts of a commit away from members of version 1.0. Such a member ignores fields
/// that it does not know, and would apply the rest of the commit. Applications do not use this
/// class.
public final class StepSupport {
    /// The feature level from which all members know acknowledgements, conditions and sagas in a
    /// commit, and recognise a repeated commit.
    static final int FEATURE_LEVEL = 2;

    private StepSupport() {}

    /// Checks the feature level that a response has reported.
    ///
    /// @throws RefusedException with the reason `FEATURE_LEVEL` if it is too low
    public static void require(int featureLevel) {
        if (featureLevel < FEATURE_LEVEL) {
            throw new RefusedException(
                    "nothing was changed, because a commit with acknowledgements, conditions or sagas needs feature"
                            + " level " + FEATURE_LEVEL + ": finish the upgrade of all members",
                    null,
                    "FEATURE_LEVEL");
        }
    }
}
