package io.althing.feature.config.state;

import io.althing.feature.config.state.ConfigResponse.Reason;
import io.althing.feature.config.state.model.NamespaceId;

/// Refuses an operation before it has changed anything.
final class RefusalException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final String name;

    RefusalException(Reason reason, String name) {
        super(reason + " " + name, null, false, false);
        this.reason = reason;
        this.name = name;
    }

    RefusalException(Reason reason, NamespaceId namespace) {
        this(reason, namespace.path());
    }

    Reason reason() {
        return reason;
    }

    /// @param operation the position of the operation
    ConfigResponse.Refused response(int operation) {
        return new ConfigResponse.Refused(reason, operation, name);
    }
}
