package io.althing.protocol.seata.transaction;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.transactions.state.TransactionRefusal;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import java.util.EnumSet;
import java.util.Set;
import org.apache.seata.core.exception.TransactionExceptionCode;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractTransactionResponse;

/// Translates failures of the transaction log into the error codes and messages of Seata's
/// protocol.
final class Failures {
    private static final Set<TransactionExceptionCode> WITHOUT_REASON = EnumSet.of(
            TransactionExceptionCode.BeginFailed,
            TransactionExceptionCode.FailedStore,
            TransactionExceptionCode.BranchRegisterFailed,
            TransactionExceptionCode.BranchReportFailed,
            TransactionExceptionCode.LockableCheckFailed);

    private Failures() {}

    /// Returns whether the failure is temporary, for example because the cluster has no leader or
    /// is overloaded. The same request may then succeed later.
    static boolean isTemporary(Throwable failure) {
        var code = RequestErrors.kindOf(failure);
        return code == ErrorKind.UNAVAILABLE
                || code == ErrorKind.RESOURCE_EXHAUSTED && reason(failure).isEmpty() && !isOutOfSpace(failure);
    }

    private static boolean isOutOfSpace(Throwable failure) {
        return StageFailures.cause(failure) instanceof RequestException error && RequestErrors.isOutOfSpace(error);
    }

    /// Returns whether the response reports a general failure, such as `BeginFailed`. Failures with
    /// a specific code, such as a lock conflict, are normal outcomes and do not count.
    static boolean isOfCluster(Object response) {
        return response instanceof AbstractTransactionResponse result
                && result.getResultCode() == ResultCode.Failed
                && WITHOUT_REASON.contains(result.getTransactionExceptionCode());
    }

    static boolean is(TransactionRefusal reason, Throwable failure) {
        return reason(failure).equals(reason.name());
    }

    private static String reason(Throwable failure) {
        return StageFailures.cause(failure) instanceof RequestException error ? error.reason() : "";
    }

    /// Marks the response as failed, sets its error code and message, and returns it.
    ///
    /// @param otherwise the code to use if Seata has no specific code for the failure
    static <R extends AbstractTransactionResponse> R response(
            R response, Throwable failure, TransactionExceptionCode otherwise) {
        response.setResultCode(ResultCode.Failed);
        response.setTransactionExceptionCode(code(reason(failure), otherwise));
        response.setMsg(
                isTemporary(failure) || isOutOfSpace(failure)
                        ? RequestErrors.plainText(failure)
                        : text(StageFailures.cause(failure)).replace("INVALID_ARGUMENT: althing: ", ""));
        return response;
    }

    private static String text(Throwable failure) {
        return failure instanceof RequestException error
                ? error.kind() + ": " + error.getMessage()
                : String.valueOf(failure.getMessage());
    }

    private static TransactionExceptionCode code(String reason, TransactionExceptionCode otherwise) {
        return switch (reason) {
            case "NO_SUCH_TRANSACTION" -> TransactionExceptionCode.GlobalTransactionNotExist;
            case "NO_SUCH_BRANCH" -> TransactionExceptionCode.BranchTransactionNotExist;
            case "DECIDED" -> TransactionExceptionCode.GlobalTransactionNotActive;
            case "LOCKED" -> TransactionExceptionCode.LockKeyConflict;
            case "LOCKED_BY_ROLLBACK" -> TransactionExceptionCode.LockKeyConflictFailFast;
            default -> otherwise;
        };
    }
}
