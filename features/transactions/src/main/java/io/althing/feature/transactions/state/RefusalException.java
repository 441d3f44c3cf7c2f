package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionResponse.Reason;

/// Refuses an operation.
final class RefusalException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final String name;

    RefusalException(Reason reason, String name) {
        super(reason + " " + name, null, false, false);
        this.reason = reason;
        this.name = name;
    }

    /// @param operation the position of the operation
    TransactionResponse.Refused response(int operation) {
        return new TransactionResponse.Refused(reason, operation, name);
    }
}
