package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Handles the requests about offsets: the first and last offsets of a queue, and the committed
/// offsets of consumer groups.
record ClassicOffsets(MessagingAccess access) {
    /// Returns the committed offset of a group in a queue. As in RocketMQ, a group without an
    /// offset gets 0 if the queue still has its first message. Otherwise it gets `NOT_FOUND`, and
    /// the consumer decides where to start.
    CompletableFuture<RemotingReply> read(ClassicCall call) {
        String group = call.request().text("consumerGroup");
        String topic = ClassicNames.topic(call.request());
        int queue = call.request().integer("queueId");
        GroupSession session = call.connection().groups.get(group);
        if (session != null) {
            session.takeMove(topic, queue);
        }
        boolean mayBeZero = !call.request().text("setZeroIfNotFound", "").equals("false")
                && (session == null || !session.beginsAtTime || ClassicNames.groupOfRetries(topic) != null);
        var permission = ClassicCall.toRead(topic).and(ClassicCall.toSeeGroup(group));
        return call.connection()
                .lastCommit
                .thenCompose(_ -> access.read(call.caller(), permission, reader -> {
                    boolean isWhole = ClassicCall.queue(reader, topic, queue).firstOffset() == 0;
                    long offset = new OffsetReader(reader).committed(group, topic, queue);
                    return offset >= 0 || mayBeZero && isWhole
                            ? RemotingReply.ofOffset(Math.max(0, offset))
                            : RemotingResult.NOT_FOUND.reply("the group " + group + " has no offset in this queue");
                }));
    }

    /// Commits the offset of a group in a queue. Clients repeat this request every 5 s, so an
    /// unchanged offset is not written.
    CompletableFuture<RemotingReply> commit(ClassicCall call) {
        String group = call.request().text("consumerGroup");
        String topic = ClassicNames.topic(call.request());
        int queue = call.request().integer("queueId");
        long offset = call.request().number("commitOffset");
        boolean isMoved =
                call.connection().groups.get(group) instanceof GroupSession session && session.isMoved(topic, queue);
        boolean isKnown = access.may(call.caller(), ClassicCall.toRead(topic).and(ClassicCall.toConsumeAs(group)))
                && access.readNow(reader -> new OffsetReader(reader).committed(group, topic, queue) == offset
                        || offset == 0 && topic.equals(ConsumerGroup.retries(group)) && reader.topic(topic) == null);
        if (isMoved || isKnown) {
            return CompletableFuture.completedFuture(RemotingReply.OK);
        }
        var written = access.send(call.caller(), new OffsetOperation.CommitOffset(group, topic, queue, offset));
        call.connection().lastCommit = written.exceptionally(_ -> List.of());
        return written.thenApply(_ -> RemotingReply.OK);
    }

    CompletableFuture<RemotingReply> ofQueue(ClassicCall call, RemotingRequest type) {
        String topic = ClassicNames.topic(call.request());
        int queue = call.request().integer("queueId");
        long millis = call.request().number("timestamp", 0);
        return access.read(call.caller(), ClassicCall.toSeeTopic(topic), reader -> {
            QueueState state = ClassicCall.queue(reader, topic, queue);
            return switch (type) {
                case FIRST_OFFSET -> RemotingReply.ofOffset(state.firstOffset());
                case LAST_OFFSET -> RemotingReply.ofOffset(state.nextOffset());
                case OFFSET_AT_TIME -> RemotingReply.ofOffset(reader.offsetAt(topic, queue, millis));
                default -> {
                    long first = new OffsetReader(reader).storedMillis(topic, queue, state.firstOffset());
                    yield RemotingReply.of(Map.of("timestamp", Long.toString(first == 0 ? -1 : first)));
                }
            };
        });
    }
}
