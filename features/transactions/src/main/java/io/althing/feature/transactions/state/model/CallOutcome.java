package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;

/// What came of a call.
///
/// @param answer what the participant said, for people; see [Names#remark]
/// @param result for later steps, at most [BranchSpec#INPUT_BYTES_MAX] bytes; empty if the call did not
///     succeed
public record CallOutcome(Kind kind, String answer, Bytes result) implements Validated {
    public enum Kind {
        /// Done, or it was done before. For a check: the sender has committed.
        SUCCEEDED,
        /// The participant refuses for good and has changed nothing. A saga is rolled back then; other
        /// calls are repeated. For a check: the sender has rolled back.
        REFUSED,
        /// No answer, or an error. The call may have taken effect, and is repeated.
        FAILED
    }

    @Override
    public void validate() {
        Names.checkRemark(answer);
        if (result.length() > BranchSpec.INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("a result has " + result.length() + " bytes, and at most "
                    + BranchSpec.INPUT_BYTES_MAX + " are possible");
        }
    }
}
