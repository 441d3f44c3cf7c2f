package io.althing.feature.transactions.service;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.data.Bytes;

/// Factory methods that turn the responses of participants into [CallOutcome]s.
public final class CallOutcomes {
    private static final String UNREACHABLE = "not connected: ";

    private CallOutcomes() {}

    /// Returns the outcome for a call that the participant has executed, now or earlier.
    ///
    /// @param answer a description for human readers
    /// @param result the result of a saga step, which is kept for later steps; ignored for other
    ///     calls. If it is too long, the call counts as failed, because later steps would lack it
    public static CallOutcome succeeded(DueCall dueCall, String answer, byte[] result) {
        if (dueCall.kind() != TransactionKind.SAGA || dueCall.direction() != DueCall.Direction.FORWARD) {
            return new CallOutcome(CallOutcome.Kind.SUCCEEDED, Names.remark(answer), Bytes.EMPTY);
        }
        if (result.length > BranchSpec.INPUT_BYTES_MAX) {
            return failed("the result of the step has more than " + BranchSpec.INPUT_BYTES_MAX
                    + " bytes: return less, such as a key to the rest");
        }
        return new CallOutcome(CallOutcome.Kind.SUCCEEDED, Names.remark(answer), Bytes.wrap(result));
    }

    /// Returns the outcome for a call that the participant refuses permanently.
    public static CallOutcome refused(String answer) {
        return new CallOutcome(CallOutcome.Kind.REFUSED, Names.remark(answer), Bytes.EMPTY);
    }

    /// Returns the outcome for a call that has failed and is to be retried.
    public static CallOutcome failed(String answer) {
        return new CallOutcome(CallOutcome.Kind.FAILED, Names.remark(answer), Bytes.EMPTY);
    }

    /// Returns the outcome for a call that this member cannot make, although another member perhaps
    /// can.
    public static CallOutcome unreachable(String answer) {
        return failed(UNREACHABLE + answer);
    }

    /// Returns whether the last call of a branch failed with [#unreachable].
    ///
    /// @param answer the answer that is stored in the branch
    public static boolean isUnreachable(String answer) {
        return answer.startsWith(UNREACHABLE);
    }

    static CallOutcome failed(Throwable failure) {
        var cause = StageFailures.cause(failure);
        String message = cause.getMessage();
        return failed(message == null ? cause.getClass().getSimpleName() : message);
    }
}
