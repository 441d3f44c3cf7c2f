package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.state.Page;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Handles the requests with which RocketMQ's tool `mqadmin` manages and inspects topics.
record MqadminTopics(MessagingAccess access) {
    /// The maximum length of a list. RocketMQ's protocol has no paging, so a list must fit into one
    /// response.
    @Limit(of = "topics or groups in a list of mqadmin", per = Limit.Per.REQUEST)
    private static final int LISTED_MAX = 50_000;

    private static final int PAGE = 1_000;

    private static final Map<String, TopicType> TYPES = Map.of(
            "MIXED", TopicType.ANY,
            "NORMAL", TopicType.NORMAL,
            "FIFO", TopicType.ORDERED,
            "DELAY", TopicType.DELAYED,
            "TRANSACTION", TopicType.TRANSACTIONAL);

    /// Creates or updates a topic. An existing topic keeps its retention and its quota.
    CompletableFuture<RemotingReply> save(ClassicCall call) {
        var request = call.request();
        String name = ClassicNames.topic(request);
        call.activity().write(NameKind.TOPIC, name);
        int queues = request.integer("writeQueueNums");
        var permission = ReadPermission.toWrite(MessagingNames.permissionOfSettings(name));
        Topic known = access.read(call.caller(), permission, reader -> Optional.ofNullable(reader.topic(name)))
                .join()
                .orElse(Topic.of(name, TopicType.ANY, queues));
        if (request.integer("readQueueNums") != queues) {
            throw new IllegalArgumentException("a topic has one number of queues: pass the same number to -r and -w");
        }
        if ((request.integer("perm", NameServer.READ_WRITE) & NameServer.READ_WRITE) != NameServer.READ_WRITE) {
            throw new IllegalArgumentException(
                    "the perm of a topic must be 6 (read and write): restrict its users with ctl" + " role instead");
        }
        var topic = new Topic(
                name,
                type(request.text("attributes", ""), known.type()),
                queues,
                known.retentionMillis(),
                known.retentionBytes(),
                known.quotaMessages(),
                known.quotaBytes());
        return access.send(call.caller(), new MessagingOperation.SaveTopic(topic, false))
                .thenApply(_ -> RemotingReply.OK);
    }

    private static TopicType type(String attributes, TopicType otherwise) {
        String prefix = "+message.type=";
        if (attributes.isEmpty()) {
            return otherwise;
        }
        if (attributes.startsWith(prefix)
                && TYPES.get(attributes.substring(prefix.length())) instanceof TopicType type) {
            return type;
        }
        throw new IllegalArgumentException(
                "the only attribute of a topic is " + prefix + String.join("|", new TreeSet<>(TYPES.keySet())));
    }

    /// Deletes a topic, and succeeds if it does not exist. Tools delete each topic twice, at the
    /// broker and at the name server. With a group they also delete its retry and dead-letter
    /// topics, which may not exist.
    CompletableFuture<RemotingReply> delete(ClassicCall call) {
        call.activity().write(NameKind.TOPIC, ClassicNames.topic(call.request()));
        var delete = new MessagingOperation.DeleteTopic(ClassicNames.topic(call.request()));
        return unlessMissing(access.send(call.caller(), delete), MessagingRefusal.NO_SUCH_TOPIC);
    }

    static CompletableFuture<RemotingReply> unlessMissing(CompletableFuture<?> deleted, MessagingRefusal missing) {
        return deleted.handle((_, failure) -> failure == null || RequestErrors.hasReason(failure, missing)
                ? RemotingReply.OK
                : RemotingResult.replyTo(failure));
    }

    /// Collects all pages of a list, and fails if it has more than [#LISTED_MAX] entries.
    ///
    /// @param pages returns the page for a continuation token and a page size
    static <V> List<V> all(BiFunction<String, Integer, Page<String, V>> pages) {
        var all = new ArrayList<V>();
        String token = "";
        do {
            var page = pages.apply(token, PAGE);
            page.rows().forEach(row -> all.add(row.value()));
            token = page.token();
            if (all.size() > LISTED_MAX) {
                throw new IllegalArgumentException("the list has more than " + LISTED_MAX + " names: use ctl");
            }
        } while (!token.isEmpty());
        return all;
    }

    private List<Topic> topics(ClassicCall call, MessagingReader reader) {
        return all((token, size) ->
                        reader.topics(token, size, name -> access.may(call.caller(), ClassicCall.toSeeTopic(name))))
                .stream()
                .map(MessagingTables.TopicEntry::topic)
                .toList();
    }

    /// Lists the names of the topics. Adds a retry topic for each group, because tools discover
    /// groups by these names.
    CompletableFuture<RemotingReply> names(ClassicCall call) {
        return access.read(call.caller(), reader -> {
            var names = new TreeSet<String>();
            topics(call, reader).forEach(topic -> names.add(ClassicNames.ofTopic(topic.name())));
            all((token, size) ->
                            reader.groups(token, size, name -> access.may(call.caller(), ClassicCall.toSeeGroup(name))))
                    .forEach(group -> names.add(ConsumerGroup.retries(group.name())));
            return RemotingReply.ofJson(Map.of("topicList", names));
        });
    }

    CompletableFuture<RemotingReply> allSettings(ClassicCall call) {
        return access.read(call.caller(), reader -> {
            var table = new TreeMap<String, Object>();
            topics(call, reader).forEach(topic -> table.put(ClassicNames.ofTopic(topic.name()), settings(topic)));
            return RemotingReply.ofJson(Map.of("topicConfigTable", table));
        });
    }

    CompletableFuture<RemotingReply> settings(ClassicCall call) {
        String name = ClassicNames.topic(call.request());
        return access.read(
                call.caller(),
                ClassicCall.toSeeTopic(name),
                reader -> RemotingReply.ofJson(settings(ClassicCall.topic(reader, name))));
    }

    private static Map<String, Object> settings(Topic topic) {
        String type = TYPES.keySet().stream()
                .filter(each -> TYPES.get(each) == topic.type())
                .collect(Collectors.joining());
        return Map.of(
                "topicName", ClassicNames.ofTopic(topic.name()),
                "readQueueNums", topic.queues(),
                "writeQueueNums", topic.queues(),
                "perm", NameServer.READ_WRITE,
                "attributes", Map.of("message.type", type));
    }

    CompletableFuture<RemotingReply> status(ClassicCall call) {
        String name = ClassicNames.topic(call.request());
        return access.read(call.caller(), ClassicCall.toSeeTopic(name), reader -> {
            var table = new LinkedHashMap<Object, Object>();
            for (QueueState queue : reader.queues(ClassicCall.topic(reader, name))) {
                long millis = new OffsetReader(reader).storedMillis(name, queue.queue(), queue.nextOffset() - 1);
                table.put(
                        ClassicNames.queue(name, queue.queue()),
                        Map.of(
                                "minOffset", queue.firstOffset(),
                                "maxOffset", queue.nextOffset(),
                                "lastUpdateTimestamp", millis));
            }
            return RemotingReply.ofJson(Map.of("offsetTable", table));
        });
    }

    CompletableFuture<RemotingReply> groups(ClassicCall call) {
        String name = ClassicNames.topic(call.request());
        return access.read(
                call.caller(),
                ClassicCall.toSeeTopic(name),
                reader -> RemotingReply.ofJson(Map.of(
                        "groupList",
                        reader.groupsOf(name).stream()
                                .filter(group -> access.may(call.caller(), ClassicCall.toSeeGroup(group)))
                                .toList())));
    }
}
