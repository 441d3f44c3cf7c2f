package io.althing.acceptance;

import io.althing.chaos.cluster.MemberClient;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

/// Members that serve clients on free ports of the loopback interface.
public interface Cluster extends AutoCloseable {
    int size();

    /// The client address of a member, such as `http://127.0.0.1:12379`.
    String endpoint(int i);

    default List<String> endpoints() {
        return IntStream.range(0, size()).mapToObj(this::endpoint).toList();
    }

    default int clientPort(int i) {
        return URI.create(endpoint(i)).getPort();
    }

    /// Returns a page of a member, or an empty text if the request fails.
    default String get(int i, String path) {
        return MemberClient.page(endpoint(i), path);
    }

    /// Waits for the metrics page of a running member, which may stall for longer than one request.
    default String metrics(int i) {
        String[] page = {""};
        ProcessCluster.await("the metrics of member " + i, () -> {
            page[0] = get(i, "/metrics");
            return !page[0].isEmpty();
        });
        return page[0];
    }

    /// Waits for a leader.
    int leader();

    @Override
    void close();
}
