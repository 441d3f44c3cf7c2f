package io.althing.store.command;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;

/// A condition of a transaction. It holds if, for every key in the range, the key's `target` field
/// has the `relation` to the given number or value.
///
/// If the range contains no key, the numeric fields compare as 0, and a condition on VALUE is
/// false.
///
/// @param number the operand for the targets VERSION, CREATE, MOD and LEASE
/// @param value the operand for the target VALUE
public record KeyCondition(KeyRange range, Target target, Relation relation, long number, Bytes value) {
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE
    }

    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }
}
