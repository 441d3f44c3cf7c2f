package io.althing.compatibility.differential;

import io.althing.compatibility.differential.PlainSession.Event;
import io.althing.compatibility.differential.PlainSession.Response;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;

/// Some clients of one server, which perform operations one after the other below a node of their
/// own.
final class ObservedServer implements AutoCloseable {
    private final int port;
    private final String root;
    private final List<PlainSession> clients = new ArrayList<>();

    /// All sessions in the order of their start.
    private final List<Long> sessions = new ArrayList<>();

    ObservedServer(int port, String root, int clients) throws IOException {
        this.port = port;
        this.root = root;
        for (int i = 0; i < clients; i++) {
            this.clients.add(open());
        }
        int error = this.clients
                .getFirst()
                .call(
                        OpCode.create,
                        new CreateRequest(
                                root, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT.toFlag()))
                .error();
        if (error != 0) {
            throw new IOException("cannot create " + root + ": error " + error);
        }
    }

    private PlainSession open() throws IOException {
        PlainSession session = new PlainSession(port);
        sessions.add(session.id());
        return session;
    }

    Observation perform(Operation operation) throws IOException {
        Observation.Builder out = new Observation.Builder();
        PlainSession client = clients.get(operation.session());
        boolean isEnd = operation.type() == OpCode.closeSession;
        try {
            if (operation.type() == Operation.RECONNECT) {
                client.reconnect();
            }
            int type = operation.type() == Operation.RECONNECT ? OpCode.setWatches2 : operation.type();
            Record request = operation.request().apply(root);
            Response response = client.call(type, request);
            add(out, isEnd ? sorted(response.events()) : response.events());
            out.add("error " + response.error());
            if (response.error() == 0) {
                new ResponseText(out, this::sessionName).add(type, response.body());
            } else if (type == OpCode.auth || response.error() == KeeperException.Code.UNIMPLEMENTED.intValue()) {
                client.awaitEnd();
            }
        } catch (EOFException | SocketTimeoutException e) {
            out.add(reason(e));
            client.reconnect();
        }
        if (isEnd) {
            client.close();
            clients.set(operation.session(), open());
        }
        for (PlainSession each : clients) {
            each.requestEvents();
        }
        for (int i = 0; i < clients.size(); i++) {
            List<Event> events = new ArrayList<>();
            try {
                events.addAll(clients.get(i).awaitEvents());
            } catch (EOFException | SocketTimeoutException e) {
                out.add("; client " + i + ": " + reason(e));
                clients.get(i).reconnect();
            }
            if (!events.isEmpty()) {
                out.add("; client " + i + ":");
                add(out, isEnd ? sorted(events) : events);
            }
        }
        return out.build();
    }

    /// The nodes of a session are deleted in no particular order.
    private static List<Event> sorted(List<Event> events) {
        return events.stream()
                .sorted(Comparator.comparing(Event::path).thenComparing(Event::type))
                .toList();
    }

    private static String reason(IOException e) {
        return e instanceof EOFException ? "connection closed" : "no response";
    }

    private static void add(Observation.Builder out, List<Event> events) {
        for (Event event : events) {
            out.add("event " + event.type() + " " + event.path()).zxid(event.zxid());
        }
    }

    private String sessionName(long id) {
        int number = sessions.indexOf(id);
        return id == 0 ? "none" : number < 0 ? "unknown" : "session " + number;
    }

    @Override
    public void close() throws IOException {
        for (PlainSession client : clients) {
            try {
                client.call(OpCode.closeSession, new EmptyRecord());
            } catch (EOFException _) {
                // Some servers close the connection before the response arrives.
            }
            client.close();
        }
    }
}
