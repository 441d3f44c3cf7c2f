package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.node.ClockStatus;
import io.althing.node.Member;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.rocketmq.remoting.ClassicMessages;
import io.althing.protocol.rocketmq.remoting.ClassicMessages.Sent;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.ClassicProperties;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles the messages that classic clients send: new messages from producers, and messages that
/// consumers send back for a retry.
final class ClassicSends {
    /// The full names of the header fields that compact requests abbreviate as `a`, `b` and so on.
    private static final List<String> FIELDS = List.of(
            "producerGroup",
            "topic",
            "defaultTopic",
            "defaultTopicQueueNums",
            "queueId",
            "sysFlag",
            "bornTimestamp",
            "flag",
            "properties",
            "reconsumeTimes",
            "unitMode",
            "maxReconsumeTimes",
            "batch");

    private static final int RETRIES_DEFAULT = 16;
    private static final int FIRST_RETRY_LEVEL = 3;
    private static final int CHECK_AFTER_SECONDS = 6;
    private static final int TRANSACTION_BITS = 59;
    private static final int COMMIT = 8;
    private static final int ROLL_BACK = 12;

    private final ProtocolContext context;
    private final Member member;
    private final MessagingAccess access;
    private final boolean createsTopics;

    ClassicSends(ProtocolContext context, boolean createsTopics) {
        this.context = context;
        this.member = context.member();
        this.access = MessagingAccess.of(context);
        this.createsTopics = createsTopics;
    }

    CompletableFuture<RemotingReply> send(ClassicCall given, RemotingRequest type) {
        boolean hasLongNames = type == RemotingRequest.SEND || type == RemotingRequest.REPLY;
        var request = hasLongNames ? given.request() : withLongNames(given.request());
        String topic = AwaitedReplies.storedName(access, given.caller(), ClassicNames.topic(request));
        if (ConsumerGroup.isDeadLetters(topic)) {
            // The topic has one queue, but a producer that has not seen its route yet chooses one of the template's.
            var fields = new HashMap<>(request.fields());
            fields.put("queueId", "0");
            request = request.withFields(fields);
        }
        var call = new ClassicCall(request, given.caller(), given.connection(), given.activity());
        call.connection().activity.addGroup(request.text("producerGroup", ""));
        call.activity().write(NameKind.TOPIC, topic);
        String group = ClassicNames.groupOfRetries(topic);
        var permission = group == null ? MessagingAccess.toSend(topic) : ClassicCall.toConsumeAs(group);
        if (!access.may(call.caller(), permission)) {
            // Check the permission before decompressing. Use a linearizable read, because it may just have been
            // granted through another member.
            access.read(call.caller(), permission, _ -> true).join();
        }
        if (type == RemotingRequest.SEND_BATCH || Boolean.parseBoolean(request.text("batch", ""))) {
            return sendBatch(call, topic);
        }
        Sent sent = ClassicMessages.read(request, NettyChannels.clientAddress(call.connection().channel));
        if (group != null) {
            return sendRetry(call, group, sent);
        }
        if (!AwaitedReplies.isTopic(topic)
                && sent.properties().get(ClassicProperties.REPLY_TO) instanceof String client) {
            AwaitedReplies.await(call, client, context);
        }
        if (Boolean.parseBoolean(sent.properties().get(ClassicProperties.IS_TRANSACTIONAL))) {
            return prepare(call, topic, sent);
        }
        long deliverAtMillis = deliverAtMillis(sent);
        var publish = new Publish(topic, List.of(sent.message()), "", 0, deliverAtMillis);
        if (delayMillis(sent) > 0 && member.time().isSteady()) {
            publish = publish.after(delayMillis(sent));
        }
        return publish(
                call,
                topic,
                List.of(publish.inQueue(
                        deliverAtMillis == 0
                                ? queue(request)
                                : Integer.valueOf(noPosition(call).queue()))));
    }

    private static RemotingFrame withLongNames(RemotingFrame request) {
        var fields = new HashMap<String, String>();
        for (int i = 0; i < FIELDS.size(); i++) {
            if (request.fields().get(String.valueOf((char) ('a' + i))) instanceof String value) {
                fields.put(FIELDS.get(i), value);
            }
        }
        return request.withFields(fields);
    }

    private static @Nullable Integer queue(RemotingFrame request) {
        int queue = request.integer("queueId", -1);
        return queue < 0 ? null : queue;
    }

    private CompletableFuture<RemotingReply> sendBatch(ClassicCall call, String topic) {
        var batch = ClassicMessages.readBatch(call.request(), NettyChannels.clientAddress(call.connection().channel));
        if (batch.stream().anyMatch(each -> deliverAtMillis(each) != 0)) {
            throw RemotingResult.BAD_MESSAGE.because("a batch has no delayed messages: send them one by one");
        }
        return publish(
                call,
                topic,
                batch.stream()
                        .map(Sent::message)
                        .gather(Gatherers.windowFixed(Publish.MESSAGES_MAX))
                        .map(part -> new Publish(topic, part, "", 0, 0).inQueue(queue(call.request())))
                        .toList());
    }

    /// Returns the delay that the sender has asked for, or 0 if it has given a date or nothing.
    private static long delayMillis(Sent sent) {
        var properties = sent.properties();
        long level = ClassicProperties.number(properties, ClassicProperties.DELAY_LEVEL, 0);
        // This bound only prevents overflow. A delay of more than a year is refused later.
        long delayMax = 2 * Publish.DELAY_MILLIS_MAX;
        long seconds = Math.clamp(ClassicProperties.number(properties, "TIMER_DELAY_SEC", 0), 0, delayMax);
        return level > 0
                ? ClassicProperties.delayMillis(level)
                : Math.clamp(ClassicProperties.number(properties, "TIMER_DELAY_MS", 1_000 * seconds), 0, delayMax);
    }

    /// Returns the date at which a delayed message is due, or 0 for immediate delivery.
    private long deliverAtMillis(Sent sent) {
        ClockStatus now = member.clockStatus();
        long delayMillis = delayMillis(sent);
        long atMillis = Math.max(0, ClassicProperties.number(sent.properties(), "TIMER_DELIVER_MS", 0));
        return delayMillis > 0
                ? now.clusterMillis() + delayMillis
                : now.toClusterMillis(atMillis, sent.message().bornMillis());
    }

    private CompletableFuture<RemotingReply> publish(ClassicCall call, String topic, List<Publish> parts) {
        return write(call, topic, parts.toArray(MessagingOperation[]::new))
                .thenApply(results -> stored(call, topic, results));
    }

    private static RemotingReply stored(ClassicCall call, String topic, List<Result> results) {
        var positions = results.stream()
                .flatMap(result ->
                        result instanceof Published published ? published.positions().stream() : Stream.empty())
                .toList();
        // A delayed message has no position yet.
        return positions.isEmpty()
                ? sent(call, List.of(new PhysicalOffset(0)), noPosition(call))
                : sent(
                        call,
                        positions.stream()
                                .map(each -> PhysicalOffset.of(topic, each))
                                .toList(),
                        positions.getFirst());
    }

    /// Writes the operations. First creates the topic if it is missing, and if it is the reply
    /// topic or this member creates topics automatically.
    private CompletableFuture<List<Result>> write(ClassicCall call, String topic, MessagingOperation... operations) {
        boolean isOfReplies = AwaitedReplies.isTopic(topic);
        if ((createsTopics || isOfReplies) && isMissing(call, topic)) {
            int queuesMax = ConsumerGroup.isDeadLetters(topic) ? 1 : Topic.QUEUES_MAX;
            int queues = Math.clamp(call.request().integer("defaultTopicQueueNums", 1), 1, queuesMax);
            var save = new MessagingOperation.SaveTopic(
                    isOfReplies ? AwaitedReplies.settings(topic) : Topic.of(topic, TopicType.ANY, queues), true);
            try {
                // Block here, so that later messages of this connection wait and keep their order.
                access.send(call.caller(), save).join();
            } catch (CompletionException e) {
                if (!RequestErrors.hasReason(e, MessagingRefusal.EXISTS)) {
                    throw e;
                }
            }
        }
        return access.send(call.caller(), operations);
    }

    private boolean isMissing(ClassicCall call, String topic) {
        Function<MessagingReader, Boolean> isMissing = reader -> reader.topic(topic) == null;
        return access.readNow(isMissing)
                && access.read(call.caller(), isMissing).join();
    }

    /// Returns a placeholder position for the response to a message that is not in its queue yet,
    /// such as a delayed message. The position names the queue that the request has chosen, so the
    /// message must later enter that queue.
    private static Position noPosition(ClassicCall call) {
        return new Position(Math.max(0, call.request().integer("queueId", 0)), 0);
    }

    private static RemotingReply sent(ClassicCall call, List<PhysicalOffset> numbers, Position first) {
        var broker = call.connection().storeHost();
        return RemotingReply.of(Map.of(
                "msgId", numbers.stream().map(each -> each.messageId(broker)).collect(Collectors.joining(",")),
                "queueId", Integer.toString(first.queue()),
                "queueOffset", Long.toString(first.offset())));
    }

    private CompletableFuture<RemotingReply> prepare(ClassicCall call, String topic, Sent sent) {
        String group = sent.properties()
                .getOrDefault(ClassicProperties.PRODUCER_GROUP, call.request().text("producerGroup"));
        var producer = ClassicProducer.register(call, group, access);
        long seconds =
                ClassicProperties.number(sent.properties(), "CHECK_IMMUNITY_TIME_IN_SECONDS", CHECK_AFTER_SECONDS);
        var number = new PhysicalOffset(member.randomId() & (1L << TRANSACTION_BITS) - 1);
        var prepare = new MessagingOperation.Prepare(
                ClassicProducer.transactionId(number.value()),
                topic,
                sent.message(),
                1_000L * Math.clamp(seconds, 1, Integer.MAX_VALUE),
                producer.clientId(),
                noPosition(call).queue());
        return write(call, topic, prepare).thenApply(_ -> sent(call, List.of(number), noPosition(call)));
    }

    /// Commits or rolls back a transactional message. If this fails, the server later asks the
    /// producer group for the outcome.
    CompletableFuture<RemotingReply> endTransaction(ClassicCall call) {
        int decision = call.request().integer("commitOrRollback");
        String id = ClassicProducer.transactionId(call.request().number("commitLogOffset"));
        return decision == COMMIT || decision == ROLL_BACK
                ? access.send(call.caller(), new MessagingOperation.EndPrepared(id, decision == COMMIT))
                        .thenApply(_ -> RemotingReply.OK)
                : CompletableFuture.completedFuture(RemotingReply.OK);
    }

    /// Handles a message that a consumer sends directly to its retry topic. Orderly consumers send
    /// their dead letters this way. Other consumers do so if [#sendBack] has failed. A producer can
    /// also send a new message there, which only this group receives.
    private CompletableFuture<RemotingReply> sendRetry(ClassicCall call, String group, Sent sent) {
        String topic = ConsumerGroup.retries(group);
        String original = sent.properties().getOrDefault(ClassicProperties.RETRY_TOPIC, topic);
        if (sent.properties().containsKey("TIMER_DELIVER_MS")
                || !sent.properties().containsKey(ClassicProperties.RETRY_TOPIC)
                        && Boolean.parseBoolean(sent.properties().get(ClassicProperties.IS_TRANSACTIONAL))) {
            throw RemotingResult.BAD_MESSAGE.because(
                    "a retry topic takes no transactions and no delivery dates: use an ordinary topic");
        }
        int retries = call.request().integer("reconsumeTimes", 0);
        int retriesMax = call.request().integer("maxReconsumeTimes", RETRIES_DEFAULT);
        // An orderly consumer, which locks its queues, has already made its retries locally.
        boolean isDead = retries > retriesMax || retries == retriesMax && isOrderly(call, group);
        var back = new OffsetOperation.SendBack(
                group,
                ClassicNames.topic(original),
                sent.message(),
                retries,
                isDead ? -1 : delayMillis(sent),
                reports(call, group),
                null);
        return access.send(call.caller(), back).thenApply(results -> stored(call, topic, results));
    }

    /// Names the consumer of a failure. The protocol has no field for an error.
    private List<FailureReport> reports(ClassicCall call, String group) {
        var session = call.connection().groups.get(group);
        return access.reports(
                1,
                "",
                session == null
                        ? String.valueOf(NettyChannels.clientAddress(call.connection().channel))
                        : session.client);
    }

    private static boolean isOrderly(ClassicCall call, String group) {
        return call.connection().groups.get(group) instanceof GroupSession session && session.isOrderly;
    }

    CompletableFuture<RemotingReply> sendBack(ClassicCall call) {
        var request = call.request();
        String group = request.text("group");
        var physical = new PhysicalOffset(request.number("offset"));
        String topic = topicOf(call, group, physical);
        int level = request.integer("delayLevel", 0);
        int retriesMax = request.integer("maxReconsumeTimes", RETRIES_DEFAULT);
        var found = access.read(call.caller(), ClassicCall.toRead(topic), reader -> {
                    ClassicCall.queue(reader, topic, physical.queue());
                    return reader.messages(topic, physical.queue(), physical.offset(), 1, 1);
                })
                .join();
        if (found.isEmpty() || found.getFirst().position().offset() != physical.offset()) {
            // After this error, the client sends its own copy of the message to the retry topic, so nothing is
            // lost.
            throw RemotingResult.ERROR.because("the topic " + topic + " does not keep this message any more");
        }
        Message message = found.getFirst().message();
        boolean isRetry = topic.equals(ConsumerGroup.retries(group)) || topic.equals(ConsumerGroup.deadLetters(group));
        int retries = isRetry ? Math.clamp(ClassicMessages.retries(message), 0, Integer.MAX_VALUE - 1) : 0;
        boolean isDead = level < 0 || retries >= (retriesMax < 0 ? RETRIES_DEFAULT : retriesMax);
        long delayLevel = level == 0 ? (long) FIRST_RETRY_LEVEL + retries : level;
        String original = isRetry ? message.properties().getOrDefault(Message.ORIGINAL_TOPIC, topic) : topic;
        var reports = reports(call, group);
        var origin = isRetry ? ClassicMessages.originOf(message) : physical;
        var back = new OffsetOperation.SendBack(
                group,
                original,
                ClassicMessages.sentBack(
                        message, physical.messageId(call.connection().storeHost()), isDead ? 0 : delayLevel),
                retries + 1,
                isDead ? -1 : ClassicProperties.delayMillis(delayLevel),
                reports,
                // Like a report, the origin needs feature level 2.
                reports.isEmpty() || !origin.canBeIn(original) ? null : new Position(origin.queue(), origin.offset()));
        return access.send(call.caller(), back).thenApply(_ -> RemotingReply.OK);
    }

    /// Finds the topic that holds a message which is sent back. The request names only the topic
    /// that the message was first sent to, and old clients name no topic. So the candidates are
    /// compared with the topic's hash in the physical offset.
    private static String topicOf(ClassicCall call, String group, PhysicalOffset physical) {
        String named = call.request().text("originTopic", "");
        var session = call.connection().groups.get(group);
        var subscribed = session == null ? Set.<String>of() : session.topics();
        var candidates = named.isEmpty() ? subscribed : Set.of(ClassicNames.topic(named));
        var topics = Stream.concat(candidates.stream(), Stream.of(ConsumerGroup.retries(group)))
                .filter(physical::canBeIn)
                .distinct()
                .toList();
        if (topics.size() != 1) {
            throw RemotingResult.ERROR.because("the offset " + physical.value() + " names no message of this group");
        }
        return topics.getFirst();
    }
}
