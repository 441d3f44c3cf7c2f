package io.althing.feature.tasks.simulation;

import static java.util.Objects.requireNonNull;

import io.althing.tasks.ownership.OwnedKey;
import io.althing.tasks.ownership.ReferenceCounter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// Simulates processes that use the runtime's [ReferenceCounter]. They create objects, store
/// references in objects, send references to each other, read objects, and drop references.
///
/// Each connection delivers its messages in order, but with any delay. Processes die and
/// connections break. The messages in flight are then lost, and each side learns of the failure
/// later.
///
/// No object may be freed while a process can still use a reference to it. The exception is a
/// reference whose sender, or whose containing object, was lost before the owner learned of the
/// reference; using it causes an error. At the end, no object and no reference count may be left.
public final class ReferenceRun {
    private static final int PROCESSES = 5;
    private static final int STEPS = 1_500;

    /// One direction of a connection.
    private static final class Link {
        final Deque<Runnable> messages = new ArrayDeque<>();

        /// The references that the sender keeps until the receiver has confirmed them.
        final List<OwnedKey> lent = new ArrayList<>();

        boolean isBroken;
    }

    private final class Peer implements ReferenceCounter.Effects {
        final String name;
        final ReferenceCounter counter;
        final List<OwnedKey> held = new ArrayList<>();
        final Map<String, Link> links = new LinkedHashMap<>();
        boolean isAlive = true;

        Peer(String name) {
            this.name = name;
            this.counter = new ReferenceCounter(name, this);
        }

        Link to(String other) {
            return links.computeIfAbsent(other, _ -> new Link());
        }

        void post(Peer other, Runnable message) {
            Link link = to(other.name);
            if (link.isBroken) {
                notices.add(() -> noticeLoss(other));
            } else {
                link.messages.add(message);
            }
        }

        void noticeLoss(Peer other) {
            if (isAlive) {
                counter.processDied(other.name);
                List<OwnedKey> lent = List.copyOf(to(other.name).lent);
                to(other.name).lent.clear();
                lent.forEach(counter::release);
            }
        }

        @Override
        public void send(String process, ReferenceCounter.Notice notice, OwnedKey key) {
            Peer other = peer(process);
            post(other, () -> other.counter.receive(name, notice, key));
        }

        @Override
        public void free(OwnedKey key) {
            List<OwnedKey> inside = contents.remove(key);
            if (inside == null) {
                // An object is freed twice only if a late reference made its owner count it again.
                require(excused.contains(key), key + " is freed twice");
                return;
            }
            if (excused.contains(key)) {
                excused.addAll(inside);
            } else {
                for (Peer peer : peers) {
                    require(
                            !peer.isAlive || !peer.held.contains(key),
                            key + " is freed while " + peer.name + " holds it");
                }
            }
            inside.forEach(counter::release);
        }

        void take(OwnedKey key) {
            require(
                    contents.containsKey(key) || excused.contains(key) || !peer(key.owner()).isAlive,
                    key + " was freed on its way to " + name);
            counter.acquire(key);
            held.add(key);
            references++;
        }
    }

    private final SplittableRandom random;
    private final List<Peer> peers = new ArrayList<>();

    /// The objects that exist, each with the references that it contains.
    private final Map<OwnedKey, List<OwnedKey>> contents = new LinkedHashMap<>();

    private final Set<OwnedKey> excused = new LinkedHashSet<>();
    private final List<Runnable> notices = new ArrayList<>();
    private long references;

    private ReferenceRun(long seed) {
        this.random = new SplittableRandom(seed);
        for (int i = 0; i < PROCESSES; i++) {
            peers.add(new Peer(Integer.toString(i)));
        }
    }

    /// Runs one simulation, and returns the number of references that it created.
    ///
    /// @throws AssertionError if an object is freed too early or never
    public static long run(long seed) {
        var run = new ReferenceRun(seed);
        for (int step = 0; step < STEPS; step++) {
            run.step(run.any(run.peers));
        }
        run.finish();
        return run.references;
    }

    private Peer peer(String name) {
        return peers.get(Integer.parseInt(name));
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void step(Peer peer) {
        int choice = random.nextInt(1_000);
        Peer other = any(peers);
        boolean areTwo = !other.name.equals(peer.name);
        if (choice < 20 && !notices.isEmpty()) {
            notices.remove(random.nextInt(notices.size())).run();
        } else if (!peer.isAlive) {
            return;
        } else if (choice < 640) {
            deliver(peer.to(other.name));
        } else if (choice < 700 || peer.held.isEmpty()) {
            create(peer);
        } else if (choice < 770 && areTwo) {
            lend(peer, other, any(peer.held));
        } else if (choice < 830) {
            read(peer, any(peer.held));
        } else if (choice < 998) {
            drop(peer);
        } else if (choice == 998 && areTwo) {
            // Each side assumes that the other has died, and frees the objects that only the other holds.
            contents.keySet().stream()
                    .filter(key -> List.of(peer.name, other.name).contains(key.owner()))
                    .forEach(excused::add);
            disconnect(peer, other);
        } else if (choice == 999) {
            kill(peer);
        }
    }

    private static boolean deliver(Link link) {
        Runnable message = link.messages.poll();
        if (message != null) {
            message.run();
        }
        return message != null;
    }

    private void create(Peer peer) {
        var key = new OwnedKey(peer.name, references);
        List<OwnedKey> inside = peer.held.isEmpty() || random.nextBoolean() ? List.of() : List.of(any(peer.held));
        inside.forEach(peer.counter::acquire);
        contents.put(key, inside);
        if (peers.stream().anyMatch(other -> other.isAlive && peer.to(other.name).isBroken)) {
            excused.add(key);
        }
        peer.take(key);
    }

    private void lend(Peer sender, Peer receiver, OwnedKey key) {
        Link link = sender.to(receiver.name);
        sender.counter.acquire(key);
        link.lent.add(key);
        sender.post(receiver, () -> {
            receiver.take(key);
            receiver.counter.whenRegistered(() -> receiver.post(sender, () -> {
                link.lent.remove(key);
                sender.counter.release(key);
            }));
        });
    }

    /// Reads an object, and acquires the references that it contains. Half of the time it then
    /// drops the object, as programs often do.
    private void read(Peer peer, OwnedKey key) {
        if (contents.containsKey(key) && !peer.to(key.owner()).isBroken) {
            requireNonNull(contents.get(key)).forEach(peer::take);
            if (random.nextBoolean()) {
                peer.held.remove(key);
                peer.counter.release(key);
            }
        }
    }

    private void drop(Peer peer) {
        peer.counter.release(peer.held.remove(random.nextInt(peer.held.size())));
    }

    private void disconnect(Peer one, Peer other) {
        excused.addAll(one.to(other.name).lent);
        if (other.isAlive && one.isAlive) {
            excused.addAll(other.to(one.name).lent);
        }
        for (Link link : List.of(one.to(other.name), other.to(one.name))) {
            link.isBroken = true;
            link.messages.clear();
        }
        notices.add(() -> one.noticeLoss(other));
        notices.add(() -> other.noticeLoss(one));
    }

    private void kill(Peer peer) {
        peer.isAlive = false;
        contents.forEach((key, inside) -> {
            if (key.owner().equals(peer.name)) {
                excused.addAll(inside);
            }
        });
        contents.keySet().removeIf(key -> key.owner().equals(peer.name));
        peers.forEach(other -> disconnect(peer, other));
    }

    private void finish() {
        List<Peer> alive = peers.stream().filter(peer -> peer.isAlive).toList();
        boolean isBusy = true;
        while (isBusy) {
            isBusy = !notices.isEmpty();
            if (isBusy) {
                notices.removeLast().run();
            }
            for (Peer peer : alive) {
                for (Peer other : alive) {
                    isBusy |= deliver(peer.to(other.name));
                }
            }
            for (Peer peer : alive) {
                if (!peer.held.isEmpty()) {
                    drop(peer);
                    isBusy = true;
                }
            }
        }
        require(contents.isEmpty(), "objects are left behind: " + contents.keySet());
        alive.forEach(peer -> require(peer.counter.size() == 0, "process " + peer.name + " still counts references"));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
