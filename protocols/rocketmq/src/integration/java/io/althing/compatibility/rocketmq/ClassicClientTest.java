package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicClients.bodies;
import static io.althing.compatibility.rocketmq.ClassicClients.message;
import static io.althing.compatibility.rocketmq.ClassicClients.take;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.client.Althing;
import io.althing.client.messaging.GroupProgress;
import io.althing.client.messaging.NewMessage;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// RocketMQ's classic clients and `mqadmin`, unchanged, with three members. The last tests change
/// the cluster.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClassicClientTest {
    private static final Duration LONG = Duration.ofSeconds(90);

    private static RocketMqCluster cluster;

    private final ClassicClients clients = new ClassicClients(cluster.nameServers());
    private final Althing althing = Althing.connect(cluster.clientUrl());

    @BeforeAll
    static void start() throws Exception {
        cluster = new RocketMqCluster(true);
    }

    @AfterEach
    void stopClients() {
        clients.close();
        althing.close();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /// The scenarios mostly wait, so they run at the same time.
    private static Stream<DynamicTest> scenarios(String version, ClassLoader loader) throws Exception {
        Class<?> type = loader.loadClass(ClassicScenarios.class.getName());
        String nameServers = cluster.nameServers();
        var tests = new ArrayList<DynamicTest>();
        for (Method method : type.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && !method.getName().equals("close")) {
                var outcome = new FutureTask<>(() -> {
                    var constructor = type.getConstructor(String.class, String.class);
                    try (var scenarios =
                            (AutoCloseable) constructor.newInstance(nameServers, version + "-" + method.getName())) {
                        return method.invoke(scenarios);
                    }
                });
                var thread = Thread.ofPlatform().daemon().unstarted(outcome);
                thread.setContextClassLoader(loader);
                thread.start();
                tests.add(DynamicTest.dynamicTest(method.getName(), outcome::get));
            }
        }
        return tests.stream();
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> theNewestClientForJava() throws Exception {
        return scenarios("new", getClass().getClassLoader());
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> theOldestClientForJava() throws Exception {
        var path = new ArrayList<URL>();
        try (var jars = Files.newDirectoryStream(Path.of("target", "old-client"))) {
            for (Path jar : jars) {
                path.add(jar.toUri().toURL());
            }
        }
        // Its own Netty does not start on this JDK, so it gets that of the server.
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!Path.of(entry).getFileName().toString().matches("(rocketmq|fastjson).*")) {
                path.add(Path.of(entry).toUri().toURL());
            }
        }
        return scenarios("old", new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
    }

    @Test
    void aLitePullConsumerCommitsAndSeeks() throws Exception {
        var producer = clients.producer("lite", 1);
        producer.send(List.of(message("lite", "a"), message("lite", "b")));
        var consumer = clients.configure(new DefaultLitePullConsumer("lite"), DefaultLitePullConsumer::shutdown);
        consumer.setAutoCommit(false);
        consumer.subscribe("lite", "*");
        consumer.start();

        assertThat(consumer.poll(LONG.toMillis()))
                .extracting(ClassicClients::body)
                .containsExactly("a", "b");
        var queue = new MessageQueue("lite", "althing", 0);
        consumer.commit(Map.of(queue, 2L), true);
        Polling.await(
                "the native API shows the offset", LONG, () -> offsets("lite").equals(List.of(2L)));
        consumer.seek(queue, 1);
        assertThat(consumer.poll(LONG.toMillis()))
                .extracting(ClassicClients::body)
                .containsExactly("b");
    }

    @Test
    void aConsumerWithAssignedQueuesUsesItsGroup() throws Exception {
        clients.producer("assigned", 1).send(message("assigned", "a"));
        var consumer = clients.configure(new DefaultLitePullConsumer("assignee"), DefaultLitePullConsumer::shutdown);
        consumer.start();
        consumer.assign(List.of(new MessageQueue("assigned", "althing", 0)));
        assertThat(consumer.poll(LONG.toMillis())).hasSize(1);

        var request = ActivityUseRequest.newBuilder()
                .setKind("group")
                .setName(ByteString.copyFromUtf8("assignee"))
                .build();
        assertThat(althing.call(ActivityGrpc.getUseMethod(), request).await().getUsesList())
                .isNotEmpty();
    }

    @Test
    void aRequestGetsItsReplyFromAConsumerAtAnotherMember() throws Exception {
        var asking = clients.producer("questions", 1);
        var answering = clients.start(new DefaultMQProducer("answers"));
        var received = clients.listen("answers", "questions", "*");
        var reply = new FutureTask<>(() -> asking.request(message("questions", "ping"), LONG.toMillis()));
        Thread.ofVirtual().start(reply);

        var answer = MessageUtil.createReplyMessage(take(received, 1).getFirst(), "pong".getBytes(UTF_8));
        answer.setFlag(7);
        answering.send(answer);

        assertThat(ClassicClients.body(reply.get())).isEqualTo("pong");
        assertThat(reply.get()).extracting("flag", "bornHostString").containsExactly(7, "127.0.0.1");
    }

    private List<Long> offsets(String topic) {
        return althing.messagingAdmin().topic(topic).await().groups().stream()
                .flatMap(group -> group.offsets().stream())
                .toList();
    }

    @Test
    void clientsOfBothProtocolsAndTheSdkShareATopic() throws Exception {
        clients.producer("mixed", 1).send(message("mixed", "classic"));
        althing.topic("mixed")
                .publish(NewMessage.of("sdk").property("separators", "\1\2"))
                .await();
        var provider = RocketMqCluster.PROVIDER;
        var configuration = cluster.configuration().enableSsl(false).build();
        try (var producer = provider.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .build();
                var consumer = provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup("mixed-grpc")
                        .setAwaitDuration(Duration.ofSeconds(10))
                        .setSubscriptionExpressions(Map.of("mixed", FilterExpression.SUB_ALL))
                        .build()) {
            producer.send(provider.newMessageBuilder()
                    .setTopic("mixed")
                    .setBody("grpc".getBytes(UTF_8))
                    .build());
            assertThat(consumer.receive(10, LONG))
                    .extracting(each -> UTF_8.decode(each.getBody()).toString())
                    .containsExactly("classic", "sdk", "grpc");
        }
        assertThat(bodies(clients.listen("mixed-classic", "mixed", "*"), 3))
                .containsExactlyInAnyOrder("classic", "sdk", "grpc");
        assertThat(althing.topic("mixed").take("mixed-sdk", 10, LONG).await())
                .extracting(each -> each.text())
                .containsExactly("classic", "sdk", "grpc");
    }

    private static String mqadmin(String line) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        var printed = new ByteArrayOutputStream();
        try (var capture = new PrintStream(printed, true, UTF_8)) {
            System.setOut(capture);
            System.setErr(capture);
            MQAdminStartup.main0((line + " -n " + cluster.nameServers()).split(" "), null);
        } finally {
            System.setOut(out);
            System.setErr(err);
            System.clearProperty("rocketmq.namesrv.addr");
        }
        return printed.toString(UTF_8);
    }

    @Test
    @Tag("thorough")
    void mqadminManagesTopicsGroupsAndProgress() throws Exception {
        assertThat(mqadmin("clusterList")).containsPattern("DefaultCluster +althing +0 +127.0.0.1");
        assertThat(mqadmin("updateTopic -c DefaultCluster -t managed -r 1 -w 1"))
                .contains("success");
        assertThat(mqadmin("updateTopic -c DefaultCluster -t managed -r 2 -w 3"))
                .contains("the same number");
        assertThat(mqadmin("updateSubGroup -c DefaultCluster -g managers")).contains("success");
        assertThat(mqadmin("topicList")).contains("managed", "%RETRY%managers");
        assertThat(mqadmin("topicRoute -t managed")).containsPattern("\"writeQueueNums\": ?1");
        var producer = clients.start(new DefaultMQProducer("senders"));
        producer.send(message("managed", "first"));
        assertThat(mqadmin("topicStatus -t managed")).containsPattern("althing +0 +0 +1 ");
        var received = clients.listen("managers", "managed", "*");
        assertThat(bodies(received, 1)).containsExactly("first");
        Polling.await("the offset is stored", LONG, () -> {
            // A consumer stores its first offsets after 10 s, or with its next request for messages.
            mqadmin("sendMessage -t managed -p more");
            return offsets("managed").stream().anyMatch(offset -> offset > 0);
        });
        assertThat(mqadmin("consumerProgress -g managers")).containsPattern("managed +althing +0 +[1-9]\\d* +[1-9]");
        assertThat(mqadmin("consumerConnection -g managers")).contains("JAVA", "CLUSTERING", "managed");

        assertThat(mqadmin("resetOffsetByTime -g managers -t managed -s 0")).containsPattern("althing +0 +0");

        // The first message ends the wait of the consumer, which then learns of the reset.
        producer.send(message("managed", "more"));
        Polling.await(
                "the first message comes again",
                LONG,
                () -> received.stream().anyMatch(each -> each.getQueueOffset() == 0));
        clients.close();
        assertThat(mqadmin("deleteSubGroup -c DefaultCluster -g managers"))
                .contains("success")
                .doesNotContain("Exception");
        assertThat(mqadmin("deleteTopic -c DefaultCluster -t managed")).contains("success");
        assertThat(mqadmin("topicList")).doesNotContain("managed", "managers");
    }

    @Test
    @SuppressWarnings("deprecation") // The searches of a producer are deprecated, but tools use them.
    void clientsAndMqadminFindMessagesAndAddQueues() throws Exception {
        var producer = clients.producer("searched", 1);
        var paid = message("searched", "paid");
        paid.setKeys(List.of("order-7", "ann"));
        var sent = producer.send(paid);
        var keyless = producer.send(message("searched", "keyless"));

        // The route has a broker for each member, and the client joins their results.
        assertThat(producer.queryMessage("searched", "order-7", 32, 0, Long.MAX_VALUE)
                        .getMessageList())
                .extracting(each -> each.getMsgId())
                .containsExactly(sent.getMsgId());
        var viewed = producer.viewMessage("searched", sent.getOffsetMsgId());
        assertThat(viewed.getKeys()).isEqualTo("order-7 ann");
        assertThat(viewed.getBornHostString()).isEqualTo("127.0.0.1");
        assertThat(viewed.getProperties()).doesNotContainKey("rocketmq.born-address");
        assertThat(mqadmin("queryMsgByKey -t searched -k ann")).contains(sent.getMsgId());
        assertThat(mqadmin("queryMsgByUniqueKey -t searched -i " + keyless.getMsgId()))
                .containsPattern("Queue Offset: +1");
        assertThat(mqadmin("queryMsgById -t searched -i " + sent.getOffsetMsgId()))
                .containsPattern("Born Host: +127.0.0.1:[1-9]");

        assertThat(mqadmin("updateTopic -c DefaultCluster -t searched -r 3 -w 3"))
                .contains("success");
        assertThat(althing.messagingAdmin().topic("searched").await().queues()).hasSize(3);
        assertThat(mqadmin("updateTopic -c DefaultCluster -t searched -r 2 -w 2"))
                .contains("cannot be removed");
    }

    @Test
    @SuppressWarnings("deprecation") // what a push consumer does after the last retry
    void deadLettersThatAnOperatorReplaysReachAClassicConsumer() throws Exception {
        clients.producer("replayed", 1).send(message("replayed", "poison"));
        var consumer = clients.consumer("replayed");
        consumer.subscribe("replayed", "*");
        var received = ClassicClients.listen(consumer);
        consumer.sendMessageBack(take(received, 1).getFirst(), -1, "althing");
        var original =
                althing.topic("replayed").fetch(0, 0, 1, 0, Duration.ZERO).await();
        assertThat(althing.messagingAdmin()
                        .findById("replayed.dead-letters", original.getFirst().id(), "")
                        .await()
                        .all()
                        .getFirst()
                        .failure()
                        .orElseThrow()
                        .consumer())
                .isNotEmpty();
        Polling.await(
                "the trace shows a dead letter",
                () -> althing.messagingAdmin().trace(original.getFirst()).await().stream()
                        .anyMatch(each -> each.state() == GroupProgress.State.DEAD_LETTER
                                && each.failure().isPresent()));

        assertThat(althing.messagingAdmin()
                        .replayDeadLetters("replayed", "replayed")
                        .await())
                .isEqualTo(1);

        assertThat(take(received, 1).getFirst().getTopic()).isEqualTo("replayed");
        assertThat(althing.messagingAdmin().group("replayed").await().deadLetters())
                .isZero();
    }

    @Test
    void theClientForPythonSendsAndConsumes(@TempDir Path home) throws Exception {
        var python = ForeignPrograms.pythonWith("rocketmq_classic");
        checkOrders(
                "python",
                home,
                python.toString(),
                "../../protocols/rocketmq/src/integration/resources/classic-orders.py");
    }

    @Test
    void theClientForNodeSendsAndConsumes(@TempDir Path home) throws Exception {
        checkOrders(
                "node",
                home,
                ForeignPrograms.nodeWith("ali-ons").toString(),
                "../../protocols/rocketmq/src/integration/resources/classic-orders.js");
    }

    @Test
    @Tag("thorough")
    void theClientForGoSendsAndConsumes(@TempDir Path home) throws Exception {
        checkOrders("go", home, ForeignPrograms.find("rocketmq-classic-orders").toString());
    }

    /// @param home gets the logs of the client
    private void checkOrders(String topic, Path home, String... program) throws Exception {
        cluster.createTopic(topic, "ANY");
        String output = ChildProgram.of(program)
                .arguments(cluster.nameServers(), topic)
                .environment("HOME", home.toString())
                .start()
                .killAfter(LONG)
                .output();
        assertThat(output.lines())
                .filteredOn(line -> line.startsWith("order-"))
                .as(output)
                .containsExactlyInAnyOrder("order-0", "order-2", "order-4", "order-6");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    @SuppressWarnings("deprecation") // the only way to add name servers to a running client
    void nothingIsLostWhenTheLeaderStopsToWhichTheClientsAreConnected() throws Exception {
        String nameServers = cluster.nameServers();
        try (var atLeader = new ClassicClients(nameServers.split(";", 2)[0])) {
            var producer = atLeader.producer("failover", 4);
            var consumer = atLeader.consumer("failover");
            consumer.subscribe("failover", "*");
            consumer.setPullTimeDelayMillsWhenException(100);
            var received = ClassicClients.listen(consumer);
            for (var client : List.of(
                    producer.getDefaultMQProducerImpl().getMqClientFactory(),
                    consumer.getDefaultMQPushConsumerImpl().getmQClientFactory())) {
                client.getMQClientAPIImpl().updateNameServerAddressList(nameServers);
            }
            var missing = new HashSet<String>();
            Future<String> stopped = null;
            for (int number = 0; number < 100; number++) {
                stopped = number == 30 ? CompletableFuture.supplyAsync(cluster::stopLeader) : stopped;
                if (number == 70) {
                    stopped.get();
                }
                String body = "order-" + number;
                Polling.await(body + " is sent", LONG, () -> isSent(producer, "failover", body));
                missing.add(body);
            }
            while (!missing.isEmpty()) {
                missing.removeAll(bodies(received, 1));
            }
        }
    }

    private static boolean isSent(DefaultMQProducer producer, String topic, String body) {
        try {
            producer.send(message(topic, body));
            return true;
        } catch (MQClientException | MQBrokerException | RemotingException | InterruptedException _) {
            return false;
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void accessKeysAreChecked() throws Exception {
        clients.producer("secured", 1);
        althing.access().addUser("root", "password").await();
        althing.access().grantRole("root", "root").await();
        althing.access().enable().await();
        var request = HttpRequest.newBuilder(URI.create(cluster.clientUrl() + "/rocketmq/access-keys/root"))
                .header("Authorization", "root:password");
        String secret;
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            secret = http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body()
                    .strip();
        }
        // The leader has applied these changes.
        try (var atLeader = new ClassicClients(cluster.nameServers().split(";", 2)[0])) {
            var signing = atLeader.start(
                    new DefaultMQProducer("senders", new AclClientRPCHook(new SessionCredentials("root", secret))));
            var guessing = atLeader.start(
                    new DefaultMQProducer("senders", new AclClientRPCHook(new SessionCredentials("root", "password"))));
            var anonymous = atLeader.start(new DefaultMQProducer("senders"));

            assertThat(signing.send(message("secured", "signed")).getQueueOffset())
                    .isZero();
            assertThatThrownBy(() -> guessing.fetchPublishMessageQueues("secured"))
                    .hasStackTraceContaining("the signature is not valid");
            assertThatThrownBy(() -> anonymous.fetchPublishMessageQueues("secured"))
                    .hasStackTraceContaining("authentication is on");
        }
    }
}
