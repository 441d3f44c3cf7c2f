package io.althing.bench.system;

import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs Kafka as a compared system, with its distribution's default heap. Each member is both
/// controller and broker, and a write needs a majority of the replicas to be in sync.
public final class KafkaSystem extends Broker {
    private final boolean isSynced;

    /// Describes the system, without downloading it.
    ///
    /// @param isSynced whether Kafka syncs messages to disk before it acknowledges them, which is
    ///     not its default
    public KafkaSystem(Path peers, boolean isSynced) {
        super(peers.resolve("kafka.xml"));
        this.isSynced = isSynced;
    }

    @Override
    public String name() {
        return isSynced ? "kafka" : "kafka-unsynced";
    }

    @Override
    public String version() throws IOException {
        return "Kafka " + versionNumber() + (isSynced ? "" : " without syncs to disk");
    }

    @Override
    public SystemApi api() {
        return SystemApi.KAFKA;
    }

    @Override
    public BenchCluster start(Path folder, int members) throws IOException {
        List<String> addresses = FreePorts.take(2 * members).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        String shared = sharedSettings(addresses.subList(members, 2 * members));
        BenchCluster benchCluster = cluster(folder);
        for (int id = 1; id <= members; id++) {
            String endpoint = addresses.get(id - 1);
            Path data = Files.createDirectories(folder.resolve("m" + id));
            Files.writeString(data.resolve("meta.properties"), """
                version=1
                cluster.id=AAAAAAAAAAAAAAAAAAAAAQ
                node.id=%s
                """.formatted(id));
            Path settings = folder.resolve("m" + id + ".properties");
            Files.writeString(settings, shared + """
                node.id=%s
                listeners=PLAINTEXT://%s,CONTROLLER://%s
                log.dirs=%s
                """.formatted(id, endpoint, addresses.get(members + id - 1), data));
            benchCluster.add(
                    endpoint, java(List.of("-Xmx1g", "-Xms1g", "-XX:+UseG1GC", "kafka.Kafka", settings.toString())));
        }
        return benchCluster.awaitServing();
    }

    private String sharedSettings(List<String> controllers) {
        int members = controllers.size();
        String voters = IntStream.range(0, members)
                .mapToObj(i -> (i + 1) + "@" + controllers.get(i))
                .collect(Collectors.joining(","));
        return """
            process.roles=broker,controller
            controller.quorum.voters=%s
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
            min.insync.replicas=%s
            offsets.topic.replication.factor=%s
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=%3$s
            transaction.state.log.min.isr=%2$s
            transaction.state.log.num.partitions=16
            add.partitions.to.txn.retry.backoff.ms=1
            group.initial.rebalance.delay.ms=0
            %s
            """.formatted(voters, members / 2 + 1, members, isSynced ? "log.flush.interval.messages=1" : "");
    }
}
