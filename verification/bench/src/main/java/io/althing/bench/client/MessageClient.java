package io.althing.bench.client;

import io.althing.bench.harness.BenchCluster;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// Sends messages to one topic of a system with the client that its makers recommend, and receives
/// them.
public interface MessageClient extends AutoCloseable {
    String TOPIC = "messages";

    static MessageClient connect(BenchCluster cluster) throws IOException {
        return switch (cluster.system()) {
            case "kafka" -> new KafkaMessages(cluster.endpoints());
            case "rocketmq" -> new RocketMqMessages(cluster.endpoints().getLast());
            default -> new SdkMessages(cluster.endpoints());
        };
    }

    /// Sends a message. The result completes when the system has acknowledged it.
    CompletionStage<?> send(byte[] body);

    /// Begins to consume, as the only consumer of a group. A message is acknowledged when the
    /// receiver returns.
    ///
    /// @param receiver may be called by several threads; must not block
    void receive(Consumer<byte[]> receiver) throws IOException;

    @Override
    void close();
}
