package io.althing.tasks.ownership;

import org.jspecify.annotations.Nullable;

/// Identifies an object by the address of its owner process and a number that the owner has
/// assigned.
public record OwnedKey(String owner, long number) {
    // equals and hashCode are written by hand, because a record's generated methods add tens of milliseconds to the
    // start of each worker.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OwnedKey key && number == key.number && owner.equals(key.owner);
    }

    @Override
    public int hashCode() {
        return 31 * owner.hashCode() + Long.hashCode(number);
    }

    @Override
    public String toString() {
        return owner.substring(owner.indexOf('/') + 1) + "-" + number;
    }
}
