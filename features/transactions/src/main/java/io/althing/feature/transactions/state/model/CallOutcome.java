package io.althing.feature.transactions.state.model;

import io.althing.store.data.Bytes;

/// What came of a call.
///
/// @param answer what the participant said, for people; longer ones than [#ANSWER_LENGTH_MAX] are cut
/// @param result for later steps, at most [BranchSpec#INPUT_BYTES_MAX] bytes; empty if the call did not
///     succeed
public record CallOutcome(Kind kind, String answer, Bytes result) {
    public static final int ANSWER_LENGTH_MAX = 1_024;

    /// Ordinals are on disk: constants are only ever added at the end.
    public enum Kind {
        /// Done, or it was done before. For a check: the sender has committed.
        SUCCEEDED,
        /// The participant refuses for good and has changed nothing. A saga is rolled back then; other
        /// calls are repeated. For a check: the sender has rolled back.
        REFUSED,
        /// No answer, or an error. The call may have taken effect, and is repeated.
        FAILED
    }

    /// @throws IllegalArgumentException if the result is too long
    public CallOutcome {
        answer = Names.cut(answer, ANSWER_LENGTH_MAX);
        if (result.length() > BranchSpec.INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("a result has " + result.length() + " bytes, and at most "
                    + BranchSpec.INPUT_BYTES_MAX + " are possible");
        }
    }
}
