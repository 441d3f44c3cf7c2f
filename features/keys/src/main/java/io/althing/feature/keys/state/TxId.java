package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import io.althing.platform.state.Timer;
import java.util.HexFormat;

/// Identifies a transaction. Knowing the id does not allow another user to act on it: see
/// [KeyOutcomes] and [KeyLocks].
///
/// @param dueMillis the deadline of the transaction, as a date, because several clusters share it

public record TxId(long dueMillis, long id) implements Timer, Validated {
    @Override
    public void validate() {
        if (id == 0 || dueMillis <= 0) {
            throw new IllegalArgumentException("a transaction needs a random id that is not 0, and a deadline");
        }
    }

    /// Returns the first six hexadecimal digits of the id, which are safe to show to other users.
    public String shortText() {
        return HexFormat.of().toHexDigits(id).substring(0, 6);
    }
}
