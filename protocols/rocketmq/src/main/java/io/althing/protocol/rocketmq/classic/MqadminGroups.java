package io.althing.protocol.rocketmq.classic;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Handles the requests with which RocketMQ's tool `mqadmin` manages and inspects consumer groups.
record MqadminGroups(MessagingAccess access) {
    /// Creates or updates a group. An existing group keeps its retry delays.
    CompletableFuture<RemotingReply> save(ClassicCall call) {
        ObjectNode body = RemotingJson.read(call.request().body().array());
        String name = RemotingJson.text(body, "groupName");
        if (RemotingJson.text(body, "consumeEnable").equals("false")) {
            throw new IllegalArgumentException(
                    "a group cannot be turned off: stop its consumers, or change their role");
        }
        // By default, clients send a policy that has only a type. RocketMQ then uses its default delays.
        ObjectNode policy = RemotingJson.object(body, "groupRetryPolicy");
        if (policy.get("customizedRetryPolicy") instanceof ObjectNode
                || policy.get("exponentialRetryPolicy") instanceof ObjectNode) {
            throw new IllegalArgumentException(
                    "groupRetryPolicy is not supported: set the retry delays with ctl group create");
        }
        ConsumerGroup known = access.read(
                        call.caller(), ClassicCall.toConsumeAs(name), reader -> Optional.ofNullable(reader.group(name)))
                .join()
                .orElse(ConsumerGroup.classic(name));
        String isOrdered = RemotingJson.text(body, "consumeMessageOrderly");
        long retries = RemotingJson.number(body, "retryMaxTimes", known.maxAttempts() - 1);
        var group = new ConsumerGroup(
                name,
                isOrdered.isEmpty() ? known.isOrdered() : Boolean.parseBoolean(isOrdered),
                Math.clamp(retries, -1, Integer.MAX_VALUE - 1) + 1,
                known.firstDelayMillis(),
                known.maxDelayMillis());
        var operations = new ArrayList<MessagingOperation>(List.of(new MessagingOperation.SaveGroup(group, false)));
        String mayBroadcast = RemotingJson.text(body, "consumeBroadcastEnable");
        if (!mayBroadcast.isEmpty()) {
            operations.add(new OffsetOperation.AllowBroadcasting(name, Boolean.parseBoolean(mayBroadcast)));
        }
        return access.send(call.caller(), operations.toArray(MessagingOperation[]::new))
                .thenApply(_ -> RemotingReply.OK);
    }

    CompletableFuture<RemotingReply> delete(ClassicCall call) {
        var delete = new MessagingOperation.DeleteGroup(call.request().text("groupName"));
        return MqadminTopics.unlessMissing(access.send(call.caller(), delete), MessagingRefusal.NO_SUCH_GROUP);
    }

    CompletableFuture<RemotingReply> allSettings(ClassicCall call) {
        return access.read(call.caller(), reader -> {
            var table = new TreeMap<String, Object>();
            MqadminTopics.all((token, size) ->
                            reader.groups(token, size, name -> access.may(call.caller(), ClassicCall.toSeeGroup(name))))
                    .forEach(group -> table.put(group.name(), settings(reader, group)));
            return RemotingReply.ofJson(Map.of("subscriptionGroupTable", table));
        });
    }

    CompletableFuture<RemotingReply> settings(ClassicCall call) {
        String name = call.request().text("group");
        return access.read(call.caller(), ClassicCall.toSeeGroup(name), reader -> {
            if (reader.group(name) instanceof ConsumerGroup group) {
                return RemotingReply.ofJson(settings(reader, group));
            }
            throw MessagingRefusal.noSuchGroup(name);
        });
    }

    private static Map<String, Object> settings(MessagingReader reader, ConsumerGroup group) {
        return Map.of(
                "groupName", group.name(),
                "consumeBroadcastEnable", new OffsetReader(reader).allowsBroadcasting(group.name()),
                "consumeMessageOrderly", group.isOrdered(),
                "retryMaxTimes", group.maxAttempts() - 1);
    }

    /// Returns the topics that a group has offsets in, or that its members read.
    private List<Topic> topicsOf(ClassicCall call, MessagingReader reader, String group) {
        var names = new TreeSet<>(reader.topicsOf(group));
        new OffsetReader(reader)
                .members(group).values().stream()
                        .filter(member -> !member.isBroadcasting())
                        .forEach(member -> names.addAll(member.filters().keySet()));
        return names.stream()
                .filter(name -> access.may(call.caller(), ClassicCall.toSeeTopic(name)))
                .flatMap(name -> Stream.ofNullable(reader.topic(name)))
                .toList();
    }

    CompletableFuture<RemotingReply> topics(ClassicCall call) {
        String group = call.request().text("group");
        return access.read(
                call.caller(),
                ClassicCall.toSeeGroup(group),
                reader -> RemotingReply.ofJson(Map.of(
                        "topicList",
                        topicsOf(call, reader, group).stream()
                                .map(topic -> ClassicNames.ofTopic(topic.name()))
                                .toList())));
    }

    CompletableFuture<RemotingReply> progress(ClassicCall call) {
        String group = call.request().text("consumerGroup");
        String only = call.request().text("topic", "");
        return access.read(call.caller(), ClassicCall.toSeeGroup(group), reader -> {
            var offsets = new OffsetReader(reader);
            var table = new LinkedHashMap<Object, Object>();
            for (Topic topic : topicsOf(call, reader, group)) {
                boolean isWanted =
                        only.isEmpty() || ClassicNames.ofTopic(topic.name()).equals(only);
                for (QueueState queue : isWanted ? reader.queues(topic) : List.<QueueState>of()) {
                    long offset = Math.max(queue.firstOffset(), offsets.committed(group, topic.name(), queue.queue()));
                    table.put(
                            ClassicNames.queue(topic.name(), queue.queue()),
                            Map.ofEntries(
                                    Map.entry("brokerOffset", queue.nextOffset()),
                                    Map.entry("consumerOffset", offset),
                                    Map.entry("pullOffset", offset),
                                    Map.entry(
                                            "lastTimestamp",
                                            offsets.storedMillis(topic.name(), queue.queue(), offset - 1))));
                }
            }
            return RemotingReply.ofJson(Map.of("offsetTable", table));
        });
    }

    CompletableFuture<RemotingReply> connections(ClassicCall call) {
        String group = call.request().text("consumerGroup");
        return access.read(call.caller(), ClassicCall.toSeeGroup(group), reader -> {
            var members = new OffsetReader(reader).members(group);
            if (members.isEmpty()) {
                return RemotingResult.NOT_ONLINE.reply("no classic consumer of the group " + group + " is connected");
            }
            var connections = new ArrayList<Object>();
            var subscriptions = new TreeMap<String, Object>();
            members.forEach((id, member) -> {
                connections.add(Map.of(
                        "clientId", id,
                        "clientAddr", member.address(),
                        "language", member.language(),
                        "version", member.version()));
                member.filters().forEach((topic, filter) -> {
                    if (access.may(call.caller(), ClassicCall.toSeeTopic(topic))) {
                        subscriptions.put(ClassicNames.ofTopic(topic), subscription(topic, filter));
                    }
                });
            });
            boolean isBroadcasting = members.values().stream().anyMatch(GroupMember::isBroadcasting);
            return RemotingReply.ofJson(Map.of(
                    "connectionSet", connections,
                    "subscriptionTable", subscriptions,
                    "messageModel", isBroadcasting ? "BROADCASTING" : "CLUSTERING"));
        });
    }

    private static Map<String, String> subscription(String topic, String filter) {
        boolean isSql = filter.startsWith(MessageFilter.SQL);
        return Map.of(
                "topic", ClassicNames.ofTopic(topic),
                "expressionType", isSql ? "SQL92" : "TAG",
                "subString", isSql ? filter.substring(MessageFilter.SQL.length()) : filter);
    }

    /// Resets the offsets of a group in a topic. Connected consumers learn the new offsets with
    /// their next pull.
    CompletableFuture<RemotingReply> reset(ClassicCall call) {
        String group = call.request().text("group");
        String topic = ClassicNames.topic(call.request());
        var permission = MessagingAccess.toRead(topic).and(ClassicCall.toConsumeAs(group));
        var seeks = access.read(call.caller(), permission, reader -> seeks(call.request(), reader, group, topic))
                .join();
        return access.send(call.caller(), seeks.toArray(MessagingOperation[]::new))
                .thenCompose(_ -> access.read(call.caller(), permission, reader -> {
                    var table = new LinkedHashMap<Object, Object>();
                    reader.offsets(topic, group)
                            .forEach(each -> table.put(ClassicNames.queue(topic, table.size()), each));
                    return RemotingReply.ofJson(Map.of("offsetTable", table));
                }));
    }

    /// Returns the operations for a reset. A reset of all queues moves offsets only backwards,
    /// unless the request sets `isForce`.
    private static List<MessagingOperation> seeks(
            RemotingFrame request, MessagingReader reader, String group, String topic) {
        long millis = request.number("timestamp") < 0 ? Long.MAX_VALUE : request.number("timestamp");
        int only = request.integer("queueId", -1);
        long given = request.number("offset", -1);
        boolean isForced = Boolean.parseBoolean(request.text("isForce", ""));
        if (only < 0 && isForced) {
            return List.of(new MessagingOperation.SeekTime(topic, group, millis));
        }
        var seeks = new ArrayList<MessagingOperation>();
        for (int queue = 0; queue < reader.requireTopic(topic).queues(); queue++) {
            long offset = only >= 0 && given >= 0 ? given : reader.offsetAt(topic, queue, millis);
            if (only < 0 ? offset < new OffsetReader(reader).committed(group, topic, queue) : queue == only) {
                seeks.add(new MessagingOperation.SeekOffset(topic, group, queue, offset));
            }
        }
        return seeks;
    }
}
