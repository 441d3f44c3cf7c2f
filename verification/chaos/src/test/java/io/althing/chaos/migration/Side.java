package io.althing.chaos.migration;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One side of a simulated migration, as the clients of etcd's protocol see it.
interface Side {
    /// The state of a key, or one of its changes. A deletion has no value.
    record Entry(String key, @Nullable String value, long revision, long version, long lease) {}

    boolean isUp();

    boolean acceptsWrites();

    @Nullable
    Entry get(String key);

    /// Writes a key, or deletes it if the value is null.
    ///
    /// @param lease a new lease for the key, or 0
    void write(String key, @Nullable String value, long lease);

    void endLease(long lease);

    long revision();

    /// Returns the changes after a revision, or null if a watch would end with an error.
    @Nullable
    List<Entry> changesAfter(long revision);
}
