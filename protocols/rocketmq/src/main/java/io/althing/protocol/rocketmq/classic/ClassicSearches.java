package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessageSearch;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.platform.activity.NameKind;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.rocketmq.remoting.ClassicMessages;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Handles the requests that find messages by key, by the id that the producer has assigned, and by
/// the id that the broker has assigned.
record ClassicSearches(MessagingAccess access, BrokerAddresses addresses) {
    @Limit(
            of = "results of a search of RocketMQ's classic clients",
            per = Limit.Per.REQUEST,
            beyond = "the others are left out")
    private static final int FOUND_MAX = 64;

    private static final int BODY_BYTES_MAX = 4 << 20;

    /// The protocol has no paging, so one request reads several pages of a search.
    private static final int PAGES_MAX = 16;

    CompletableFuture<RemotingReply> find(ClassicCall call) {
        var request = call.request();
        String topic = ClassicNames.topic(request);
        call.activity().read(NameKind.TOPIC, topic);
        String indexType = request.text("indexType", "K");
        if (!List.of("", "K", "U").contains(indexType)) {
            throw RemotingResult.UNSUPPORTED.because("messages are found by key or by id, but not by tag");
        }
        var query = new MessageQuery(
                topic,
                indexType.equals("U") || Boolean.parseBoolean(request.text("_UNIQUE_KEY_QUERY", "")),
                request.text("key"),
                Math.max(0, request.number("beginTimestamp", 0)),
                request.number("endTimestamp", Long.MAX_VALUE));
        int limit = Math.clamp(request.number("maxNum", FOUND_MAX), 1, FOUND_MAX);
        // The routes of these topics name only one member.
        boolean isOfConsumers = ConsumerGroup.isDeadLetters(topic) || ClassicNames.groupOfRetries(topic) != null;
        var answers = isOfConsumers
                ? CompletableFuture.completedFuture(true)
                : addresses.answersSearches(call.connection().route());
        return answers.thenCompose(isOwn -> access.read(
                call.caller(),
                ClassicCall.toRead(topic),
                reader -> isOwn
                        ? search(call, reader, query, limit)
                        : RemotingResult.NOT_FOUND.reply("another broker of the route answers searches")));
    }

    private static RemotingReply search(ClassicCall call, MessagingReader reader, MessageQuery query, int limit) {
        ByteBuf body = Unpooled.buffer();
        int left = limit;
        String token = "";
        int pages = 0;
        do {
            var found = MessageSearch.find(reader, query, token, left);
            found.messages().forEach(each -> write(body, call, query.topic(), each));
            left -= found.messages().size();
            token = found.token();
        } while (!token.isEmpty() && left > 0 && body.readableBytes() < BODY_BYTES_MAX && ++pages < PAGES_MAX);
        if (left < limit) {
            // Clients require these fields. The index is never behind, so they say nothing here.
            var fields = Map.of(
                    "indexLastUpdateTimestamp", "0",
                    "indexLastUpdatePhyoffset", "0");
            return new RemotingReply(RemotingResult.OK, "", fields, Bytes.wrap(ByteBufUtil.getBytes(body)));
        }
        return token.isEmpty()
                ? RemotingResult.NOT_FOUND.reply("the topic stores no such message in this period")
                : RemotingResult.ERROR.reply("the topic is too large for one search: use ctl topic find");
    }

    /// Returns the message that a [PhysicalOffset] names. Clients before version 5.2 do not send
    /// the topic, so it is found by the hash in the offset.
    CompletableFuture<RemotingReply> view(ClassicCall call) {
        var physical = new PhysicalOffset(call.request().number("offset"));
        String given = call.request().text("topic", "");
        String named = given.isEmpty() ? "" : ClassicNames.topic(given);
        var permission = named.isEmpty() ? ReadPermission.ANY_USER : ClassicCall.toRead(named);
        return access.read(call.caller(), permission, reader -> {
            List<String> topics =
                    !named.isEmpty() && physical.canBeIn(named) ? List.of(named) : candidates(call, reader, physical);
            ByteBuf body = Unpooled.buffer();
            if (topics.size() > 1) {
                return RemotingResult.ERROR.reply(
                        "this id fits several topics: find the message by its key, or by the id of its producer");
            }
            for (String topic : topics) {
                call.activity().read(NameKind.TOPIC, topic);
                ClassicCall.queue(reader, topic, physical.queue());
                reader.messages(topic, physical.queue(), physical.offset(), 1, 1).stream()
                        .filter(each -> each.position().offset() == physical.offset())
                        .forEach(each -> write(body, call, topic, each));
            }
            return body.isReadable()
                    ? new RemotingReply(RemotingResult.OK, "", Map.of(), Bytes.wrap(ByteBufUtil.getBytes(body)))
                    : RemotingResult.ERROR.reply("no stored message has the offset " + physical.value());
        });
    }

    private List<String> candidates(ClassicCall call, MessagingReader reader, PhysicalOffset physical) {
        return MqadminTopics.all((token, size) -> reader.topics(
                        token,
                        size,
                        name -> physical.canBeIn(name) && access.may(call.caller(), ClassicCall.toRead(name))))
                .stream()
                .map(entry -> entry.topic().name())
                .toList();
    }

    private static void write(ByteBuf body, ClassicCall call, String topic, StoredMessage stored) {
        var physical = PhysicalOffset.of(topic, stored.position());
        ClassicMessages.write(body, topic, stored, physical, call.connection().storeHost(), Map.of());
    }
}
