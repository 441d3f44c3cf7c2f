package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.model.BranchCall;
import org.apache.seata.core.model.BranchType;

/// Identifies the participant that must commit or roll back a branch. It is stored as a
/// [BranchCall] whose target is `seata:RESOURCE`, and whose action holds the other fields, such as
/// `TCC shop 10.0.0.7`.
///
/// @param resource the URL of a database, the name of a TCC action, or `APPLICATION#GROUP` of a
///     saga engine
/// @param application the name of the application that registered the branch
/// @param address the IP address of the application. Some databases can finish an XA branch only
///     through the connection that began it
public record BranchTarget(BranchType type, String resource, String application, String address) {
    public static final String SCHEME = "seata:";

    /// The timeout of a call to an application. Seata's server uses the same value.
    private static final int TIMEOUT_MILLIS = 15_000;

    /// Returns this target in the form that the transaction log stores.
    ///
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

    /// Returns whether any application with this resource can finish the branch. That is true for
    /// AT and XA. Other branch types need the code of the application that registered the branch.
    public boolean isForAnyApplication() {
        return type == BranchType.AT || type == BranchType.XA;
    }
}
