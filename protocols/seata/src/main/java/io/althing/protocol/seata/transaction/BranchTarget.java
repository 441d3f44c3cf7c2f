package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.BranchCall;
import org.apache.seata.core.model.BranchType;

/// The participant of a branch. In the transaction log, the target is `seata:RESOURCE`, and the
/// action has the rest: `TCC shop 10.0.0.7`.
///
/// @param resource the URL of a database, the name of a TCC action, or `APPLICATION#GROUP` of a saga engine
/// @param application that registered the branch
/// @param address IP address of the application. Some databases can finish an XA branch only
///     through the connection that began it
public record BranchTarget(BranchType type, String resource, String application, String address) {
    public static final String SCHEME = "seata:";

    /// As long as Seata's server waits.
    private static final int TIMEOUT_MILLIS = 15_000;

    /// @throws IllegalArgumentException if a name is too long
    BranchCall call() {
        return new BranchCall(SCHEME + resource, type + " " + application + " " + address, TIMEOUT_MILLIS);
    }

    public static BranchTarget of(BranchCall call) {
        String action = call.action();
        int first = action.indexOf(' ');
        int last = action.lastIndexOf(' ');
        return new BranchTarget(
                BranchType.get(action.substring(0, first)),
                call.target().substring(SCHEME.length()),
                action.substring(first + 1, last),
                action.substring(last + 1));
    }

    /// Whether every application with this resource can finish the branch. Others need the code of
    /// the one that registered it.
    public boolean isForAnyApplication() {
        return type == BranchType.AT || type == BranchType.XA;
    }
}
