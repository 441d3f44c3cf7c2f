package io.althing.protocol.rocketmq.classic;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.StateAccess;
import io.althing.protocol.rocketmq.classic.GroupSession.Wanted;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.command.CommandResult.Failure;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Handles the requests about the membership of consumer groups and their queue locks. Both are
/// replicated, so consumers that are connected to different cluster members divide the queues
/// correctly.
final class ClassicGroups {
    private final MessagingAccess access;
    private final StateAccess<MessagingRequest> state;

    ClassicGroups(ProtocolContext context) {
        this.access = MessagingAccess.of(context);
        this.state = context.access(MessagingModule.MACHINE);
    }

    CompletableFuture<RemotingReply> heartbeat(ClassicCall call) {
        ObjectNode body = RemotingJson.read(call.request().body().array());
        for (ObjectNode producer : RemotingJson.objects(body, "producerDataSet")) {
            String group = RemotingJson.text(producer, "groupName");
            // Skip the producer group that every RocketMQ client creates for its internal use.
            if (!group.equals("CLIENT_INNER_PRODUCER")) {
                ClassicProducer.register(call, group, access);
                call.connection().activity.addGroup(group);
            }
        }
        var consumers = RemotingJson.objects(body, "consumerDataSet");
        if (consumers.size() > ClassicProducer.GROUPS_MAX) {
            throw new IllegalArgumentException("a client can have " + ClassicProducer.GROUPS_MAX + " consumer groups");
        }
        String client = RemotingJson.text(body, "clientID");
        return CompletableFuture.allOf(consumers.stream()
                        .map(consumer -> join(call, client, consumer))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> RemotingReply.OK);
    }

    /// Adds a consumer to its group. Writes only if the consumer is new, has changed, or has lost
    /// its lease. If this consumer is refused, the client's other consumers can still join.
    private CompletableFuture<?> join(ClassicCall call, String client, ObjectNode consumer) {
        String group = RemotingJson.text(consumer, "groupName");
        var wanted = new HashMap<String, Wanted>();
        var filters = new TreeMap<String, String>();
        for (ObjectNode subscription : RemotingJson.objects(consumer, "subscriptionDataSet")) {
            String topic = ClassicNames.topic(RemotingJson.text(subscription, "topic"));
            wanted.put(topic, Wanted.of(subscription));
            filters.put(topic, Wanted.of(subscription).filter());
        }
        var member = new GroupMember(
                NetUtil.toSocketAddressString(
                        (InetSocketAddress) NettyChannels.clientAddress(call.connection().channel)),
                call.request().language(),
                call.request().version(),
                RemotingJson.text(consumer, "messageModel").equalsIgnoreCase("BROADCASTING"),
                filters);
        member.validate();
        // Validate the ids now, because the session keeps them even if the join is refused later.
        new OffsetOperation.JoinGroup(group, client, member, 0).validate();
        if (!access.may(call.caller(), ClassicCall.toConsumeAs(group))) {
            return CompletableFuture.failedFuture(RequestErrors.of(Failure.PERMISSION_DENIED));
        }
        call.connection().activity.addGroup(group);
        GroupSession session = session(call, group, client);
        session.isBroadcasting = member.isBroadcasting();
        session.want(wanted);
        session.beginsAtTime = RemotingJson.text(consumer, "consumeFromWhere").equals("CONSUME_FROM_TIMESTAMP");
        long lease = call.connection().lease.id().join();
        boolean isKnown = access.readNow(reader -> new OffsetReader(reader).isMember(group, client, member, lease));
        return isKnown
                ? CompletableFuture.completedFuture(null)
                : access.send(call.caller(), new OffsetOperation.JoinGroup(group, client, member, lease));
    }

    private GroupSession session(ClassicCall call, String group, String client) {

        var groups = call.connection().groups;
        GroupSession known = groups.get(group);
        if (known != null && known.client.equals(client) && !known.hasEnded()) {
            return known;
        }
        if (known != null) {
            known.close();
        } else if (groups.size() >= ClassicProducer.GROUPS_MAX) {
            throw new IllegalArgumentException("a client can have " + ClassicProducer.GROUPS_MAX + " consumer groups");
        }
        var session = new GroupSession(call, group, client, state);
        groups.put(group, session);
        return session;
    }

    CompletableFuture<RemotingReply> leave(ClassicCall call) {
        if (call.connection().producers.remove(call.request().text("producerGroup", "")) != null) {
            call.connection().keep(-ClassicProducer.BYTES);
        }
        String group = call.request().text("consumerGroup", "");
        GroupSession session = call.connection().groups.remove(group);
        if (session == null) {
            return CompletableFuture.completedFuture(RemotingReply.OK);
        }
        session.close();
        long lease = call.connection().lease.id().join();
        return access.send(call.caller(), new OffsetOperation.LeaveGroup(group, session.client, lease))
                .thenApply(_ -> RemotingReply.OK);
    }

    CompletableFuture<RemotingReply> members(ClassicCall call) {
        String group = call.request().text("consumerGroup");
        return access.read(call.caller(), ClassicCall.toSeeGroup(group), reader -> {
            List<String> ids = new OffsetReader(reader).memberIds(group);
            // Return an error instead of an empty list, because a consumer keeps its queues after an error.
            return ids.isEmpty()
                    ? RemotingResult.ERROR.reply("no consumer of the group " + group + " is connected")
                    : RemotingReply.ofJson(Map.of("consumerIdList", ids));
        });
    }

    CompletableFuture<RemotingReply> lock(ClassicCall call, boolean isRelease) {
        ObjectNode body = RemotingJson.read(call.request().body().array());
        String group = RemotingJson.text(body, "consumerGroup");
        var queues = RemotingJson.objects(body, "mqSet").stream()
                .map(each -> new QueueKey(ClassicNames.topic(RemotingJson.text(each, "topic")), (int)
                        RemotingJson.number(each, "queueId", 0)))
                .toList();
        if (call.connection().groups.get(group) instanceof GroupSession session) {
            session.isOrderly = true;
        }
        var lock = new OffsetOperation.LockQueues(group, RemotingJson.text(body, "clientId"), queues, isRelease);
        return access.send(call.caller(), MessagingResponse.Locked.class, lock)
                .thenApply(locked -> RemotingReply.ofJson(Map.of(
                        "lockOKMQSet",
                        locked.queues().stream()
                                .map(each -> ClassicNames.queue(each.topic(), each.queue()))
                                .toList())));
    }

    static CompletableFuture<RemotingReply> checkFilter(ClassicCall call) {
        ObjectNode body = RemotingJson.read(call.request().body().array());
        parse(Wanted.of(RemotingJson.object(body, "subscriptionData")).filter());
        return CompletableFuture.completedFuture(RemotingReply.OK);
    }

    static MessageFilter parse(String filter) {
        try {
            return MessageFilter.parse(filter);
        } catch (IllegalArgumentException e) {
            throw RemotingResult.BAD_FILTER.because("the filter cannot be used: " + e.getMessage());
        }
    }
}
