package io.althing.client.transaction;

import io.althing.api.v1.ParticipantAnswer;
import io.althing.client.kv.Bytes;

/// A participant's response to a [Call]. Throwing an exception has the same effect as [#retry].
///
/// @param result data that later steps of a saga receive; at most 65,536 bytes
/// @param reason an explanation for operators, which must not contain secrets; it is truncated to
///     1,024 characters
public record Reply(Outcome outcome, Bytes result, String reason) {
    private static final int REASON_CHARS_MAX = 1_024;

    /// The ways in which a participant can respond to a call.
    public enum Outcome {
        /// The work was done, by this call or an earlier one. For a check, this means that the
        /// sender has committed.
        DONE,
        /// The work cannot be done, and nothing has changed. A saga is then rolled back. For a
        /// check, this means that the sender has not committed and never will.
        REFUSED,
        /// The outcome is uncertain, so the cluster retries the call.
        RETRY
    }

    public Reply {
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    /// Returns the reply that the work was done, without a result.
    public static Reply done() {
        return done(Bytes.EMPTY);
    }

    /// Returns the reply that the work was done, with a result for the later steps of a saga.
    public static Reply done(Bytes result) {
        return new Reply(Outcome.DONE, result, "");
    }

    public static Reply done(String result) {
        return done(Bytes.of(result));
    }

    /// Returns the reply that the work cannot be done and that nothing has changed.
    public static Reply refused(String reason) {
        return new Reply(Outcome.REFUSED, Bytes.EMPTY, reason);
    }

    /// Returns the reply that the outcome is uncertain, so that the cluster calls again later.
    public static Reply retry(String reason) {
        return new Reply(Outcome.RETRY, Bytes.EMPTY, reason);
    }

    ParticipantAnswer toWire(long call) {
        return ParticipantAnswer.newBuilder()
                .setCall(call)
                .setOutcome(
                        switch (outcome) {
                            case DONE -> ParticipantAnswer.Outcome.SUCCEEDED;
                            case REFUSED -> ParticipantAnswer.Outcome.REFUSED;
                            case RETRY -> ParticipantAnswer.Outcome.FAILED;
                        })
                .setAnswer(reason)
                .setResult(result.toByteString())
                .build();
    }
}
