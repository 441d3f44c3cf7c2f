package io.althing.tasks.runtime;

import static java.util.Objects.requireNonNull;

import io.althing.api.mapping.StageFailures;
import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.ownership.ReferenceCounter;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Packed;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.ObjectRef;
import io.ray.api.exception.RayException;
import java.lang.ref.Cleaner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Tracks the objects that this process owns, and its references to objects of other processes.
/// Callers must hold the endpoint's lock unless a method says otherwise.
final class ObjectTable implements ReferenceCounter.Effects {
    private static final Cleaner CLEANER = Cleaner.create();

    final ReferenceCounter counter;
    final Map<OwnedKey, Slot> owned = new LinkedHashMap<>();
    final HeapRelief heap = new HeapRelief();
    long ownedBytes;
    private final Core core;
    private final Endpoint endpoint;
    private long lastNumber;

    ObjectTable(Core core) {
        this.core = core;
        endpoint = core.endpoint;
        counter = new ReferenceCounter(endpoint.address(), this);
        endpoint.on(
                WireMessage.Count.class, (from, count) -> counter.receive(from.address(), count.notice(), count.key()));
        endpoint.on(WireMessage.Locate.class, this::locate);
        endpoint.on(WireMessage.Discard.class, (from, discard) -> discard(discard.key()));
        endpoint.on(WireMessage.Collect.class, (from, collect) -> core.background.execute(System::gc));
        endpoint.onLoss((peer, loss) -> counter.processDied(peer));
    }

    /// Creates an object that has no value yet, and returns a reference to it.
    <T> Ref<T> create(String callSite) {
        if (endpoint.isClosed()) {
            throw new RayException("The runtime has been shut down.");
        }
        Slot slot = new Slot(new OwnedKey(endpoint.address(), ++lastNumber));
        slot.callSite = callSite;
        owned.put(slot.key, slot);
        heap.countObjects(1);
        return refer(slot);
    }

    /// Creates a counted reference for a key that this process has received. This method acquires
    /// the lock itself.
    <T> Ref<T> borrow(OwnedKey key) {
        synchronized (endpoint) {
            Slot slot = owned.get(key);
            if (slot == null) {
                slot = new Slot(key);
                slot.value = key.owner().equals(endpoint.address()) ? freed(key) : null;
            }
            return refer(slot);
        }
    }

    /// Returns an equivalent reference that this driver or worker counts. If the reference belongs
    /// to another [Core], this method acquires the lock itself and borrows the object.
    Ref<?> local(ObjectRef<?> reference) {
        Ref<?> ref = (Ref<?>) reference;
        return ref.core.equals(core) ? ref : borrow(ref.slot.key);
    }

    /// Sets the value of an object that this process owns, and acquires the references inside the
    /// value.
    void set(Slot slot, Packed value) {
        for (OwnedKey key : value.nested()) {
            counter.acquire(key);
        }
        ownedBytes += value.sizeBytes();
        heap.countBytes(value.isStored() ? 0 : value.sizeBytes());
        if (owned.containsKey(slot.key) && slot.value == null) {
            fill(slot, value);
        } else {
            drop(value);
        }
    }

    /// Runs `waiter` when the slot receives its value. The slot must not have a value yet.
    void await(Slot slot, Runnable waiter) {
        if (slot.waiters.isEmpty()) {
            slot.waiters = new ArrayList<>(1);
        }
        slot.waiters.add(waiter);
        if (!slot.key.owner().equals(endpoint.address())) {
            askOwner(slot, "");
        }
    }

    /// Handles a value whose file could not be read. A borrower asks the owner again. The owner
    /// runs the task again if it can, and otherwise replaces the value with an error.
    void lost(Slot slot, String file) {
        Packed value = slot.value;
        if (value == null || file.isEmpty() || !value.file().equals(file)) {
            return;
        }
        slot.value = null;
        if (!slot.key.owner().equals(endpoint.address())) {
            askOwner(slot, file);
            return;
        }
        drop(value);
        if (slot.call == null || !core.calls.reconstruct(slot.call)) {
            set(
                    slot,
                    Failure.of(
                            Failure.Kind.LOST,
                            "The object " + slot.key + " from " + slot.callSite + " was lost with the node "
                                    + value.node()
                                    + ". Only results of tasks are computed again, within "
                                    + "althing.tasks.max-reconstructions "
                                    + "and althing.tasks.lineage-bytes."));
        }
    }

    /// Deletes an object's value even though references to it remain. Later reads get an error.
    void discard(OwnedKey key) {
        Slot slot = owned.get(key);
        if (slot != null) {
            clear(slot);
            set(slot, Failure.of(Failure.Kind.LOST, "The object " + key + " was deleted by a call of free."));
        } else if (!key.owner().equals(endpoint.address())) {
            endpoint.send(key.owner(), new WireMessage.Discard(key));
        }
    }

    @Override
    public void send(String process, ReferenceCounter.Notice notice, OwnedKey key) {
        endpoint.sendLater(process, new WireMessage.Count(notice, key));
    }

    @Override
    public void free(OwnedKey key) {
        Slot slot = owned.remove(key);
        if (slot != null) {
            heap.countObjects(-1);
            clear(slot);
            if (!slot.waiters.isEmpty()) {
                fill(slot, freed(key));
            }
            if (slot.onFree != null) {
                slot.onFree.run();
            }
        }
    }

    /// Fails all owned objects that have no value yet, so that threads stop waiting for them.
    void close() {
        Packed failure = Failure.of(Failure.Kind.RUNTIME, "The runtime was shut down before the object existed.");
        for (Slot slot : List.copyOf(owned.values())) {
            if (slot.value == null) {
                fill(slot, failure);
            }
        }
    }

    private <T> Ref<T> refer(Slot slot) {
        OwnedKey key = slot.key;
        counter.acquire(key);
        Ref<T> ref = new Ref<>(core, slot);
        CLEANER.register(ref, () -> {
            synchronized (endpoint) {
                counter.release(key);
            }
        });
        return ref;
    }

    private void clear(Slot slot) {
        Packed value = slot.value;
        slot.value = null;
        if (value != null) {
            drop(value);
        }
        if (slot.call != null) {
            core.calls.forgetLineage(slot.call);
        }
    }

    private void drop(Packed value) {
        ownedBytes -= value.sizeBytes();
        heap.countBytes(value.isStored() ? 0 : -value.sizeBytes());
        if (value.isStored()) {
            endpoint.sendLater(value.node(), new WireMessage.Delete(value.file()));
        }
        for (OwnedKey key : value.nested()) {
            counter.release(key);
        }
    }

    private void fill(Slot slot, Packed value) {
        slot.value = value;
        List<Runnable> waiters = slot.waiters;
        slot.waiters = List.of();
        for (Runnable waiter : waiters) {
            waiter.run();
        }
    }

    private void askOwner(Slot slot, String lostFile) {
        if (slot.asked) {
            return;
        }
        slot.asked = true;
        StageFailures.logFailure(endpoint.ask(slot.key.owner(), new WireMessage.Locate(slot.key, lostFile))
                .thenAccept(answer -> {
                    slot.asked = false;
                    fill(
                            slot,
                            answer instanceof WireMessage.Located located
                                    ? located.value()
                                    : Failure.of(
                                            Failure.Kind.OWNER,
                                            "The object " + slot.key + " is lost, because its owner " + slot.key.owner()
                                                    + " has died or is unreachable. "
                                                    + "The owner is the process that called remote() or put(): "
                                                    + "create long-lived objects in the driver."));
                }));
    }

    private void locate(Endpoint.Sender from, WireMessage.Locate request) {
        Slot slot = owned.get(request.key());
        if (slot == null) {
            from.reply().accept(new WireMessage.Located(freed(request.key())));
            return;
        }
        lost(slot, request.lostFile());
        Runnable answer = () -> from.reply().accept(new WireMessage.Located(requireNonNull(slot.value)));
        if (slot.value == null) {
            await(slot, answer);
        } else {
            answer.run();
        }
    }

    private static Packed freed(OwnedKey key) {
        return Failure.of(
                Failure.Kind.LOST,
                "The object " + key + " was freed, because its owner lost the connection to the "
                        + "process that held or passed on this reference.");
    }
}
