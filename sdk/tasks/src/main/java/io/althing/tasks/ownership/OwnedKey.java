package io.althing.tasks.ownership;

import org.jspecify.annotations.Nullable;

/// Names an object by the process that owns it and a number that this process chose.
public record OwnedKey(String owner, long number) {
    // Written out because the generated methods cost each new worker tens of milliseconds.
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
