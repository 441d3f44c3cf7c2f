package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to [ConfigModule]. Either all its operations take effect, in order and in one
/// revision, or none does. The response is a [ConfigChanged] or a refusal.
///
/// @param user the caller's user name, which identifies authors and reviewers; empty if there is
///     none
/// @param reason a text for people that says why the change is made; may be empty
/// @param number a random number that the client sends again when it retries the request, or 0. A
///     retry within a day has no further effect: see [AppliedRequests]
/// @param fingerprint tells a retry from another request with this number; null if there is none
public record ConfigRequest(
        String user,
        String reason,
        long number,
        List<ConfigOperation> operations,
        @Since(2) @Nullable Fingerprint fingerprint)
        implements Validated {
    /// A hash of a request as its client has sent it. If the request has a secret, the hash is
    /// encrypted too, because it would confirm a guess of the secret.
    ///
    /// @param encryptedFor the namespace whose data key encrypts the text; null for a plain text
    public record Fingerprint(String text, @Nullable NamespaceId encryptedFor) {}

    /// The response to a request with a fingerprint, if its number was applied before. The member
    /// must compare the fingerprints, because the state machine cannot decrypt them.
    public record NumberKnown(long revision, Fingerprint first) implements ModuleResponse {}

    /// The size of a request is limited because no member can apply anything else while it applies
    /// the request.
    @Limit(of = "changes in one request", per = Limit.Per.REQUEST)
    public static final int OPERATIONS_MAX = 100;

    @Limit(of = "reason for a change", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int REASON_LENGTH_MAX = 4_096;

    public ConfigRequest {
        operations = List.copyOf(operations);
    }

    public ConfigRequest(String user, String reason, long number, List<ConfigOperation> operations) {
        this(user, reason, number, operations, null);
    }

    /// Creates a request that a member sends on its own behalf, without a user, a reason or a
    /// number.
    public static ConfigRequest ofMember(List<ConfigOperation> operations) {
        return new ConfigRequest("", "", 0, operations);
    }

    public ConfigRequest with(List<ConfigOperation> others, @Nullable Fingerprint otherFingerprint) {
        return new ConfigRequest(user, reason, number, others, otherFingerprint);
    }

    @Override
    public void validate() {
        if (reason.length() > REASON_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the reason has " + reason.length() + " characters, the limit is " + REASON_LENGTH_MAX);
        }
    }
}
