package io.althing.protocol.rocketmq;

import static io.althing.protocol.rocketmq.RocketMqFixture.ENDPOINTS;
import static io.althing.protocol.rocketmq.RocketMqFixture.GROUP;
import static io.althing.protocol.rocketmq.RocketMqFixture.QUEUE;
import static io.althing.protocol.rocketmq.RocketMqFixture.TOPIC;
import static io.althing.protocol.rocketmq.RocketMqFixture.message;
import static io.althing.protocol.rocketmq.RocketMqFixture.properties;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.QueryOffsetPolicy;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.TransactionResolution;
import apache.rocketmq.v2.UpdateOffsetRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestsTest {
    private RocketMqFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = new RocketMqFixture(true);
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    private static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    private static Duration seconds(int seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    private SendMessageResponse send(Message.Builder... messages) {
        var request = SendMessageRequest.newBuilder();
        List.of(messages).forEach(request::addMessages);
        return fixture.client().sendMessage(request.build());
    }

    private Code codeOf(Message.Builder message) {
        return send(message).getStatus().getCode();
    }

    private void send(String body) {
        assertThat(codeOf(message(body, properties(MessageType.NORMAL)))).isEqualTo(Code.OK);
    }

    private List<ReceiveMessageResponse> receive(ReceiveMessageRequest.Builder request) {
        var responses = new ArrayList<ReceiveMessageResponse>();
        fixture.client()
                .receiveMessage(request.setGroup(GROUP)
                        .setMessageQueue(QUEUE)
                        .setBatchSize(10)
                        .build())
                .forEachRemaining(responses::add);
        return responses;
    }

    private Message receive(Duration invisible) {
        var request = ReceiveMessageRequest.newBuilder().setInvisibleDuration(invisible);
        return receive(request.setLongPollingTimeout(seconds(50))).get(1).getMessage();
    }

    private Code codeOfReceive(ReceiveMessageRequest.Builder request) {
        return receive(request).getFirst().getStatus().getCode();
    }

    private Code acknowledge(String... handles) {
        var request = AckMessageRequest.newBuilder().setTopic(TOPIC).setGroup(GROUP);
        for (String handle : handles) {
            request.addEntries(AckMessageEntry.newBuilder().setReceiptHandle(handle));
        }
        return fixture.client().ackMessage(request.build()).getStatus().getCode();
    }

    private Code codeOfRoute(String topic) {
        var request = QueryRouteRequest.newBuilder().setTopic(named(topic)).setEndpoints(ENDPOINTS);
        return fixture.client().queryRoute(request.build()).getStatus().getCode();
    }

    @Test
    void aTopicBeginsToExistWhenAClientNamesIt() throws Exception {
        assertThat(codeOfRoute("new")).isEqualTo(Code.OK);
        assertThat(codeOfRoute("%DLQ%mail")).isEqualTo(Code.TOPIC_NOT_FOUND);
        assertThat(codeOfRoute("a b")).isEqualTo(Code.ILLEGAL_TOPIC);
        fixture.close();
        fixture = new RocketMqFixture(false);
        assertThat(codeOfRoute("new")).isEqualTo(Code.TOPIC_NOT_FOUND);
    }

    @Test
    void clientsNameThemselvesAndTheirAddresses() {
        var request = QueryRouteRequest.newBuilder().setTopic(TOPIC);
        assertThat(fixture.client().queryRoute(request.build()).getStatus().getCode())
                .isEqualTo(Code.ILLEGAL_ACCESS_POINT);
        assertThat(fixture.client(Map.of())
                        .queryRoute(request.setEndpoints(ENDPOINTS).build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.CLIENT_ID_REQUIRED);
    }

    @Test
    void messagesThatAreNotValidHaveErrorsOfTheirOwn() {
        var normal = properties(MessageType.NORMAL);
        assertThat(codeOf(message("", normal))).isEqualTo(Code.MESSAGE_BODY_EMPTY);
        assertThat(codeOf(message("a".repeat(1_000_001), normal))).isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(codeOf(message("a", properties(MessageType.NORMAL).setTag("a\n"))))
                .isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(codeOf(message("a", properties(MessageType.NORMAL).addKeys("a\n"))))
                .isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(codeOf(message("a", properties(MessageType.FIFO))))
                .isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(codeOf(message("a", properties(MessageType.PRIORITY)))).isEqualTo(Code.UNSUPPORTED);
        assertThat(codeOf(message("a", normal).putUserProperties("rocketmq.x", "y")))
                .isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOf(message("a", normal).putUserProperties("x", "y\n")))
                .isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOf(message("a", normal).putUserProperties("x", "y".repeat(20_000))))
                .isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);
        assertThat(codeOf(message(
                        "a",
                        properties(MessageType.DELAY)
                                .setDeliveryTimestamp(Timestamp.newBuilder().setSeconds(1L << 40)))))
                .isEqualTo(Code.ILLEGAL_DELIVERY_TIME);
        assertThat(codeOf(message("a", normal.setMessageId("")))).isEqualTo(Code.ILLEGAL_MESSAGE_ID);
        assertThat(send().getStatus().getCode()).isEqualTo(Code.MESSAGE_CORRUPTED);
    }

    @Test
    void aCompressedBodyIsStoredAsItWas() throws Exception {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write("hello".getBytes());
        }
        var system = properties(MessageType.NORMAL).setBodyEncoding(Encoding.GZIP);
        assertThat(codeOf(message("", system).setBody(ByteString.copyFrom(compressed.toByteArray()))))
                .isEqualTo(Code.OK);
        var received = receive(seconds(60));
        assertThat(received.getBody().toStringUtf8()).isEqualTo("hello");
        assertThat(received.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.IDENTITY);
        assertThat(codeOf(message("no gzip", system))).isEqualTo(Code.MESSAGE_CORRUPTED);
    }

    @Test
    void handlesOfMessagesExpire() throws Exception {
        send("a");
        send("b");
        String expired = receive(Duration.newBuilder().setNanos(1_000_000).build())
                .getSystemProperties()
                .getReceiptHandle();
        // Waits until the message comes again.
        String valid = receive(seconds(60)).getSystemProperties().getReceiptHandle();
        assertThat(acknowledge(expired)).isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        assertThat(acknowledge(expired, valid)).isEqualTo(Code.MULTIPLE_RESULTS);
        assertThat(acknowledge(valid)).isEqualTo(Code.OK);
        assertThat(acknowledge("x")).isEqualTo(Code.INVALID_RECEIPT_HANDLE);
    }

    @Test
    void aConsumerKeepsAMessageForLongerOrGivesUp() {
        send("a");
        String handle = receive(seconds(60)).getSystemProperties().getReceiptHandle();
        var change = ChangeInvisibleDurationRequest.newBuilder()
                .setTopic(TOPIC)
                .setGroup(GROUP)
                .setReceiptHandle(handle)
                .setInvisibleDuration(seconds(90));
        var changed = fixture.client().changeInvisibleDuration(change.build());
        assertThat(changed.getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(fixture.client()
                        .changeInvisibleDuration(change.build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        assertThat(fixture.client()
                        .changeInvisibleDuration(
                                change.setInvisibleDuration(seconds(100_000)).build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.ILLEGAL_INVISIBLE_TIME);
        var giveUp = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setTopic(TOPIC)
                .setGroup(GROUP)
                .setReceiptHandle(changed.getReceiptHandle());
        assertThat(fixture.client()
                        .forwardMessageToDeadLetterQueue(giveUp.build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.OK);
        var route = fixture.client()
                .queryRoute(QueryRouteRequest.newBuilder()
                        .setTopic(named("%DLQ%mail"))
                        .setEndpoints(ENDPOINTS)
                        .build());
        assertThat(route.getMessageQueues(0).getPermission()).isEqualTo(Permission.READ_WRITE);
        var dead = pull(PullMessageRequest.newBuilder()
                        .setMessageQueue(QUEUE.toBuilder().setTopic(named("%DLQ%mail"))))
                .get(1)
                .getMessage();
        assertThat(dead.getSystemProperties().getDeadLetterQueue().getTopic()).isEqualTo("orders");
    }

    /// The checksum is that of `printf order-3 | md5sum`.
    @Test
    void theDigestIsMd5InUpperCase() {
        send("order-3");
        var digest = receive(seconds(60)).getSystemProperties().getBodyDigest();
        assertThat(digest.getType()).isEqualTo(DigestType.MD5);
        assertThat(digest.getChecksum()).isEqualTo("F93E03B37135AE237598681BCD60ABF2");
    }

    @Test
    void anInvisibleDurationOfZeroReturnsAMessage() {
        send("a");
        var change = ChangeInvisibleDurationRequest.newBuilder()
                .setTopic(TOPIC)
                .setGroup(GROUP)
                .setReceiptHandle(receive(seconds(600)).getSystemProperties().getReceiptHandle())
                .setInvisibleDuration(seconds(0));
        assertThat(fixture.client()
                        .changeInvisibleDuration(change.build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.OK);
        assertThat(receive(seconds(60)).getSystemProperties().getDeliveryAttempt())
                .isEqualTo(2);
    }

    /// Early clients have no field for the time.
    @Test
    void aRequestWithoutAPollingTimeWaits() {
        send("a");
        receive(seconds(1));
        assertThat(codeOfReceive(ReceiveMessageRequest.newBuilder().setInvisibleDuration(seconds(60))))
                .isEqualTo(Code.OK);
    }

    /// The client for Node.js names its namespace in what it sends, and otherwise only in a header.
    @Test
    void theHeaderNamesTheNamespaceOfResourcesWithoutOne() {
        var inShop = fixture.client(Map.of("x-mq-client-id", "client", "x-mq-namespace", "shop"));
        inShop.queryRoute(QueryRouteRequest.newBuilder()
                .setTopic(TOPIC)
                .setEndpoints(ENDPOINTS)
                .build());
        send("of no shop");
        send(message("of the shop", properties(MessageType.NORMAL))
                .setTopic(TOPIC.toBuilder().setResourceNamespace("shop")));

        var responses = inShop.receiveMessage(ReceiveMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(QUEUE)
                .setInvisibleDuration(seconds(60))
                .build());

        assertThat(responses.next().getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(responses.next().getMessage().getBody().toStringUtf8()).isEqualTo("of the shop");
    }

    @Test
    void aTransactionalMessageWithTheIdOfAnotherSendersIsNotReportedAsStored() {
        var system = properties(MessageType.TRANSACTION);
        assertThat(codeOf(message("a", system))).isEqualTo(Code.OK);
        var response = fixture.client(Map.of("x-mq-client-id", "other"))
                .sendMessage(SendMessageRequest.newBuilder()
                        .addMessages(message("b", system))
                        .build());
        assertThat(response.getStatus().getCode()).isEqualTo(Code.BAD_REQUEST);
    }

    @Test
    void aTagIsNeverReadAsACondition() {
        send(message("a", properties(MessageType.NORMAL).setTag("sql:insert")));
        var request = ReceiveMessageRequest.newBuilder()
                .setInvisibleDuration(seconds(60))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("sql:insert"));
        assertThat(codeOfReceive(request)).isEqualTo(Code.OK);
    }

    @Test
    void receivingHasErrorsOfItsOwn() {
        var valid = ReceiveMessageRequest.newBuilder()
                .setInvisibleDuration(seconds(60))
                .setLongPollingTimeout(seconds(0));
        assertThat(codeOfReceive(valid)).isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(codeOfReceive(ReceiveMessageRequest.newBuilder())).isEqualTo(Code.ILLEGAL_INVISIBLE_TIME);
        assertThat(codeOfReceive(valid.setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.SQL).setExpression("price >"))))
                .isEqualTo(Code.ILLEGAL_FILTER_EXPRESSION);
    }

    private List<PullMessageResponse> pull(PullMessageRequest.Builder request) {
        var responses = new ArrayList<PullMessageResponse>();
        fixture.client()
                .pullMessage(request.setGroup(GROUP).setBatchSize(10).build())
                .forEachRemaining(responses::add);
        return responses;
    }

    private long offset(QueryOffsetPolicy policy) {
        return fixture.client()
                .queryOffset(QueryOffsetRequest.newBuilder()
                        .setMessageQueue(QUEUE)
                        .setQueryOffsetPolicy(policy)
                        .setTimestamp(Timestamp.newBuilder().setSeconds(1))
                        .build())
                .getOffset();
    }

    @Test
    void messagesArePulledByOffset() {
        send("a");
        send("b");
        send("c");
        var request = PullMessageRequest.newBuilder().setMessageQueue(QUEUE).setOffset(1);
        assertThat(pull(request))
                .extracting(
                        each -> each.hasMessage() ? each.getMessage().getBody().toStringUtf8() : each.getNextOffset())
                .containsExactly(0L, "b", "c", 3L);
        assertThat(offset(QueryOffsetPolicy.BEGINNING)).isZero();
        assertThat(offset(QueryOffsetPolicy.END)).isEqualTo(3);
        assertThat(offset(QueryOffsetPolicy.TIMESTAMP)).isZero();
        assertThat(pull(request.setOffset(4)).getFirst().getStatus().getCode()).isEqualTo(Code.ILLEGAL_OFFSET);
        assertThat(pull(request.setOffset(3)).getLast().getNextOffset()).isEqualTo(3);
    }

    @Test
    void aPullWaitsForAMessage() throws Exception {
        var request = PullMessageRequest.newBuilder()
                .setMessageQueue(QUEUE)
                .setGroup(GROUP)
                .setBatchSize(1)
                .setLongPollingTimeout(seconds(50));
        var responses = fixture.client().pullMessage(request.build());
        send("a");
        assertThat(responses.next().getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(responses.next().getMessage().getBody().toStringUtf8()).isEqualTo("a");
    }

    @Test
    void aGroupContinuesAtAnOffset() {
        send("a");
        send("b");
        var get = GetOffsetRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(QUEUE)
                .build();
        assertThat(fixture.client().getOffset(get).getStatus().getCode()).isEqualTo(Code.OFFSET_NOT_FOUND);
        var update = UpdateOffsetRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(QUEUE)
                .setOffset(1)
                .build();
        assertThat(fixture.client().updateOffset(update).getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(fixture.client().getOffset(get).getOffset()).isEqualTo(1);
        assertThat(receive(seconds(60)).getBody().toStringUtf8()).isEqualTo("b");
    }

    @Test
    void aTransactionIsDecidedOnce() {
        var sent = message("a", properties(MessageType.TRANSACTION));
        String id = send(sent).getEntries(0).getTransactionId();
        // The client did not get the response.
        assertThat(send(sent.setSystemProperties(sent.getSystemProperties().toBuilder()
                                .setBornTimestamp(Timestamp.newBuilder().setSeconds(5))))
                        .getEntries(0)
                        .getTransactionId())
                .isEqualTo(id);
        assertThat(end(id, TransactionResolution.COMMIT)).isEqualTo(Code.OK);
        assertThat(end(id, TransactionResolution.COMMIT)).isEqualTo(Code.OK);
        assertThat(end(id, TransactionResolution.ROLLBACK)).isEqualTo(Code.INVALID_TRANSACTION_ID);
        assertThat(end("other", TransactionResolution.COMMIT)).isEqualTo(Code.INVALID_TRANSACTION_ID);
        assertThat(receive(seconds(60)).getBody().toStringUtf8()).isEqualTo("a");
    }

    private Code end(String transaction, TransactionResolution resolution) {
        return fixture.client()
                .endTransaction(EndTransactionRequest.newBuilder()
                        .setTransactionId(transaction)
                        .setResolution(resolution)
                        .build())
                .getStatus()
                .getCode();
    }

    @Test
    void whatIsNotSupportedSaysSo() {
        assertThat(fixture.client()
                        .syncLiteSubscription(SyncLiteSubscriptionRequest.getDefaultInstance())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.UNSUPPORTED);
        assertThat(fixture.client()
                        .recallMessage(RecallMessageRequest.newBuilder()
                                .setRecallHandle("x")
                                .build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.BAD_REQUEST);
    }
}
