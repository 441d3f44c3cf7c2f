package io.althing.tasks.ownership;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One process's share of the reference counts. The owner frees an object when neither it nor a
/// borrower holds a reference.
///
/// Notices between two processes must arrive in order. To pass a reference on, the sender keeps its
/// own until the receiver has called [#acquire] and its [#whenRegistered] has run, or has died.
/// One thread at a time may call this class.
public final class ReferenceCounter {
    /// What a borrower and an owner tell each other about an object.
    public enum Notice {
        BORROW,
        BORROWED,
        RETURN
    }

    /// What the counter asks its process to do.
    public interface Effects {
        /// Delivers a notice to the [#receive] of another process, later.
        void send(String process, Notice notice, OwnedKey key);

        /// Deletes an object that this process owns. It may call [#release].
        void free(OwnedKey key);
    }

    private static final class Count {
        int local;

        @Nullable
        Set<String> borrowers;
    }

    private record Waiter(long afterBorrow, Runnable action) {}

    private final String self;
    private final Effects effects;
    private final Map<OwnedKey, Count> counts = new LinkedHashMap<>();
    private final Map<String, Deque<Long>> unconfirmedByOwner = new LinkedHashMap<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Deque<OwnedKey> unreferenced = new ArrayDeque<>();
    private long borrows;

    /// Counts for the process with the address `self`.
    public ReferenceCounter(String self, Effects effects) {
        this.self = self;
        this.effects = effects;
    }

    /// Counts one more reference in this process: to a new object, or one that it has received.
    public void acquire(OwnedKey key) {
        Count count = counts.get(key);
        if (count == null) {
            count = new Count();
            counts.put(key, count);
            if (!key.owner().equals(self)) {
                unconfirmedByOwner
                        .computeIfAbsent(key.owner(), owner -> new ArrayDeque<>())
                        .add(++borrows);
                effects.send(key.owner(), Notice.BORROW, key);
            }
        }
        count.local++;
    }

    /// Undoes one [#acquire]. It takes effect after earlier borrows are registered, because the object
    /// may be all that keeps alive the references which were read from it.
    public void release(OwnedKey key) {
        whenRegistered(() -> {
            Count count = requireNonNull(counts.get(key), "released more often than acquired");
            count.local--;
            dropIfUnused(key, count);
        });
    }

    /// Runs `action` once the owners know of all references that were acquired so far, or have died.
    public void whenRegistered(Runnable action) {
        if (unconfirmedByOwner.isEmpty()) {
            action.run();
        } else {
            waiters.add(new Waiter(borrows, action));
        }
    }

    /// Takes a notice from another process.
    public void receive(String from, Notice notice, OwnedKey key) {
        Count count = counts.get(key);
        switch (notice) {
            case BORROW -> {
                if (count != null) {
                    if (count.borrowers == null) {
                        count.borrowers = new TreeSet<>();
                    }
                    count.borrowers.add(from);
                }
                effects.send(from, Notice.BORROWED, key);
            }
            case BORROWED -> {
                Deque<Long> unconfirmed = unconfirmedByOwner.get(from);
                if (unconfirmed != null) {
                    unconfirmed.remove();
                    if (unconfirmed.isEmpty()) {
                        unconfirmedByOwner.remove(from);
                    }
                    runWaiters();
                }
            }
            case RETURN -> forget(from, key);
        }
    }

    /// Drops what a process has borrowed, and stops waiting for its answers.
    public void processDied(String process) {
        List<OwnedKey> borrowed = new ArrayList<>();
        counts.forEach((key, count) -> {
            if (count.borrowers != null && count.borrowers.contains(process)) {
                borrowed.add(key);
            }
        });
        borrowed.forEach(key -> forget(process, key));
        unconfirmedByOwner.remove(process);
        runWaiters();
    }

    /// The processes that hold an object which this process owns.
    public List<String> holders(OwnedKey key) {
        List<String> holders = new ArrayList<>();
        Count count = counts.get(key);
        if (count != null && count.local > 0) {
            holders.add(self);
        }
        if (count != null && count.borrowers != null) {
            holders.addAll(count.borrowers);
        }
        return holders;
    }

    /// The number of objects that this process owns or borrows.
    public int size() {
        return counts.size();
    }

    private void forget(String borrower, OwnedKey key) {
        Count count = counts.get(key);
        if (count != null && count.borrowers != null && count.borrowers.remove(borrower)) {
            dropIfUnused(key, count);
        }
    }

    private void dropIfUnused(OwnedKey key, Count count) {
        if (count.local > 0 || (count.borrowers != null && !count.borrowers.isEmpty())) {
            return;
        }
        counts.remove(key);
        if (!key.owner().equals(self)) {
            effects.send(key.owner(), Notice.RETURN, key);
            return;
        }
        // Freeing an object releases those inside it. Only the outermost call loops, so that a long
        // chain cannot overflow the stack.
        unreferenced.add(key);
        if (unreferenced.size() == 1) {
            while (!unreferenced.isEmpty()) {
                effects.free(unreferenced.element());
                unreferenced.remove();
            }
        }
    }

    private void runWaiters() {
        while (!waiters.isEmpty() && waiters.element().afterBorrow() < oldestUnconfirmed()) {
            waiters.remove().action().run();
        }
    }

    private long oldestUnconfirmed() {
        long oldest = Long.MAX_VALUE;
        for (Deque<Long> unconfirmed : unconfirmedByOwner.values()) {
            oldest = Math.min(oldest, unconfirmed.element());
        }
        return oldest;
    }
}
