package io.althing.client.limits;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/// What can be limited for a user. See docs/operate/access.md.
public enum LimitKind {
    /// Requests a second at each member.
    REQUESTS_PER_SECOND,
    /// Bytes of requests and responses a second at each member.
    BYTES_PER_SECOND,
    /// Bytes of the current keys and values that the user wrote last, in the whole cluster.
    STORED_BYTES,
    /// Open connections at each member.
    CONNECTIONS,
    /// Watches, subscriptions and long polls at each member.
    WATCHES;

    /// Returns the name in errors, metrics and `ctl`, such as `requests-per-second`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the values of the kinds that this version knows, in the order of the kinds.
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
