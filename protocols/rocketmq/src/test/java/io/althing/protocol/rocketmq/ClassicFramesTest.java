package io.althing.protocol.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.usage.ClientMeter;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Frames that real clients do not send on demand. What a client makes a member keep is limited, or
/// counts for its connection.
class ClassicFramesTest {
    private static final Duration LONG = Duration.ofSeconds(50);

    private final Map<String, String> pull = new TreeMap<>(
            Map.of("consumerGroup", "mail", "topic", "orders", "queueId", "0", "queueOffset", "0", "maxMsgNums", "1"));
    private final AtomicLong held = new AtomicLong();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Socket socket = new Socket();
    private RocketMqFixture fixture;
    private String language = "JAVA";

    @BeforeEach
    void connect() throws Exception {
        fixture = new RocketMqFixture(false);
        Channel port = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        ScopeHandler.ofConnection(channel, "connection", held::addAndGet);
                        fixture.protocol
                                .tcpEndpoints()
                                .getFirst()
                                .handlers()
                                .apply(new ClientConnection("127.0.0.1", new CertificateUser("", 0), ClientMeter.NONE))
                                .forEach(channel.pipeline()::addLast);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        socket.connect(port.localAddress());
        socket.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
        fixture.close();
    }

    private void send(RemotingRequest type, Map<String, String> fields, Bytes body) throws IOException {
        var frame = new RemotingFrame(type.code, language, 0, 1, 0, "", new TreeMap<>(fields), body, false);
        socket.getOutputStream().write(ByteBufUtil.getBytes(RemotingCodec.encode(frame)));
    }

    private RemotingFrame ask(RemotingRequest type, Map<String, String> fields, Bytes body) throws IOException {
        send(type, fields, body);
        RemotingFrame frame;
        var in = new DataInputStream(socket.getInputStream());
        var decoder = new EmbeddedChannel(new RemotingCodec());
        do {
            int length = in.readInt();
            decoder.writeInbound(Unpooled.buffer().writeInt(length).writeBytes(in.readNBytes(length)));
            frame = decoder.readInbound();
        } while (!frame.isResponse());
        return frame;
    }

    private RemotingFrame heartbeat(String client, String filter) throws IOException {
        var consumer = Map.of(
                "groupName", "mail", "subscriptionDataSet", List.of(Map.of("topic", "orders", "subString", filter)));
        String body = RemotingJson.write(Map.of("clientID", client, "consumerDataSet", List.of(consumer)));
        return ask(RemotingRequest.HEARTBEAT, Map.of(), Bytes.utf8(body));
    }

    @Test
    void aConsumerCountsUntilItLeavesAndARefusedOneIsNotKept() throws IOException {
        assertThat(heartbeat("c".repeat(100_000), "*").remark()).contains("id of a client");
        assertThat(heartbeat("c", "a||".repeat(100_000)).remark()).contains("the filter is too long");
        assertThat(held.get()).isZero();
        assertThat(heartbeat("c", "t".repeat(30_000)).code()).isZero();
        assertThat(held.get()).isGreaterThan(30_000);
        assertThat(ask(RemotingRequest.LEAVE, Map.of("consumerGroup", "mail"), Bytes.EMPTY)
                        .code())
                .isZero();
        assertThat(held.get()).isZero();
    }

    @Test
    void aClientThatDoesNotCheckTagsGetsNoMessagesBeforeItsHeartbeat() throws IOException {
        int refused = RemotingResult.NO_SUBSCRIPTION.code;
        assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).code()).isNotEqualTo(refused);

        language = "GO";
        assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).code()).isEqualTo(refused);
        heartbeat("c", "paid");
        assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).code()).isNotEqualTo(refused);
    }

    private RemotingFrame saveGroup(Map<String, Object> retryPolicy) throws IOException {
        String body = RemotingJson.write(Map.of("groupName", "mail", "groupRetryPolicy", retryPolicy));
        return ask(RemotingRequest.SAVE_GROUP, Map.of(), Bytes.utf8(body));
    }

    private void saveGroup(String name, boolean mayBroadcast) throws IOException {
        String body = RemotingJson.write(Map.of("groupName", name, "consumeBroadcastEnable", mayBroadcast));
        assertThat(ask(RemotingRequest.SAVE_GROUP, Map.of(), Bytes.utf8(body)).code())
                .isZero();
    }

    private RemotingFrame pullAs(String messageModel) throws IOException {
        var consumer = Map.of("groupName", "mail", "messageModel", messageModel);
        String body = RemotingJson.write(Map.of("clientID", "c", "consumerDataSet", List.of(consumer)));
        ask(RemotingRequest.HEARTBEAT, Map.of(), Bytes.utf8(body));
        return ask(RemotingRequest.PULL, pull, Bytes.EMPTY);
    }

    @Test
    void aGroupThatForbidsBroadcastingServesOnlyConsumersThatShareItsQueues() throws IOException {
        ask(RemotingRequest.SEND, Map.of("topic", "orders", "queueId", "0"), Bytes.utf8("paid"));
        saveGroup("mail", false);

        assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).code())
                .as("a consumer whose mode is not known yet")
                .isEqualTo(RemotingResult.NO_SUBSCRIPTION.code);
        assertThat(pullAs("BROADCASTING").remark()).contains("consumeBroadcastEnable=false");
        assertThat(pullAs("CLUSTERING").code()).isZero();
        assertThat(ask(RemotingRequest.ONE_GROUP, Map.of("group", "mail"), Bytes.EMPTY)
                        .body()
                        .toString())
                .contains("\"consumeBroadcastEnable\":false");

        saveGroup("mail", true);
        assertThat(pullAs("BROADCASTING").code()).isZero();

        saveGroup("mail", false);
        ask(RemotingRequest.DELETE_GROUP, Map.of("groupName", "mail"), Bytes.EMPTY);
        assertThat(pullAs("BROADCASTING").code())
                .as("a new group with the same name")
                .isZero();
    }

    @Test
    void onlyTheDefaultRetryPolicyIsAccepted() throws IOException {
        assertThat(saveGroup(Map.of("type", "CUSTOMIZED")).code()).isZero();
        for (String policy : List.of("customizedRetryPolicy", "exponentialRetryPolicy")) {
            assertThat(saveGroup(Map.of(policy, Map.of())).remark()).contains("groupRetryPolicy is not supported");
        }
    }

    /// Returns the pulled messages as text, in which each property reads `name=value;`.
    private String pullFrom(String topic) throws IOException {
        pull.putAll(Map.of("topic", topic, "maxMsgNums", "32"));
        return new String(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).body().array(), StandardCharsets.ISO_8859_1)
                .replace('\1', '=')
                .replace('\2', ';');
    }

    private RemotingFrame sendTo(String topic, String properties) throws IOException {
        String encoded = properties.replace('=', '\1').replace(';', '\2');
        return ask(RemotingRequest.SEND_SHORT, Map.of("a", "shop", "b", topic, "e", "0", "i", encoded), Bytes.EMPTY);
    }

    private static String physicalOffset(RemotingFrame sent) {
        return Long.toString(Long.parseLong(sent.text("msgId").substring(16), 16));
    }

    @Test
    void aCommittedMessageHasThePropertiesFromWhichClientsDeriveItsTransactionId() throws IOException {
        String offset = physicalOffset(sendTo("orders", "TRAN_MSG=true;PGROUP=shop;CLUSTER=DefaultCluster"));
        assertThat(pullFrom("orders")).isEmpty();
        ask(RemotingRequest.END_TRANSACTION, Map.of("commitLogOffset", offset, "commitOrRollback", "8"), Bytes.EMPTY);
        String pulled = pullFrom("orders");
        assertThat(pulled)
                .contains("TRAN_MSG=true;", "PGROUP=shop;", "CLUSTER=DefaultCluster;")
                .doesNotContain("rocketmq.");
        assertThat((int) pulled.charAt(39)).as("the last byte of sysFlag").isEqualTo(8);
    }

    @Test
    void forwardingTheMessageOfAnotherProducersTransactionBeginsNoTransaction() throws IOException {
        sendTo("orders", "TRAN_MSG=true;PGROUP=bank;CLUSTER=DefaultCluster;TAGS=copy");
        assertThat(pullFrom("orders")).contains("TAGS=copy;").doesNotContain("TRAN_MSG");
    }

    private RemotingFrame sendBatch(int size, String shared) throws IOException {
        var batch = Unpooled.buffer();
        for (int i = 0; i < size; i++) {
            byte[] properties = ("UNIQ_KEY\1id" + i).getBytes(StandardCharsets.UTF_8);
            batch.writeZero(5 * Integer.BYTES).writeShort(properties.length).writeBytes(properties);
        }
        return ask(
                RemotingRequest.SEND_BATCH,
                Map.of("b", "orders", "e", "0", "i", shared),
                Bytes.wrap(ByteBufUtil.getBytes(batch)));
    }

    @Test
    void eachMessageGetsThePropertiesOfItsBatchAndKeepsItsId() throws IOException {
        sendBatch(2, "trace\1t\2UNIQ_KEY\1batch");
        assertThat(pullFrom("orders")).containsSubsequence("UNIQ_KEY=id0;", "trace=t;", "UNIQ_KEY=id1;", "trace=t;");
        assertThat(sendBatch(1_000, "trace\1" + "t".repeat(10_000)).remark()).contains("too large to copy");
    }

    @Test
    void aNewMessageForARetryTopicIsStoredAtOnce() throws IOException {
        fixture.member.write(new Command.RaiseFeatureLevel(FeatureLevel.SECOND), _ -> {});
        sendTo("%RETRY%mail", "TAGS=first;RECONSUME_TIME=1");
        assertThat(sendTo("%RETRY%mail", "TAGS=second").fields()).containsEntry("queueOffset", "1");
        assertThat(pullFrom("%RETRY%mail"))
                .contains("TAGS=first;", "RECONSUME_TIME=1;")
                .doesNotContain("RETRY_TOPIC");
        assertThat(sendTo("%RETRY%mail", "TRAN_MSG=true").remark()).contains("takes no transactions");
    }

    private void giveUp(String topic, String offset) throws IOException {
        ask(
                RemotingRequest.SEND_BACK,
                Map.of("group", "mail", "originTopic", topic, "offset", offset, "delayLevel", "-1"),
                Bytes.EMPTY);
    }

    @Test
    void aPullBeyondTheEndContinuesAtTheEnd() throws IOException {
        sendTo("orders", "TAGS=first");
        pull.putAll(Map.of("queueOffset", "5", "sysFlag", "4", "subscription", "*"));

        RemotingFrame response = ask(RemotingRequest.PULL, pull, Bytes.EMPTY);

        assertThat(response.code()).isEqualTo(RemotingResult.OFFSET_MOVED.code);
        assertThat(response.fields()).containsEntry("nextBeginOffset", "1");
    }

    @Test
    void aProducerCanSendDeadLettersFromTheThirdFeatureLevelOn() throws IOException {
        giveUp("orders", physicalOffset(sendTo("orders", "UNIQ_KEY=id")));
        assertThat(sendTo("%DLQ%mail", "TAGS=early").remark()).contains("feature level 3");

        fixture.member.write(new Command.RaiseFeatureLevel(FeatureLevel.THIRD), _ -> {});
        assertThat(sendTo("%DLQ%mail", "TAGS=hopeless").fields()).containsEntry("queueOffset", "1");
        pull.put("queueOffset", "1");
        assertThat(pullFrom("%DLQ%mail")).contains("TAGS=hopeless;");
    }

    @Test
    void aMessageThatIsSentBackTwiceNamesItsFirstTopicAndPosition() throws IOException {
        RemotingFrame sent = sendTo("orders", "UNIQ_KEY=id");
        giveUp("orders", physicalOffset(sent));
        giveUp(
                "%DLQ%mail",
                Long.toString(PhysicalOffset.of("mail.dead-letters", new Position(0, 0))
                        .value()));
        pull.put("queueOffset", "1");
        assertThat(pullFrom("%DLQ%mail"))
                .contains("RETRY_TOPIC=orders;", "DELAY=0;", "ORIGIN_MESSAGE_ID=" + sent.text("msgId"));
    }

    @Test
    void aConditionCanNameTheKeys() throws IOException {
        sendTo("orders", "KEYS=one");
        sendTo("orders", "KEYS=two");
        pull.putAll(Map.of("sysFlag", "4", "expressionType", "SQL92", "subscription", "KEYS = 'two'"));
        assertThat(pullFrom("orders")).contains("KEYS=two;").doesNotContain("KEYS=one;");
    }

    @Test
    void aBatchWithVeryManyKeysIsRefusedWhileItIsRead() throws IOException {
        byte[] properties = ("KEYS\1" + "k ".repeat(1_000)).getBytes(StandardCharsets.UTF_8);
        var batch = Unpooled.buffer();
        for (int i = 0; i < 101; i++) {
            batch.writeZero(5 * Integer.BYTES).writeShort(properties.length).writeBytes(properties);
        }
        var reply = ask(RemotingRequest.SEND_BATCH, Map.of("b", "orders"), Bytes.wrap(ByteBufUtil.getBytes(batch)));
        assertThat(reply.remark()).contains("send several smaller ones");
    }

    @Test
    void aPullIsRefusedWhileResponsesHaveNoMemory() throws IOException {
        var sent = ask(RemotingRequest.SEND, Map.of("topic", "orders", "queueId", "0"), Bytes.wrap(new byte[10_000]));
        assertThat(sent.code()).as(sent.remark()).isZero();
        try (var others = fixture.context.responseMemory().open("others")) {
            others.resize(Long.MAX_VALUE / 2);
            assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).code()).isEqualTo(RemotingResult.BUSY.code);
        }
        assertThat(ask(RemotingRequest.PULL, pull, Bytes.EMPTY).body().length()).isGreaterThan(10_000);
        await(
                "the memory is free",
                () -> fixture.member.memory(HeapShare.ANSWERS).heldBytes() == 0);
    }

    @Test
    void aWaitingPullCountsWithItsFilter() throws IOException {
        heartbeat("c", "t".repeat(4_000));
        long before = held.get();
        pull.putAll(Map.of("sysFlag", "2", "suspendTimeoutMillis", "60000"));
        send(RemotingRequest.PULL, pull, Bytes.EMPTY);
        await("the filter counts", () -> held.get() > before + 4_000);
    }

    private static void await(String what, BooleanSupplier condition) {
        for (long deadline = System.nanoTime() + LONG.toNanos(); !condition.getAsBoolean(); Thread.yield()) {
            assertThat(System.nanoTime() - deadline).as(what).isNegative();
        }
    }
}
