package io.althing.chaos.load;

import com.google.common.base.Throwables;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.CommandResult;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Classifies the gRPC error of a call: either the call certainly had no effect, or it may have had
/// one.
final class CallErrors {
    private static final Map<String, CommandResult.Failure> FAILURES = Map.of(
            "etcdserver: mvcc: required revision has been compacted", CommandResult.Failure.COMPACTED,
            "etcdserver: mvcc: required revision is a future revision", CommandResult.Failure.FUTURE_REVISION,
            "etcdserver: requested lease not found", CommandResult.Failure.LEASE_NOT_FOUND,
            "etcdserver: lease already exists", CommandResult.Failure.LEASE_EXISTS);

    private CallErrors() {}

    /// Returns the store's failure that this error stands for, or null if it is another kind of
    /// error.
    static CommandResult.@Nullable Failure failure(Throwable error) {
        String text = Status.fromThrowable(error).getDescription();
        return text == null ? null : FAILURES.get(text);
    }

    static RecordedCall.Ending of(Throwable error) {
        boolean isRefused = switch (Status.fromThrowable(error).getCode()) {
            case INVALID_ARGUMENT, RESOURCE_EXHAUSTED, FAILED_PRECONDITION -> true;
            // If the connection could not be opened, the request reached no member.
            default -> Throwables.getCausalChain(error).stream().anyMatch(ConnectException.class::isInstance);
        };
        return isRefused ? RecordedCall.Ending.REFUSED : RecordedCall.Ending.UNKNOWN;
    }
}
