package io.althing.client.keys;

import io.althing.client.error.AlthingException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import org.jspecify.annotations.Nullable;

/// Classifies the errors of transactions over keys.
final class KeyFailures {
    private KeyFailures() {}

    static boolean has(AlthingException failure, String reason) {
        return failure instanceof RefusedException refused && reason.equals(refused.reason());
    }

    static RefusedException conflict(String text, @Nullable Throwable cause) {
        return new RefusedException(text, cause, "CONFLICT");
    }

    /// Returns whether the transaction has had no effect, and another attempt can succeed.
    static boolean isRepeatable(AlthingException failure) {
        return failure instanceof CompactedException
                || has(failure, "CONFLICT")
                || has(failure, "DEADLOCK")
                || has(failure, "ENDED")
                || has(failure, "STALE_MAP");
    }

    /// Translates the failure of a request that was sent before the commit. An unknown outcome
    /// becomes [UnavailableException], because the transaction cannot have committed.
    static AlthingException beforeDecision(AlthingException failure, String cluster) {
        return failure instanceof UnavailableException || failure instanceof UnknownOutcomeException
                ? new UnavailableException(
                        "the transaction did not commit, because " + cluster + " does not respond: "
                                + failure.getMessage(),
                        failure)
                : failure;
    }
}
