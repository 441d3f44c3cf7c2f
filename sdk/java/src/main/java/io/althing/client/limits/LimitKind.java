package io.althing.client.limits;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/// What can be limited for a user. See docs/operate/access.md.
public enum LimitKind {
    /// The requests per second at each member.
    REQUESTS_PER_SECOND,
    /// The bytes of requests and responses per second at each member.
    BYTES_PER_SECOND,
    /// The total size of the current keys and values whose last writer is this user, in the whole
    /// cluster.
    STORED_BYTES,
    /// Open connections at each member.
    CONNECTIONS,
    /// Watches, subscriptions and long polls at each member.
    WATCHES;

    /// Returns the name in errors, metrics and `ctl`, such as `requests-per-second`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Converts a map keyed by label into a map keyed by kind, and drops labels that this version
    /// does not know.
    static <V> Map<LimitKind, V> known(Map<String, V> byLabel) {
        Map<LimitKind, V> known = new EnumMap<>(LimitKind.class);
        for (LimitKind kind : values()) {
            V value = byLabel.get(kind.label());
            if (value != null) {
                known.put(kind, value);
            }
        }
        return Collections.unmodifiableMap(known);
    }
}
