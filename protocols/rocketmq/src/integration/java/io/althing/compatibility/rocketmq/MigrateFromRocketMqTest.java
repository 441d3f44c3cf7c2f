package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicClients.bodies;
import static io.althing.compatibility.rocketmq.ClassicClients.message;
import static io.althing.compatibility.rocketmq.ClassicClients.take;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.testkit.process.Polling;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `ctl migrate from rocketmq`.
class MigrateFromRocketMqTest {
    private static RocketMqCluster cluster;

    @TempDir
    Path folder;

    private final Althing althing = Althing.connect(cluster.clientUrl());

    @BeforeAll
    static void start() throws Exception {
        cluster = new RocketMqCluster();
    }

    @AfterEach
    void disconnect() {
        althing.close();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /// Runs the command, which must end with the exit code, and returns its output.
    static String migrate(int code, RocketMqCluster target, String... arguments) {
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, UTF_8);
        var input = new Terminal.Input() {
            @Override
            public boolean isInteractive() {
                return false;
            }

            @Override
            public String ask(String question) {
                throw new AssertionError(question);
            }

            @Override
            public String askPassword(String question) {
                throw new AssertionError(question);
            }
        };
        var terminal = new Terminal(
                InputStream.nullInputStream(), out, out, Map.of("ALTHING_ENDPOINTS", target.clientUrl()), input);
        int actual = new Cli(terminal)
                .run(Stream.concat(Stream.of("migrate", "from", "rocketmq"), Stream.of(arguments))
                        .toList());
        assertThat(actual).as(printed.toString(UTF_8)).isEqualTo(code);
        return printed.toString(UTF_8);
    }

    /// Writes a store with RocketMQ's own encoder, and returns the file of its commit log.
    private Path store(String topic, int messages, int consumed) throws Exception {
        Path config = Files.createDirectories(folder.resolve("config"));
        Files.writeString(
                config.resolve("topics.json"),
                "{\"topicConfigTable\":{\"%s\":{\"perm\":6,\"readQueueNums\":1}}}".formatted(topic));
        Files.writeString(config.resolve("subscriptionGroup.json"), "{\"subscriptionGroupTable\":{\"mail\":{}}}");
        Files.writeString(
                config.resolve("consumerOffset.json"),
                "{\"offsetTable\":{\"%s@mail\":{0:%d}}}".formatted(topic, consumed));
        var log = ByteBuffer.allocate(4_096);
        for (int offset = 0; offset < messages; offset++) {
            var message = new MessageExt(
                    0, 1, new InetSocketAddress("127.0.0.1", 1), 1, new InetSocketAddress("127.0.0.1", 1), "");
            message.setTopic(topic);
            message.setQueueOffset(offset);
            message.setBody(("order-" + offset).getBytes(UTF_8));
            message.setBodyCRC(UtilAll.crc32(message.getBody()));
            log.put(MessageDecoder.encode(message, false));
        }
        return Files.write(Files.createDirectories(folder.resolve("commitlog")).resolve("0".repeat(20)), log.array());
    }

    @Test
    void aSecondRunCopiesWhatIsNewAndMovesTheGroupOn() throws Exception {
        store("continued", 4, 2);
        assertThat(migrate(0, cluster, folder.toString())).containsPattern("messages +2 +2 +0 +0");
        store("continued", 8, 6);

        migrate(0, cluster, folder.toString());

        assertThat(migrate(0, cluster, folder.toString())).contains("wrote 0 items");
        assertThat(althing.topic("continued")
                        .take("mail", 10, Duration.ofSeconds(60))
                        .await())
                .extracting(ReceivedMessage::text)
                .containsExactly("order-6", "order-7");
    }

    @Test
    void delayedMessagesKeepTheirQueue() throws Exception {
        Path file = store("delayed", 0, 0);
        Files.writeString(
                folder.resolve("config/topics.json"),
                "{\"topicConfigTable\":{\"delayed\":{\"perm\":6,\"readQueueNums\":4}}}");
        var log = ByteBuffer.allocate(4_096);
        for (int offset = 0; offset < 4; offset++) {
            var host = new InetSocketAddress("127.0.0.1", 1);
            var message = new MessageExt(0, 1, host, 1, host, "");
            message.setTopic("SCHEDULE_TOPIC_XXXX");
            message.setQueueOffset(offset);
            message.setBody(("order-" + offset).getBytes(UTF_8));
            MessageAccessor.putProperty(message, "REAL_TOPIC", "delayed");
            MessageAccessor.putProperty(message, "REAL_QID", "2");
            log.put(MessageDecoder.encode(message, false));
        }
        Files.write(file, log.array());

        migrate(0, cluster, folder.toString());

        assertThat(althing.topic("delayed").fetch(2, 0, 10, 0, Duration.ZERO).await())
                .extracting(ReceivedMessage::text)
                .containsExactly("order-0", "order-1", "order-2", "order-3");
    }

    @Test
    void damagedAndForeignFilesAreRefusedBeforeAnythingIsWritten() throws Exception {
        assertThat(migrate(1, cluster, folder.toString())).contains("is no store of a RocketMQ broker");
        Path log = store("damaged", 4, 0);
        byte[] whole = Files.readAllBytes(log);

        Files.write(log, Arrays.copyOf(whole, 150));
        assertThat(migrate(1, cluster, folder.toString())).contains("is damaged: it is cut off");
        Files.writeString(
                log,
                new String(whole, StandardCharsets.ISO_8859_1).replace("order-3", "order-9"),
                StandardCharsets.ISO_8859_1);
        assertThat(migrate(1, cluster, folder.toString())).contains("checksum", "nothing was written");
        Files.write(log, whole);
        Files.writeString(folder.resolve("config/consumerOffset.json"), "{\"offsetTable\":{\"damaged@mail\":{0:");
        assertThat(migrate(1, cluster, folder.toString())).contains("consumerOffset.json is damaged");

        assertThat(althing.messagingAdmin().topics("").await().all())
                .noneMatch(each -> each.settings().name().equals("damaged"));
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void whatARealBrokerHasMovesWhileItRunsAndFromItsFiles() throws Exception {
        String settings = """
                brokerName=broker-a
                mappedFileSizeCommitLog=65536
                diskMaxUsedSpaceRatio=95
                osPageCacheBusyTimeOutMills=60000
                waitTimeMillsInSendQueue=60000
                """;
        try (var broker = RealBroker.start("rocketmq", settings, folder);
                var second = new RocketMqCluster()) {
            String nameServer = broker.endpoints().getFirst();
            String store = folder.resolve("store").toString();
            fill(nameServer);
            String delayed = "delayed messages +2 +2";
            assertThat(migrate(0, cluster, "--from", nameServer, "--dry-run")).contains("nothing was written");
            assertThat(migrate(0, cluster, "--from", nameServer)).containsPattern(delayed);
            broker.stop(1);
            assertThat(migrate(0, second, store)).containsPattern(delayed);
            assertThat(migrate(0, second, store)).contains("wrote 0 items");

            for (RocketMqCluster target : List.of(cluster, second)) {
                try (var clients = new ClassicClients(target.nameServers())) {
                    assertThat(bodies(clients.listen("fast", "orders", "*"), 2))
                            .containsExactlyInAnyOrder("order-398" + " ".repeat(5_000), "order-399");
                    assertThat(take(clients.listen("slow", "orders", "paid"), 300))
                            .extracting(MessageExt::getKeys)
                            .containsExactlyInAnyOrderElementsOf(IntStream.range(100, 400)
                                    .mapToObj(i -> "key-" + i)
                                    .toList());
                }
            }
            try (var fromFiles = Althing.connect(second.clientUrl())) {
                assertThat(fromFiles
                                .topic("slow.old-dead-letters")
                                .fetch(0, 0, 10, 0, Duration.ZERO)
                                .await())
                        .extracting(ReceivedMessage::text)
                        .containsExactly("poison");
            }
        }
    }

    /// Two queues with 200 messages each, of which one group has consumed 50 and another 199;
    /// messages for later; a dead letter.
    private static void fill(String nameServer) throws Exception {
        try (var clients = new ClassicClients(nameServer)) {
            var admin = clients.configure(new DefaultMQAdminExt(60_000), DefaultMQAdminExt::shutdown);
            admin.start();
            var producer = clients.producer("orders", 2);
            Polling.await("the name server knows the topic", Duration.ofSeconds(90), () -> hasRoute(admin));
            for (int number = 0; number < 400; number++) {
                // The client compresses the long one.
                var sent = message("orders", "order-" + number + " ".repeat(number == 398 ? 5_000 : 0));
                sent.setTags("paid");
                sent.setKeys("key-" + number);
                producer.send(sent, new MessageQueue("orders", "broker-a", number % 2));
            }
            var later = message("orders", "later");
            later.setDelayTimeLevel(18);
            producer.send(later);

            var timed = message("orders", "in an hour");
            timed.setDelayTimeSec(3_600);
            producer.send(timed);
            String address = admin.examineTopicRouteInfo("orders")
                    .getBrokerDatas()
                    .getFirst()
                    .selectBrokerAddr();
            for (var group : Map.of("slow", 50, "fast", 199).entrySet()) {
                var settings = new SubscriptionGroupConfig();
                settings.setGroupName(group.getKey());
                admin.createAndUpdateSubscriptionGroupConfig(address, settings);
                for (int queue = 0; queue < 2; queue++) {
                    admin.updateConsumeOffset(
                            address, group.getKey(), new MessageQueue("orders", "broker-a", queue), group.getValue());
                }
            }
            var poison = message("%RETRY%slow", "poison");
            MessageAccessor.setReconsumeTime(poison, "99");
            producer.send(poison);
        }
    }

    private static boolean hasRoute(DefaultMQAdminExt admin) {
        try {
            return admin.examineTopicRouteInfo("orders") != null;
        } catch (Exception _) {
            return false;
        }
    }
}
