package io.althing.client.transaction;

import io.althing.api.v1.ParticipantAnswer;
import io.althing.client.kv.Bytes;

/// What a participant responds to a [Call]. An exception means the same as [#retry].
///
/// @param result for later steps of a saga; at most 65,536 bytes
/// @param reason for people; it must not contain secrets
public record Reply(Outcome outcome, Bytes result, String reason) {
    private static final int REASON_CHARS_MAX = 1_024;

    public enum Outcome {
        /// It is done, now or before. For a check: the sender has committed.
        DONE,
        /// It cannot be done, and nothing has changed. A saga is rolled back. For a check: the
        /// sender has not committed, and never will.
        REFUSED,
        /// It may be done or not: the cluster calls again.
        RETRY
    }

    public Reply {
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    public static Reply done() {
        return done(Bytes.EMPTY);
    }

    public static Reply done(Bytes result) {
        return new Reply(Outcome.DONE, result, "");
    }

    public static Reply done(String result) {
        return done(Bytes.of(result));
    }

    public static Reply refused(String reason) {
        return new Reply(Outcome.REFUSED, Bytes.EMPTY, reason);
    }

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
