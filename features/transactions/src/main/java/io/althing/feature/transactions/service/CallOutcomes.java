package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.data.Bytes;
import java.util.concurrent.CompletionException;

/// Makes the outcomes of calls from what participants respond.
public final class CallOutcomes {
    private static final String UNREACHABLE = "not connected: ";

    private CallOutcomes() {}

    /// For a call that was made now or before.
    ///
    /// @param answer for people
    /// @param result kept for later steps of a saga, otherwise ignored. If it is too long, the call counts
    ///     as failed, as later steps would miss it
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

    /// For a call that the participant refuses for good.
    public static CallOutcome refused(String answer) {
        return new CallOutcome(CallOutcome.Kind.REFUSED, Names.remark(answer), Bytes.EMPTY);
    }

    /// For a call that is to be repeated.
    public static CallOutcome failed(String answer) {
        return new CallOutcome(CallOutcome.Kind.FAILED, Names.remark(answer), Bytes.EMPTY);
    }

    /// For a call that this member cannot make, but perhaps another one.
    public static CallOutcome unreachable(String answer) {
        return failed(UNREACHABLE + answer);
    }

    /// Whether the last call of a branch had an [#unreachable] participant.
    ///
    /// @param answer of the branch
    public static boolean isUnreachable(String answer) {
        return answer.startsWith(UNREACHABLE);
    }

    static CallOutcome failed(Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = cause.getMessage();
        return failed(message == null ? cause.getClass().getSimpleName() : message);
    }
}
