package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.permission.DeclaredRoute;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.util.List;

/// Commands whose words are separated by spaces, on a new connection after a login. Several are
/// separated by ` ; `, and the last one is the request.
record RedisWire(int port) implements Wire {
    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        String name = request.replaceFirst(".* ; ", "").split(" ", 2)[0];
        return routes.stream()
                .filter(route ->
                        route.protocol().equals("redis") && route.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no route is declared as " + name));
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        try (var connection = new RespClient(port)) {
            if (client != Client.ANONYMOUS) {
                assertThat(connection.call("AUTH", client.user, Client.PASSWORD))
                        .isEqualTo("+OK");
            }
            String reply = "";
            for (String command : request.split(" ; ", -1)) {
                reply = connection.run(command);
            }
            if (request.contains("SUBSCRIBE ")) {
                // The member could notice the closed connection only after the next request.
                for (String next = connection.run("RESET"); !next.equals("+RESET"); ) {
                    next = connection.read();
                }
            }
            return new Reply(!reply.startsWith("-"), reply);
        }
    }
}
