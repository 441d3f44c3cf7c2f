package io.althing.feature.transactions.state;

import io.althing.platform.encoding.Since;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Limit;
import java.util.List;

/// A request to [TransactionsModule]. Either all of its operations take effect, in order and in one
/// revision, or none does. The response is [Done], or a refusal with a [TransactionRefusal].
///
/// @param user the caller's name; empty while authentication is off, and for requests of members
/// @param isByHand whether an operator decides instead of the application. Such decisions are also
///     recorded in the audit log
/// @param isNew whether the request is refused unless it creates all transactions that it names. A
///     commit sets this, because it must not succeed without the sagas that it begins. Seata's
///     protocol sets it, because two issued ids can be equal
public record TransactionRequest(
        String user,
        boolean isByHand,
        List<TransactionOperation> operations,
        @Since(2) boolean isNew) {
    /// The maximum number of operations in a request, and also of the branches with which it begins
    /// transactions. A request must be short, because members apply nothing else in the meantime.
    @Limit(of = "operations in one request", per = Limit.Per.REQUEST)
    public static final int OPERATIONS_MAX = 100;

    /// The response to a request whose operations have all taken effect, now or earlier.
    ///
    /// @param revision the current revision. A request that only repeats the beginning of a
    ///     transaction gets the revision of the first request
    /// @param beganMillis the time at which the transaction of the request's last
    ///     [TransactionOperation.Begin] began; 0 if the request has no such operation
    public record Done(long revision, long beganMillis) implements ModuleResponse {}

    public TransactionRequest {
        operations = List.copyOf(operations);
    }

    /// Creates a request that may repeat an earlier one.
    public TransactionRequest(String user, boolean isByHand, List<TransactionOperation> operations) {
        this(user, isByHand, operations, false);
    }

    /// Returns a request that names no user.
    public static TransactionRequest of(List<? extends TransactionOperation> operations) {
        return new TransactionRequest("", false, List.copyOf(operations));
    }
}
