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

/// Keeps one process's part of the distributed reference counts. The owner of an object is the
/// process that created it, and a borrower is any other process with a reference. The owner frees
/// the object when neither the owner nor any borrower holds a reference.
///
/// Notices between two processes must arrive in order. A process that passes a reference on must
/// keep its own reference until the receiver has called [#acquire] and its [#whenRegistered] action
/// has run, or until the receiver has died. This class is not thread-safe.
public final class ReferenceCounter {
    /// The messages about an object. A borrower sends `BORROW` to register with the owner, which
    /// confirms with `BORROWED`. The borrower sends `RETURN` when it holds no more references.
    public enum Notice {
        BORROW,
        BORROWED,
        RETURN
    }

    /// The side effects that the process performs for the counter.
    public interface Effects {
        /// Sends a notice asynchronously to [#receive] in another process.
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

    /// Creates the counter of the process with the address `self`.
    public ReferenceCounter(String self, Effects effects) {
        this.self = self;
        this.effects = effects;
    }

    /// Counts one more reference in this process, either to a new object or to an object that this
    /// process has received.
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

    /// Undoes one [#acquire]. The release is delayed until the owners have confirmed all earlier
    /// borrows. The released object may contain references to other objects, and may be the only
    /// thing that keeps them alive until then.
    public void release(OwnedKey key) {
        whenRegistered(() -> {
            Count count = requireNonNull(counts.get(key), "released more often than acquired");
            count.local--;
            dropIfUnused(key, count);
        });
    }

    /// Runs `action` once the owner of each reference acquired so far has confirmed the borrow or
    /// has died.
    public void whenRegistered(Runnable action) {
        if (unconfirmedByOwner.isEmpty()) {
            action.run();
        } else {
            waiters.add(new Waiter(borrows, action));
        }
    }

    /// Handles a notice from another process.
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

    /// Releases all references that a dead process has borrowed, and stops waiting for its
    /// confirmations.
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

    /// Returns the addresses of the processes that hold a reference to an object that this process
    /// owns.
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

    /// Returns the number of objects that this process owns or borrows.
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
        // Freeing an object releases the references inside it, which can call this method again. Only the outermost
        // call runs the loop, so that a long chain cannot overflow the stack.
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
