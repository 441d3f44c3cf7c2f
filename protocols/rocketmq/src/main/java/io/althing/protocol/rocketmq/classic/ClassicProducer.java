package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.protocol.rocketmq.remoting.ClassicMessages;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.ClassicProperties;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;

/// A connected classic producer, which the server can ask for the outcome of the transactional
/// messages of its producer group.
record ClassicProducer(String group, Caller caller, ClassicConnection connection, MessagingAccess access)
        implements ConnectedProducers.Producer {
    private static final String TRANSACTION = "classic-";

    @Limit(of = "producer groups, and consumer groups, of a classic client", per = Limit.Per.CONNECTION)
    static final int GROUPS_MAX = 1_000;

    /// The estimated memory of one registered producer.
    static final int BYTES = 1_024;

    /// Registers the client as a producer of the group, so that it can be asked about the group's
    /// transactions from now on.
    static ClassicProducer register(ClassicCall call, String group, MessagingAccess access) {
        var producer = new ClassicProducer(
                MessagingNames.checkText("producer group", group, 255), call.caller(), call.connection(), access);
        var producers = call.connection().producers;
        if (producers.size() >= GROUPS_MAX && !producers.containsKey(group)) {
            throw new IllegalArgumentException("a client can have " + GROUPS_MAX + " producer groups");
        }
        call.connection().keep(producers.put(group, producer) == null ? BYTES : 0);
        return producer;
    }

    /// Returns the id under which a transactional message is stored.
    ///
    /// @param number the number by which classic clients identify the transaction
    static String transactionId(long number) {
        return TRANSACTION + number;
    }

    @Override
    public String clientId() {
        return ConnectedProducers.GROUP + group;
    }

    @Override
    public boolean maySend(String topic) {
        return access.mayWrite(caller, topic);
    }

    /// Always returns false, because a classic producer cannot answer for the transactions of other
    /// producer groups.
    @Override
    public boolean sendsTo(String topic) {
        return false;
    }

    @Override
    public void ask(PreparedMessage prepared) {
        if (!prepared.id().matches(TRANSACTION + "\\d{1,18}")) {
            // Skip a message that no classic client has prepared. It gets here only if a gRPC client uses this
            // producer group's id as its client id.
            return;
        }
        var number = new PhysicalOffset(Long.parseLong(prepared.id().substring(TRANSACTION.length())));
        Message message = prepared.message();
        ByteBuf body = Unpooled.buffer();
        ClassicMessages.write(
                body,
                prepared.topic(),
                new StoredMessage(new Position(0, 0), message.bornMillis(), message),
                number,
                connection.storeHost(),
                Map.ofEntries(
                        Map.entry(ClassicProperties.PRODUCER_GROUP, group),
                        Map.entry(ClassicProperties.IS_TRANSACTIONAL, "true"),
                        Map.entry("TRANSACTION_CHECK_TIMES", Integer.toString(prepared.checks() + 1))));
        connection.tell(
                RemotingRequest.CHECK_TRANSACTION,
                Map.of(
                        "topic", prepared.topic(),
                        "bname", ClassicNames.BROKER,
                        "commitLogOffset", Long.toString(number.value()),
                        "tranStateTableOffset", "0",
                        "msgId", message.id(),
                        "transactionId", message.id(),
                        "offsetMsgId", number.messageId(connection.storeHost())),
                Bytes.wrap(ByteBufUtil.getBytes(body)));
    }
}
