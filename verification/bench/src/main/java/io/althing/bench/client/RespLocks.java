package io.althing.bench.client;

import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// Locks as Redis' client libraries do. It acquires a lock with `SET NX PX`, and releases it with a
/// script that deletes the key only for its holder and wakes the waiters. With several servers this
/// is Redlock, which asks all servers at once and needs a majority.
public final class RespLocks implements AutoCloseable {
    private static final String UNLOCK = """
            if redis.call('get', KEYS[1]) == ARGV[1] then
              redis.call('del', KEYS[1])
              if ARGV[2] == 'wake' then redis.call('publish', KEYS[1], 'free') end
            end""";

    private final String holder = UUID.randomUUID().toString();
    private final List<Integer> ports;
    private final List<RespClient> servers = new ArrayList<>();
    private final List<RespClient> subscriptions = new ArrayList<>();
    private final String unlockSha;

    public RespLocks(List<Integer> ports) throws IOException {
        this.ports = ports;
        for (int port : ports) {
            servers.add(new RespClient(port));
        }
        unlockSha = askAll(servers, "SCRIPT", "LOAD", UNLOCK).getFirst().substring(1);
    }

    private static List<String> askAll(List<RespClient> clients, String... words) throws IOException {
        String command = RespClient.encode(List.of(words));
        for (RespClient client : clients) {
            client.send(command);
        }
        return readAll(clients);
    }

    private static List<String> readAll(List<RespClient> clients) throws IOException {
        var replies = new ArrayList<String>();
        for (RespClient client : clients) {
            replies.add(client.read());
            if (replies.getLast().startsWith("-")) {
                throw new IOException(replies.getLast());
            }
        }
        return replies;
    }

    /// Waits until this client holds the lock. A client subscribes only once, so it can wait for
    /// only one lock name during its lifetime.
    public void lock(String name) throws IOException {
        while (!tryLock(name)) {
            if (subscriptions.isEmpty()) {
                for (int port : ports) {
                    subscriptions.add(new RespClient(port));
                }
                askAll(subscriptions, "SUBSCRIBE", name);
            } else {
                readAll(subscriptions);
            }
        }
    }

    private boolean tryLock(String name) throws IOException {
        int granted = Collections.frequency(askAll(servers, "SET", name, holder, "NX", "PX", "60000"), "+OK");
        if (granted > 0 && 2 * granted < servers.size()) {
            askAll(servers, "EVALSHA", unlockSha, "1", name, holder, "quiet");
        }
        return 2 * granted > servers.size();
    }

    public void unlock(String name) throws IOException {
        askAll(servers, "EVALSHA", unlockSha, "1", name, holder, "wake");
    }

    @Override
    public void close() throws IOException {
        for (RespClient each :
                Stream.concat(servers.stream(), subscriptions.stream()).toList()) {
            each.close();
        }
    }
}
