package io.althing.feature.stacks.state;

import static io.althing.feature.stacks.state.StackTables.EVENTS;
import static io.althing.feature.stacks.state.StackTables.JOURNAL;
import static io.althing.feature.stacks.state.StackTables.LOCKS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.STACKS;
import static io.althing.feature.stacks.state.StackTables.WAITERS;

import io.althing.feature.stacks.state.StackTables.Client;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Event;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.feature.stacks.state.StackTables.Part;
import io.althing.feature.stacks.state.StackTables.Policy;
import io.althing.feature.stacks.state.StackTables.Run;
import io.althing.feature.stacks.state.StackTables.Waiter;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the lock of one stack, the queue of waiting clients, and the history of the lock.
record StateLockWriter(Workspace keys, String name, String user) {
    @Limit(
            of = "clients that wait for the lock of a stack",
            per = Limit.Per.OWNER,
            beyond = "further clients have no place in the queue")
    private static final int WAITERS_MAX = 100;

    @Limit(
            of = "events in the history of a stack's lock",
            per = Limit.Per.OWNER,
            beyond = "the oldest is deleted",
            harmless = "the audit log keeps forced unlocks")
    private static final int EVENTS_MAX = 200;

    /// How often Terraform doubles the pause between attempts to lock. It waits 1, 2, 4 and 8
    /// seconds, and then always 16 seconds.
    private static final int DOUBLINGS_MAX = 4;

    private static final long GRACE_MILLIS = 4_000;

    /// Creates the stack if it does not exist, and returns its policy.
    Policy createStack() {
        Policy policy = STACKS.get(keys, name);
        if (policy == null) {
            STACKS.put(keys, name, Policy.DEFAULT);
        }
        return policy == null ? Policy.DEFAULT : policy;
    }

    StackResult lock(StackChange.Lock lock) {
        if (lock.lease() != 0 && !keys.hasClientLease(lock.lease())) {
            throw Refusal.Kind.NOT_FOUND.because("the lease for the lock of " + name + " has ended: try again");
        }
        var client = new Client(lock.id(), lock.who(), lock.operation(), user, lock.address(), lock.readsJournal());
        Holder holder = LOCKS.get(keys, name);
        if (holder != null) {
            boolean isRepeated = isOwn(holder, lock.id());
            if (!isRepeated) {
                enqueue(client, lock);
            }
            return describe(isRepeated);
        }
        boolean hasJournal = !JOURNAL.where(name).isEmpty(keys);
        if (hasJournal && !lock.readsJournal()) {
            throw interrupted();
        }
        Waiter ahead = firstAhead(lock.id(), hasJournal);
        if (ahead != null) {
            enqueue(client, lock);
            return new StackResult.Locked(false, ahead.client(), 0, ahead.sinceMillis(), 0, 0);
        }
        WAITERS.delete(keys, new Part(name, lock.id()));
        var granted = new Holder(client, keys.nextRevision(), keys.calendarMillis(), 0, lock.expiryMillis(), 0, 0, 0);
        LOCKS.put(keys, name, granted, lock.lease());
        setExpiry(keys.timeAfter(0));
        record(Event.Kind.LOCKED, client, "");
        return describe(true);
    }

    private StackResult describe(boolean isAcquired) {
        var row = Objects.requireNonNull(LOCKS.row(keys, name));
        Holder holder = row.value();
        return new StackResult.Locked(
                isAcquired,
                holder.client(),
                holder.token(),
                holder.sinceMillis(),
                keys.time().dateOf(holder.expiresAtMillis()),
                row.lease());
    }

    /// Returns the first waiting client that is ahead of client `id` and could take the lock now,
    /// or null if there is none.
    ///
    /// Without `-lock-timeout`, Terraform makes one attempt and exits without leaving the queue. So
    /// a client that has made only one attempt does not block a new client, which may be the same
    /// person's next command.
    private @Nullable Waiter firstAhead(String id, boolean hasJournal) {
        Waiter own = WAITERS.get(keys, new Part(name, id));
        return StackTables.queue(keys, name).stream()
                .filter(each -> each.dueMillis() > keys.timeMillis())
                .filter(each -> each.client().readsJournal() || !hasJournal)
                .filter(each -> own == null ? each.attempts() > 1 : each.arrival() < own.arrival())
                .findFirst()
                .orElse(null);
    }

    private void enqueue(Client client, StackChange.Lock lock) {
        var key = new Part(name, client.id());
        Waiter known = WAITERS.get(keys, key);
        if (known == null && WAITERS.where(name).count(keys) >= WAITERS_MAX) {
            return;
        }
        int earlier = known == null ? 0 : Math.min(known.attempts(), DOUBLINGS_MAX);
        long dueMillis = keys.timeAfter(GRACE_MILLIS + (1_000L << (lock.backsOff() ? earlier : 0)));
        Waiter waiter = known == null
                ? new Waiter(client, keys.nextRevision(), keys.calendarMillis(), 1, dueMillis)
                : new Waiter(client, known.arrival(), known.sinceMillis(), earlier + 1, dueMillis);
        WAITERS.put(keys, key, waiter, lock.lease());
    }

    /// Recomputes when the lock expires, if it is held without a lease. The expiry time of the
    /// stack's policy takes precedence over the holder's.
    ///
    /// @param usedMillis when the holder last used the lock; 0 to keep the stored time
    void setExpiry(long usedMillis) {
        var row = LOCKS.row(keys, name);
        long ofPolicy = createStack().lockExpiryMillis();
        if (row != null && row.lease() == 0) {
            Holder holder = row.value();
            long used = Math.max(usedMillis, holder.usedMillis());
            long expiry = ofPolicy == 0 ? holder.expiryMillis() : ofPolicy;
            LOCKS.put(keys, name, holder.expiring(used, expiry == 0 ? 0 : used + expiry));
        }
    }

    void unlock(String id) {
        Holder holder = LOCKS.get(keys, name);
        var key = new Part(name, id);
        if (holder != null && isOwn(holder, id)) {
            release(holder, Event.Kind.UNLOCKED);
        } else if (WAITERS.get(keys, key) instanceof Waiter waiter
                && waiter.client().user().equals(user)) {
            WAITERS.delete(keys, key);
        } else if (holder != null && !wasUnlocked(id)) {
            throw lockedBy(holder);
        }
    }

    /// Returns whether the lock with this id was already released by its holder. A client retries
    /// an unlock if the response was lost, and by then another client may hold the lock.
    private boolean wasUnlocked(String id) {
        return EVENTS.where(name)
                .scan(keys)
                .anyMatch(row -> row.value().kind() == Event.Kind.UNLOCKED
                        && row.value().client().id().equals(id));
    }

    void forceUnlock(String id) {
        Holder holder = LOCKS.get(keys, name);
        if (holder == null) {
            throw Refusal.Kind.NOT_FOUND.because("the state of " + name + " is not locked");
        }
        if (!id.isEmpty() && !holder.client().id().equals(id)) {
            throw lockedBy(holder);
        }
        release(holder, Event.Kind.UNLOCK_FORCED);
    }

    void expire(String id) {
        Holder holder = LOCKS.get(keys, name);
        if (holder == null
                || !holder.client().id().equals(id)
                || holder.expiresAtMillis() == 0
                || holder.expiresAtMillis() > keys.timeMillis()) {
            throw Refusal.Kind.ABORTED.because("the lock of " + name + " has not expired");
        }
        release(holder, Event.Kind.LOCK_EXPIRED);
    }

    void release(Holder holder, Event.Kind how) {
        LOCKS.delete(keys, name);
        interruptRun(holder);
        int records = JOURNAL.where(name).count(keys);
        record(how, holder.client(), records == 0 ? "" : records + " records of the journal are not in the state");
    }

    void interruptRun(Holder holder) {
        var key = Entry.of(name, holder.run());
        if (RUNS.get(keys, key) instanceof Run run && run.status() == Run.Status.RUNNING) {
            RUNS.put(keys, key, run.ended(Run.Status.INTERRUPTED, keys.calendarMillis(), ""));
        }
    }

    /// Returns the holder if the caller holds the lock with this id, and rejects the request
    /// otherwise.
    Holder requireHeld(String id) {
        Holder holder = LOCKS.get(keys, name);
        if (holder == null || !isOwn(holder, id)) {
            throw StackRefusal.LOCK_LOST.because("this client does not hold the lock of " + name + ", which may have"
                    + " been released by force or have expired: see althing ctl state history " + name);
        }
        return holder;
    }

    /// Replaces the stored holder of the lock, and keeps the lock's lease.
    void update(Holder holder) {
        LOCKS.put(
                keys,
                name,
                holder,
                Objects.requireNonNull(LOCKS.row(keys, name)).lease());
    }

    void requireFree() {
        if (LOCKS.get(keys, name) instanceof Holder holder) {
            throw lockedBy(holder);
        }
    }

    /// Returns whether the caller holds the lock. The user must match as well as the id, because
    /// everyone who may read a stack can see the id of its lock.
    boolean isOwn(Holder holder, String id) {
        return holder.client().id().equals(id) && holder.client().user().equals(user);
    }

    RefusalException lockedBy(Holder holder) {
        Client client = holder.client();
        return StackRefusal.STATE_LOCKED.because("the state of " + name + " is locked by " + client.who() + " ("
                + client.operation() + ", ID " + client.id() + ")");
    }

    RefusalException interrupted() {
        return StackRefusal.APPLY_INTERRUPTED.because("an apply of " + name + " was interrupted, and the state lacks"
                + " what it did: run `althing ctl stack recover` or `althing ctl stack apply` in its folder");
    }

    void record(Event.Kind kind, Client client, String detail) {
        long number = StackTables.newest(EVENTS, keys, name) + 1;
        EVENTS.put(keys, Entry.of(name, number), new Event(kind, keys.calendarMillis(), user, client, detail));
        EVENTS.delete(keys, Entry.of(name, number - EVENTS_MAX));
    }
}
