package io.althing.store.auth;

import io.althing.store.data.UnreadableDataException;
import java.util.Locale;

/// What can be limited for a user. The numbers are in the log and on disk.
public enum UserLimit {
    /// At each member.
    REQUESTS_PER_SECOND(1),
    /// Of requests and responses together, at each member.
    BYTES_PER_SECOND(2),
    /// Current keys and values in all keyspaces, see [User#account].
    STORED_BYTES(3),
    /// At each member.
    CONNECTIONS(4),
    /// Watches, subscriptions and long polls at each member.
    WATCHES(5);

    private final int number;

    UserLimit(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static UserLimit of(int number) {
        for (UserLimit limit : values()) {
            if (limit.number == number) {
                return limit;
            }
        }
        throw new UnreadableDataException("unknown kind of limit: " + number);
    }

    /// The name in errors, metrics and the audit log, such as `requests-per-second`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
