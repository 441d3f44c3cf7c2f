package io.althing.feature.messaging.state.entry;

import java.util.Arrays;

/// How far a group has read a topic. Mutable: belongs to one request.
public final class Subscription {
    public final String filter;

    /// Names the keys of what has to be delivered again or is blocked. A group that forgets all of it
    /// goes on with another one, because there can be millions of keys to delete.
    public final long generation;

    /// The offset of the next new message, by queue.
    public final long[] next;

    /// When a consumer was last seen with this filter, since 1970, to a few seconds; 0 for never.
    public long usedMillis;

    public Subscription(String filter, long generation, long[] next, long usedMillis) {
        this.usedMillis = usedMillis;
        this.filter = filter;
        this.generation = generation;
        this.next = next;
    }

    public Subscription withFilter(String other) {
        return new Subscription(other, generation, Arrays.copyOf(next, next.length), 0);
    }
}
