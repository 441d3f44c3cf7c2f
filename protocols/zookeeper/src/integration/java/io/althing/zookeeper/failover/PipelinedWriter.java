package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;

/// One session that always has many creates in flight. Each connection numbers its own from 0 on.
final class PipelinedWriter extends Thread {
    private static final int IN_FLIGHT = 100;

    private final List<Integer> ports;
    private final String parent;
    private final RawSession session;

    /// How many creates were acknowledged, by connection.
    private final List<Integer> acknowledged = new ArrayList<>();

    private final AtomicInteger acknowledgedInAll = new AtomicInteger();
    private volatile boolean isStopped;
    private volatile Throwable failure;

    PipelinedWriter(List<Integer> ports, String parent, int timeoutMillis) {
        this.ports = ports;
        this.parent = parent;
        this.session = new RawSession(timeoutMillis);
    }

    int acknowledgedInAll() {
        if (failure != null) {
            throw new AssertionError("writer of " + parent, failure);
        }
        return acknowledgedInAll.get();
    }

    @Override
    public void run() {
        try {
            for (int attempt = Math.floorMod(parent.hashCode(), ports.size()); !isStopped; attempt++) {
                try {
                    session.connect(ports.get(attempt % ports.size()));
                    acknowledged.add(0);
                    while (!isStopped) {
                        write();
                    }
                } catch (IOException _) {
                    // Another member continues the session.
                }
            }
        } catch (Throwable e) {
            failure = e;
        }
    }

    private void write() throws IOException {
        int connection = acknowledged.size() - 1;
        int first = acknowledged.get(connection);
        for (int i = first; i < first + IN_FLIGHT; i++) {
            String path = parent + "/" + connection + "-" + i + "-";
            session.send(
                    i,
                    ZooDefs.OpCode.create,
                    new CreateRequest(
                            path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL.toFlag()));
        }
        session.flush();
        for (int i = first; i < first + IN_FLIGHT; i++) {
            var created = new CreateResponse();
            var header = session.receive(created);
            assertThat(header.getXid()).isEqualTo(i);
            assertThat(header.getErr()).isZero();
            assertThat(created.getPath()).startsWith(parent + "/" + connection + "-" + i + "-");
            acknowledged.set(connection, i + 1);
            acknowledgedInAll.incrementAndGet();
        }
    }

    private record Created(int connection, int number, long sequence) {
        static Created of(String name) {
            String[] parts = name.split("-");
            return new Created(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
        }
    }

    /// Checks that no acknowledged create is lost. Of those of each connection, the first ones took
    /// effect, in order and without a gap.
    void check() throws IOException, InterruptedException {
        isStopped = true;
        join();
        acknowledgedInAll();
        session.send(-1, ZooDefs.OpCode.getChildren, new GetChildrenRequest(parent, false));
        session.flush();
        var children = new GetChildrenResponse();
        assertThat(session.receive(children).getErr()).isZero();
        int[] applied = new int[acknowledged.size()];
        int last = 0;
        for (Created each : children.getChildren().stream()
                .map(Created::of)
                .sorted(Comparator.comparingLong(Created::sequence))
                .toList()) {
            assertThat(each.connection()).as("%s of %s", each, parent).isGreaterThanOrEqualTo(last);
            last = each.connection();
            assertThat(each.number()).as("%s of %s", each, parent).isEqualTo(applied[last]++);
        }
        for (int i = 0; i < applied.length; i++) {
            assertThat(applied[i])
                    .as("creates of %s through connection %s", parent, i)
                    .isGreaterThanOrEqualTo(acknowledged.get(i));
        }
        session.close();
    }
}
