package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The part that all lock models share: two clients that add 1 to a counter while they hold a lock,
/// and the storage node that keeps the counter. The setting is that of Kleppmann, "How to do
/// distributed locking" (2016).
final class LockedCounter {
    static final List<Integer> CLIENTS = List.of(6, 7);
    static final int STORAGE = 8;
    static final int TTL_MILLIS = 5_000;

    private static final int ATTEMPT_MILLIS = 1_200;
    private static final int WORK_MILLIS = 2_000;
    private static final int ATTEMPTS_MAX = 6;

    /// Requests the lock, like the Redis command `SET lock owner NX PX ttl`.
    record Acquire(String owner) implements StageMessage.Round {}

    /// Tells a client that a server has granted it the lock.
    ///
    /// @param token the fencing token, which grows with each holder; 0 if the lock has no tokens
    record Granted(String owner, int token) implements StageMessage {}

    record Busy(String owner) implements StageMessage {}

    /// Deletes the lock if it still has this owner.
    record Release(String owner) implements StageMessage {}

    /// Announces which server is the primary, to which clients must send their requests.
    record Primary(int node) implements StageMessage.Background {}

    record Load(String owner, int token) implements StageMessage {}

    record Loaded(String owner, int value) implements StageMessage {}

    record Store(String owner, int token, int value) implements StageMessage {}

    record Outcome(String owner, boolean isStored) implements StageMessage {}

    /// Chooses the servers that a client asks for the lock. A majority of them must grant it.
    interface Servers {
        List<Integer> of(int attempt, int primary);
    }

    private static final class Counter {
        int value;
        int token;
    }

    /// Counts a client's attempts on its disk, so that each attempt has a unique owner name even
    /// after a crash.
    private static final class Attempts {
        int count;
    }

    private final Servers servers;
    private final boolean promisesOneHolder;

    /// For each client that holds the lock, the time until which it considers the lock valid. Used
    /// only to detect two holders.
    private final Map<Integer, Integer> heldUntil = new HashMap<>();

    /// @param promisesOneHolder whether to report a violation if two clients hold the lock at the
    ///     same time
    LockedCounter(Servers servers, boolean promisesOneHolder) {
        this.servers = servers;
        this.promisesOneHolder = promisesOneHolder;
    }

    static StageModel.Layout layout(List<Integer> servers) {
        return new StageModel.Layout(
                Stream.of(servers, CLIENTS, List.of(STORAGE))
                        .flatMap(List::stream)
                        .toList(),
                CLIENTS,
                "job",
                List.of(),
                12_000);
    }

    /// Starts a client or the storage.
    StageNode start(NodeContext node) {
        heldUntil.remove(node.id());
        return node.id() == STORAGE ? new Storage(node, node.disk(Counter.class, Counter::new)) : new Client(node);
    }

    private final class Client implements StageNode {
        private final NodeContext node;
        private final Deque<StageRequest> jobs = new ArrayDeque<>();
        private final Set<Integer> grants = new TreeSet<>();
        private List<Integer> asked = List.of();
        private int primary = 1;
        private String owner = "";
        private int attempts;
        private int askedMillis;
        private int token;
        private boolean isHolder;

        Client(NodeContext node) {
            this.node = node;
        }

        @Override
        public void request(StageRequest request) {
            jobs.add(request);
            if (jobs.size() == 1) {
                acquire();
            }
        }

        private void acquire() {
            int attempt = ++node.disk(Attempts.class, Attempts::new).count;
            String name = (node.id() == CLIENTS.getFirst() ? "A" : "B") + attempt;
            owner = name;
            attempts++;
            askedMillis = node.nowMillis();
            asked = servers.of(attempt, primary);
            grants.clear();
            node.send(asked, new Acquire(owner));
            node.after(ATTEMPT_MILLIS + node.random().nextInt(ATTEMPT_MILLIS / 4), () -> {
                if (owner.equals(name) && !isHolder) {
                    finish(attempts < ATTEMPTS_MAX);
                }
            });
            node.after(2 * TTL_MILLIS, () -> {
                if (owner.equals(name)) {
                    finish(false);
                }
            });
        }

        @Override
        public void receive(int from, StageMessage message) {
            switch (message) {
                case Primary(int server) -> primary = server;
                case Granted granted when granted.owner.equals(owner) -> onGranted(from, granted.token);
                case Loaded loaded
                when loaded.owner.equals(owner) ->
                    node.after(WORK_MILLIS, () -> node.send(STORAGE, new Store(loaded.owner, token, loaded.value + 1)));
                case Outcome outcome
                when outcome.owner.equals(owner) -> {
                    node.complete(jobs.element(), outcome.isStored ? "OK" : "REFUSED");
                    finish(false);
                }
                default -> {}
            }
        }

        /// Counts a server's grant. With a majority, the client holds the lock and loads the
        /// counter. The lock's TTL counts from the time of the request, not from the last answer.
        private void onGranted(int from, int granted) {
            int validUntil = askedMillis + TTL_MILLIS;
            if (grants.add(from) && grants.size() == asked.size() / 2 + 1 && node.nowMillis() < validUntil) {
                isHolder = true;
                token = granted;
                node.note(token == 0 ? "lock.held" : "lock.held-with-token", token);
                if (promisesOneHolder && heldUntil.values().stream().anyMatch(until -> until > node.nowMillis())) {
                    node.violation("two-holders");
                }
                heldUntil.put(node.id(), validUntil);
                node.send(STORAGE, new Load(owner, token));
            }
        }

        private void finish(boolean triesAgain) {
            node.send(asked, new Release(owner));
            heldUntil.remove(node.id());
            isHolder = false;
            owner = "";
            if (!triesAgain) {
                jobs.remove();
                attempts = 0;
            }
            if (!jobs.isEmpty()) {
                acquire();
            }
        }

        @Override
        public View view() {
            return new View(
                    isHolder ? "holder" : jobs.isEmpty() ? "client" : "waiter",
                    isHolder && token > 0 ? owner + ", token " + token : owner,
                    List.of());
        }
    }

    /// The node that stores the counter. It refuses reads and writes whose fencing token is lower
    /// than one it has seen. If the lock has no tokens, all tokens are 0, and nothing is refused.
    private record Storage(NodeContext node, Counter counter) implements StageNode {
        @Override
        public void receive(int from, StageMessage message) {
            if (message instanceof Load load && admits(from, load.owner, load.token)) {
                node.send(from, new Loaded(load.owner, counter.value));
            } else if (message instanceof Store store && admits(from, store.owner, store.token)) {
                if (store.value != counter.value + 1) {
                    node.violation("lost-update", store.value, counter.value);
                }
                counter.value = store.value;
                node.send(from, new Outcome(store.owner, true));
            }
        }

        private boolean admits(int from, String owner, int token) {
            if (token < counter.token) {
                node.note("lock.fenced", token, counter.token);
                node.send(from, new Outcome(owner, false));
                return false;
            }
            counter.token = token;
            return true;
        }

        @Override
        public View view() {
            return new View(
                    "storage",
                    "counter " + counter.value + (counter.token > 0 ? ", token " + counter.token : ""),
                    List.of());
        }
    }
}
