package io.althing.feature.transactions.state;

import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Limit;
import java.util.List;

/// A request to [TransactionsModule]: all of its operations take effect, in this order and in one
/// revision, or none. The response is [Done] or a refusal with a [TransactionRefusal].
///
/// @param user the caller's name; empty while authentication is off, and for members
/// @param isByHand whether an operator decides, rather than the application: decisions are in the
///     audit log too then
public record TransactionRequest(String user, boolean isByHand, List<TransactionOperation> operations) {
    /// A request with more is refused: all members stand still while they apply it. As many branches
    /// can be added by one request.
    @Limit(of = "operations in one request")
    public static final int OPERATIONS_MAX = 100;

    /// All operations took effect, now or before.
    public record Done(long revision) implements ModuleResponse {}

    public TransactionRequest {
        operations = List.copyOf(operations);
    }

    /// Returns a request that names no user.
    public static TransactionRequest of(List<? extends TransactionOperation> operations) {
        return new TransactionRequest("", false, List.copyOf(operations));
    }
}
