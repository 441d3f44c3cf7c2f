package io.althing.store.share;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A queue whose owners take turns, so that a flood from one owner delays another owner by only one
/// item. [FairQueue] does the same for items with different costs. Not thread-safe.
public final class RoundRobinQueue<T> {
    private final SequencedMap<String, SequencedCollection<T>> byOwner = new LinkedHashMap<>();
    private final Supplier<SequencedCollection<T>> queues;
    private int size;

    /// Creates a queue in which the items of one owner keep their order.
    public RoundRobinQueue() {
        this(ArrayDeque::new);
    }

    /// @param queues creates the queue of one owner, which decides the order of its items
    public RoundRobinQueue(Supplier<SequencedCollection<T>> queues) {
        this.queues = queues;
    }

    public void add(String owner, T item) {
        size += byOwner.computeIfAbsent(owner, _ -> queues.get()).add(item) ? 1 : 0;
    }

    public int size() {
        return size;
    }

    /// Returns how many items of an owner are waiting.
    public int countOf(String owner) {
        return byOwner.get(owner) instanceof SequencedCollection<T> own ? own.size() : 0;
    }

    /// Returns whether an owner has reached its share of a queue for `max` items.
    public boolean isFullFor(String owner, int max) {
        return FairShares.isReached(max, size, owner.equals(FairShares.NO_OWNER) ? 0 : countOf(owner));
    }

    /// Returns the next item of an owner who is not paused, without removing it. Returns null if there is none.
    public @Nullable T next(Predicate<String> isPaused) {
        return byOwner.entrySet().stream()
                .filter(own -> !isPaused.test(own.getKey()))
                .map(own -> own.getValue().getFirst())
                .findFirst()
                .orElse(null);
    }

    /// Returns the owner whose item may start next, or null if none may. That is the waiting owner
    /// with the fewest running items, so busy owners end up with equal numbers of slots.
    public @Nullable String nextOwner(FairSlots running) {
        return nextOwner(running, _ -> false);
    }

    /// Works like [#nextOwner(FairSlots)], but passes over the paused owners.
    public @Nullable String nextOwner(FairSlots running, Predicate<String> isPaused) {
        return byOwner.keySet().stream()
                .filter(owner -> !running.isFullFor(owner) && !isPaused.test(owner))
                .min(Comparator.comparingLong(running::heldBy))
                .orElse(null);
    }

    /// Removes and returns the next item. The queue must not be empty.
    public T remove() {
        return removeFirst(byOwner.firstEntry().getKey());
    }

    /// Removes an item if it is waiting, and ends the turn of its owner.
    public void remove(String owner, T item) {
        if (byOwner.get(owner) instanceof SequencedCollection<T> own && own.remove(item)) {
            size--;
            byOwner.remove(owner);
            if (!own.isEmpty()) {
                byOwner.put(owner, own);
            }
        }
    }

    /// Removes and returns the first item of an owner, who must have one.
    public T removeFirst(String owner) {
        T item = Objects.requireNonNull(byOwner.get(owner)).getFirst();
        remove(owner, item);
        return item;
    }
}
