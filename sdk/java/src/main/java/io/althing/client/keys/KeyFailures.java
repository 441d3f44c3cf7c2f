package io.althing.client.keys;

import com.google.protobuf.ByteString;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.kv.Bytes;
import org.jspecify.annotations.Nullable;

/// Classifies the errors of transactions over keys.
final class KeyFailures {
    private static final int NAMED_BYTES_MAX = 200;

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

    /// Returns whether other transactions or the state of the cluster have caused a failure, and
    /// not the content of the transaction.
    static boolean isTransient(AlthingException failure) {
        return isRepeatable(failure)
                || has(failure, "TIMED_OUT")
                || failure instanceof UnavailableException
                || failure instanceof UnknownOutcomeException
                || failure instanceof OverloadedException
                || failure instanceof ClientClosedException;
    }

    /// Returns whether a failure is a conflict on this key. The cluster names the key in its
    /// message: in quotes, and cut to 200 bytes.
    static boolean isConflictOn(AlthingException failure, Bytes key) {
        ByteString name = key.toByteString().substring(0, Math.min(key.size(), NAMED_BYTES_MAX));
        return has(failure, "CONFLICT")
                && String.valueOf(failure.getMessage()).contains("'" + name.toStringUtf8() + "'");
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
