package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicClients.body;
import static io.althing.compatibility.rocketmq.ClassicClients.message;
import static io.althing.compatibility.rocketmq.ClassicClients.take;
import static io.althing.compatibility.rocketmq.RocketMqCluster.PROVIDER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Producers with the default retries of their clients, while members stop.
@Tag("thorough")
class RocketMqRestartTest {
    private static RocketMqCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new RocketMqCluster(true);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static DefaultMQProducer classicProducer(String nameServers) throws Exception {
        var producer = new DefaultMQProducer("senders");
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName(UUID.randomUUID().toString());
        // An election on a busy machine can take longer than the default of 3 s.
        producer.setSendMsgTimeout(30_000);
        producer.start();
        return producer;
    }

    @Test
    void noClassicSendFailsInARollingRestartAndEachQueueIsConsumedInOrder() throws Exception {
        var queueBySent = new ConcurrentHashMap<Integer, Integer>();
        var producer = classicProducer(cluster.nameServers());
        try (var clients = new ClassicClients(cluster.nameServers())) {
            clients.producer("classic", 2);
            var received = new LinkedBlockingQueue<MessageExt>();
            var consumer = clients.consumer("classic");
            consumer.setNamesrvAddr(cluster.nameServers());
            consumer.subscribe("classic", "*");
            consumer.registerMessageListener((MessageListenerOrderly) (messages, _) -> {
                received.addAll(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();

            new RestartLoad(
                            "rocketmq-client",
                            number -> queueBySent.put(
                                    number,
                                    producer.send(message("classic", Integer.toString(number)))
                                            .getMessageQueue()
                                            .getQueueId()))
                    .during(cluster::restartStep)
                    .requireNoFailure();

            var missing = new TreeSet<>(queueBySent.keySet());
            int[] lastNumbers = new int[2];
            long[] nextOffsets = new long[2];
            while (!missing.isEmpty()) {
                MessageExt next = take(received, 1).getFirst();
                int number = Integer.parseInt(body(next));
                int queue = next.getQueueId();
                assertThat(next.getQueueOffset()).isEqualTo(nextOffsets[queue]++);
                // A send that the client has repeated can be stored twice.
                if (queueBySent.get(number) == queue && missing.remove(number)) {
                    assertThat(number).isGreaterThanOrEqualTo(lastNumbers[queue]);
                    lastNumbers[queue] = number;
                }
            }
        } finally {
            producer.shutdown();
        }
    }

    @Test
    void noClassicSendFailsWhenItsMemberIsKilled(@TempDir Path folder) throws Exception {
        try (var members = ClusterCommands.start(TestCluster.ofProcesses(folder, RestartingCluster.MEMBERS))) {
            int leader = members.leader();
            String address = "127.0.0.1:" + members.protocolPort(leader, ClusterCommands.CLASSIC_PORT);
            try (var clients = new ClassicClients(address)) {
                clients.producer("killed", 2).send(message("killed", "first"));
            }
            var producer = classicProducer(address);
            try {
                new RestartLoad("rocketmq-client, with kill -9", _ -> producer.send(message("killed", "order")))
                        .during(1, () -> members.kill(leader))
                        .requireNoFailure();
            } finally {
                producer.shutdown();
            }
        }
    }

    @Test
    void noSendOverGrpcFailsInARollingRestart() throws Exception {
        cluster.createTopic("grpc", "NORMAL");
        try (var producer = PROVIDER.newProducerBuilder()
                .setClientConfiguration(cluster.configuration().build())
                .setTopics("grpc")
                .build()) {
            new RestartLoad(
                            "rocketmq-client-java",
                            _ -> producer.send(PROVIDER.newMessageBuilder()
                                    .setTopic("grpc")
                                    .setBody("order".getBytes(UTF_8))
                                    .build()))
                    .during(cluster::restartStep)
                    .requireNoFailure();
        }
    }
}
