package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Models a lock on one Redis server with a replica. The primary answers before the replica has the
/// write, so a failover can lose the lock. The source is Redis' page "Distributed Locks with
/// Redis", section "Why Failover-based Implementations Are Not Enough". A single node plays the
/// role of the majority of Sentinels.
final class RedisReplicaModel implements StageModel {
    private static final List<Integer> REDIS = List.of(1, 2);
    private static final int SENTINEL = 3;
    private static final int PING_MILLIS = 300;
    private static final int DOWN_AFTER_MILLIS = 1_000;

    record Replicate(String owner, int ttlMillis) implements StageMessage {}

    record Pong() implements StageMessage.Background {}

    private static final class Configuration {
        int primary = 1;
    }

    private final LockedCounter counter = new LockedCounter((_, primary) -> List.of(primary), true);

    @Override
    public Layout layout() {
        return LockedCounter.layout(List.of(1, 2, SENTINEL));
    }

    @Override
    public StageNode start(NodeContext context) {
        return REDIS.contains(context.id())
                ? new Server(context)
                : context.id() == SENTINEL ? new Sentinel(context) : counter.start(context);
    }

    private static int otherThan(int server) {
        return server == 1 ? 2 : 1;
    }

    private static final class Server implements StageNode {
        private final NodeContext node;
        private final ExpiringKey key;
        private boolean isPrimary;

        Server(NodeContext node) {
            this.node = node;
            key = new ExpiringKey(node);
        }

        @Override
        public void receive(int from, StageMessage message) {
            if (message instanceof LockedCounter.Primary(int primary)) {
                isPrimary = primary == node.id();
                node.send(from, new Pong());
            } else if (message instanceof Replicate(String owner, int ttlMillis) && !isPrimary) {
                key.set(owner, ttlMillis);
            } else if (isPrimary && key.execute(from, message)) {
                node.send(otherThan(node.id()), new Replicate(key.owner(), key.remainingMillis()));
            }
        }

        @Override
        public View view() {
            return key.view(isPrimary ? "primary" : "replica");
        }
    }

    private static final class Sentinel implements StageNode {
        private final NodeContext node;
        private final Configuration configuration;
        private final Map<Integer, Integer> heardMillis = new HashMap<>();

        Sentinel(NodeContext node) {
            this.node = node;
            configuration = node.disk(Configuration.class, Configuration::new);
            REDIS.forEach(server -> heardMillis.put(server, node.nowMillis()));
            node.every(PING_MILLIS, this::check);
        }

        private boolean isDown(int server) {
            return node.nowMillis() - heardMillis.getOrDefault(server, 0) > DOWN_AFTER_MILLIS;
        }

        private void check() {
            if (isDown(configuration.primary) && !isDown(otherThan(configuration.primary))) {
                configuration.primary = otherThan(configuration.primary);
                node.note("redis.promotes", configuration.primary);
            }
            node.send(REDIS, new LockedCounter.Primary(configuration.primary));
            node.send(LockedCounter.CLIENTS, new LockedCounter.Primary(configuration.primary));
        }

        @Override
        public void receive(int from, StageMessage message) {
            heardMillis.put(from, node.nowMillis());
        }

        @Override
        public View view() {
            return new View("sentinel", "primary " + configuration.primary, List.of());
        }
    }
}
