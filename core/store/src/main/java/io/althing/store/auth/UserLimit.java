package io.althing.store.auth;

import io.althing.store.data.UnreadableDataException;
import java.util.Locale;

/// The kinds of limit that can be set for a user or a role. Their numbers are stored in the log and
/// on disk, and must not change.
public enum UserLimit {
    /// The user's requests per second, counted separately at each member.
    REQUESTS_PER_SECOND(1),
    /// The bytes per second of the user's requests and responses together, counted separately at
    /// each member.
    BYTES_PER_SECOND(2),
    /// The bytes of the current keys and values that are charged to the user, in all keyspaces. See
    /// [User#account].
    STORED_BYTES(3),
    /// The user's open connections, counted separately at each member.
    CONNECTIONS(4),
    /// The user's watches, subscriptions and long polls, counted separately at each member.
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

    /// Returns the name of the limit in errors, metrics and the audit log, such as
    /// `requests-per-second`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
