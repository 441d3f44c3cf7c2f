package io.althing.feature.transactions.state;

import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import java.util.List;

/// A request to [TransactionsModule]: all of its operations take effect, in this order and in one
/// revision, or none. The result is a [TransactionResponse].
///
/// @param user that of the caller; empty while authentication is off
/// @param nowMillis since 1970, by the clock of the member that sends it
public record TransactionRequest(String user, long nowMillis, List<TransactionOperation> operations) {
    /// A request with more is refused: all members stand still while they apply it. As many branches
    /// can be added by one request.
    public static final int OPERATIONS_MAX = 100;

    public TransactionRequest {
        operations = List.copyOf(operations);
    }

    public static TransactionRequest of(Caller caller, long nowMillis, TransactionOperation... operations) {
        String user = caller.user();
        return new TransactionRequest(user == null ? "" : user, nowMillis, List.of(operations));
    }

    /// The command that carries this request.
    public Command.ModuleRequest command() {
        return TransactionCodec.command(this);
    }

    /// The same with its caller, who needs the permission to write `transaction/APPLICATION/ID`. The
    /// audit log records what operators do: retries and branches that are finished by hand.
    public Command onBehalfOf(Caller caller) {
        return onBehalfOf(caller, false);
    }

    /// @param isByHand whether an operator decides, rather than the application: decisions are in the
    ///     audit log too then
    public Command onBehalfOf(Caller caller, boolean isByHand) {
        return command().onBehalfOf(caller, caller.origin() == null ? null : TransactionAudit.of(this, isByHand));
    }
}
