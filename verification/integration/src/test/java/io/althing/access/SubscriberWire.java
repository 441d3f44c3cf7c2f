package io.althing.access;

import io.althing.platform.permission.DeclaredRoute;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Redis' commands that subscribe, each on a new connection that stays open. `READ N` waits for
/// the next N messages of the latest connection.
final class SubscriberWire implements Wire.WithEvents {
    private final int port;
    private final List<RespClient> connections = new ArrayList<>();

    SubscriberWire(int port) {
        this.port = port;
    }

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return new RedisWire(port).route(request, routes);
    }

    @Override
    public synchronized Reply send(String request, Client client) throws IOException {
        List<String> words = List.of(request.split(" ", -1));
        boolean isRead = words.getFirst().equals("READ");
        if (!isRead) {
            connections.add(new RespClient(port));
            connections.getLast().call("AUTH", client.user, Client.PASSWORD);
            connections.getLast().send(RespClient.encode(words));
        }
        List<String> replies = new ArrayList<>();
        for (int left = isRead ? Integer.parseInt(words.getLast()) : words.size() - 1; left > 0; left--) {
            replies.add(connections.getLast().read());
            if (replies.getLast().startsWith("-")) {
                return new Reply(false, replies.getLast());
            }
        }
        return new Reply(true, replies.toString());
    }

    @Override
    public synchronized Callable<Reply> subscribe(String request, Client client) throws IOException {
        Reply reply = send(request, client);
        RespClient connection = connections.getLast();
        return () -> reply.isOk() ? new Reply(true, connection.read()) : reply;
    }

    @Override
    public synchronized void close() throws IOException {
        while (!connections.isEmpty()) {
            connections.removeLast().close();
        }
    }
}
