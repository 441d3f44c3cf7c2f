package io.althing.compatibility.seata;

import io.althing.node.MemberStartException;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.EnabledFeatures;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A cluster whose members serve Seata's clients.
final class SeataCluster implements AutoCloseable {
    private final Path data = Files.createTempDirectory("althing-seata");
    private final List<AlthingServer> members = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();

    SeataCluster(int size) throws IOException {
        List<Integer> ports = FreePorts.take(2 * size);
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            founders.add("m" + i + "=http://127.0.0.1:" + ports.get(i));
        }
        for (int i = 0; i < size; i++) {
            String address = "127.0.0.1:" + ports.get(size + i);
            addresses.add(address);
            members.add(start(
                    "--name=m" + i,
                    "--data-dir=" + data.resolve("m" + i),
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--listen-peer-urls=http://127.0.0.1:" + ports.get(i),
                    "--initial-cluster=" + String.join(",", founders),
                    "--protocols=seata",
                    "--seata-listen-urls=tcp://" + address));
        }
        Polling.await(
                "the members accept requests to all state machines",
                Duration.ofSeconds(60),
                () -> members.stream()
                        .allMatch(each ->
                                each.member().isCaughtUp() && EnabledFeatures.areComplete(each.member(), List.of())));
    }

    private static AlthingServer start(String... flags) throws IOException {
        try {
            return AlthingServer.start(ServerConfig.of(List.of(flags)), (reason, cause) -> {
                throw new AssertionError("the member halted: " + reason, cause);
            });
        } catch (MemberStartException | UsageException e) {
            throw new IOException("the member cannot start: " + e.getMessage(), e);
        }
    }

    private int leader() {
        int[] leader = {-1};
        Polling.await("a member leads", Duration.ofSeconds(60), () -> {
            for (int i = 0; i < members.size(); i++) {
                var status = members.get(i).member().status();
                if (status.leaderId() == status.memberId()) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /// The leader first.
    List<String> addresses() {
        List<String> sorted = new ArrayList<>(addresses);
        sorted.addFirst(sorted.remove(leader()));
        return sorted;
    }

    /// There must be a majority without it.
    void stopLeader() {
        int leader = leader();
        addresses.remove(leader);
        members.remove(leader).close();
    }

    @Override
    public void close() throws IOException {
        members.forEach(AlthingServer::stop);
        FileTrees.delete(data);
    }
}
