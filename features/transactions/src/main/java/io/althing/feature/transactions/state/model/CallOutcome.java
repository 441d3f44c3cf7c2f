package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;

/// The outcome of a call to a participant.
///
/// @param answer the participant's answer, for human readers; see [Names#remark]
/// @param result the result for later saga steps, at most [BranchSpec#INPUT_BYTES_MAX] bytes; empty
///     if the call did not succeed
public record CallOutcome(Kind kind, String answer, Bytes result) implements Validated {
    public enum Kind {
        /// The participant has done the work, now or earlier. For a check call, it means that the
        /// sender has committed.
        SUCCEEDED,
        /// The participant refuses permanently and has changed nothing. A refused saga step rolls
        /// the saga back, and other calls are retried. For a check call, it means that the sender
        /// has rolled back.
        REFUSED,
        /// There was an error or no answer. The call may have taken effect, and is retried.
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
