package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicSession.BROKER;
import static io.althing.compatibility.rocketmq.ClassicSession.TIMEOUT_MILLIS;
import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.compatibility.rocketmq.ClassicSession.Target;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.UpdateConsumerOffsetRequestHeader;

/// Generates sequences of calls of the classic client.
@SuppressWarnings("deprecation") // Only the deprecated pull consumer returns whole results of pulls.
final class ClassicSteps {
    private static final int STEPS = 30;

    interface Action {
        Object apply(ClassicSession session) throws Exception;
    }

    record Step(String text, Action action) {
        @Override
        public String toString() {
            return text;
        }
    }

    private record Draft(int length, int flag, Map<String, String> properties) {
        Message create(ClassicSession session, Target target) {
            var message = new Message(
                    session.queue(target).getTopic(), "ü".repeat(length).getBytes(UTF_8));
            message.setFlag(flag);
            message.getProperties().putAll(properties);
            return session.identify(message);
        }
    }

    private final Random random;

    private ClassicSteps(Random random) {
        this.random = random;
    }

    static List<Step> generate(Random random) {
        return Stream.generate(new ClassicSteps(random)::next).limit(STEPS).toList();
    }

    private Step next() {
        return switch (random.nextInt(26)) {
            case 0, 1, 2 -> send();
            case 3, 4, 5 -> batch();
            case 6 -> transaction();
            case 7 -> sendToRetries();
            case 8, 9, 10 -> sendBack();
            case 11 -> forward();
            case 12 -> random.nextInt(3) == 0 ? push() : request();
            case 13 -> offsets();
            case 14 -> commit();
            case 15 -> search();
            default -> pull();
        };
    }

    private Draft draft() {
        var properties = new TreeMap<String, String>();
        properties.put("TAGS", pick(random, null, "paid", "paid", "sent", "已付", "two words"));
        properties.put("KEYS", pick(random, null, null, "k1", "k2", "k1 k2", " k2  k3"));
        properties.put("price", pick(random, null, "5", "10", "20", "-3"));
        properties.put("weight", pick(random, null, "0.5", "1.50", "2"));
        properties.put("region", pick(random, null, "EU", "US", "it's", " 中 "));
        properties.put("urgent", pick(random, null, "true", "false", "TRUE"));
        if (random.nextInt(3) == 0) {
            properties.put(
                    pick(random, "BUYER_ID", "__SHARDINGKEY", "INSTANCE_ID", "a=b\n"), pick(random, "x", "y", ""));
        }
        properties.values().removeIf(Objects::isNull);
        // The client compresses the longest body.
        return new Draft(pick(random, 1, 2, 3, 100, 3_000), pick(random, 0, 0, 7, -1), properties);
    }

    private Target ordinaryTarget() {
        return pick(random, Target.SINGLE, Target.FIRST, Target.SECOND, Target.SECOND);
    }

    private Target writtenTarget() {
        return random.nextInt(10) == 0 ? pick(random, Target.MISSING_QUEUE, Target.MISSING_TOPIC) : ordinaryTarget();
    }

    private Target readTarget() {
        return random.nextInt(3) == 0 ? pick(random, Target.values()) : ordinaryTarget();
    }

    private Step send() {
        String mode = pick(random, "sync", "async", "oneway", "selector", "routed");
        Target target = switch (mode) {
            case "sync", "async" -> writtenTarget();
            case "routed" -> pick(random, Target.SINGLE, Target.SINGLE, Target.MISSING_TOPIC);
            default -> ordinaryTarget();
        };
        Draft draft = draft();
        if (random.nextInt(3) == 0) {
            draft.properties.put("DELAY", pick(random, "1", "1", "0", "-1"));
        }
        return new Step("send %s %s %s".formatted(mode, target, draft), session -> {
            Message message = draft.create(session, target);
            MessageQueue queue = session.queue(target);
            Object result = switch (mode) {
                case "sync" -> session.producer.send(message, queue);
                case "async" -> sendAsync(session, message, queue);
                case "selector" -> session.producer.send(message, (queues, _, _) -> queues.getLast(), "");
                case "routed" -> session.producer.send(message);
                default -> {
                    session.producer.sendOneway(message, queue);
                    yield "sent";
                }
            };
            return session.expecting(1, result);
        });
    }

    private static SendResult sendAsync(ClassicSession session, Message message, MessageQueue queue) throws Exception {
        var sent = new CompletableFuture<SendResult>();
        session.producer.send(message, queue, new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                sent.complete(result);
            }

            @Override
            public void onException(Throwable failure) {
                sent.completeExceptionally(failure);
            }
        });
        return sent.get();
    }

    private Step batch() {
        Target target = writtenTarget();
        List<Draft> drafts =
                Stream.generate(this::draft).limit(random.nextInt(1, 5)).toList();
        Map<String, String> hooked = pick(random, Map.of(), Map.of("traceId", "t1"), Map.of("region", "ASIA"));
        return new Step("batch %s hook=%s %s".formatted(target, hooked, drafts), session -> {
            session.hookProperties.putAll(hooked);
            var messages =
                    drafts.stream().map(each -> each.create(session, target)).toList();
            return session.expecting(messages.size(), session.producer.send(messages, session.queue(target)));
        });
    }

    private Step transaction() {
        Draft draft = draft();
        boolean isChecked = random.nextInt(3) == 0;
        boolean commits = random.nextInt(4) > 0;
        var outcome = commits ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
        return new Step("transaction %s checked=%s %s".formatted(outcome, isChecked, draft), session -> {
            var checked = new CompletableFuture<Object>();
            Message message = draft.create(session, Target.SINGLE);
            session.producer.setTransactionListener(new TransactionListener() {
                @Override
                public LocalTransactionState executeLocalTransaction(Message prepared, Object argument) {
                    return isChecked ? LocalTransactionState.UNKNOW : outcome;
                }

                @Override
                public LocalTransactionState checkLocalTransaction(MessageExt asked) {
                    // RocketMQ can repeat a check, and would deliver the message once for each answer.
                    return isChecked
                                    && asked.getTransactionId().equals(message.getTransactionId())
                                    && checked.complete(asked)
                            ? outcome
                            : LocalTransactionState.UNKNOW;
                }
            });
            var sent = session.producer.sendMessageInTransaction(message, "");
            Object asked = isChecked ? checked.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) : "no check";
            return session.expecting(commits ? 1 : 0, Map.of("sent", sent, "local", message, "checked", asked));
        });
    }

    /// The count never equals the maximum. RocketMQ 4.9.4 would store a dead letter then, while
    /// RocketMQ 5 and Althing allow the last retry.
    private Step sendToRetries() {
        Draft draft = draft();
        draft.properties.putAll(pick(random, Map.of(), Map.of(), Map.of("DELAY", "1")));
        draft.properties.putAll(pick(random, Map.of(), Map.of("RETRY_TOPIC", "orders")));
        if (random.nextBoolean()) {
            draft.properties.putAll(Map.of("RECONSUME_TIME", pick(random, "1", "3"), "MAX_RECONSUME_TIMES", "2"));
        }
        return new Step(
                "sendToRetries " + draft,
                session -> session.expecting(1, session.producer.send(draft.create(session, Target.RETRIES))));
    }

    private Step sendBack() {
        int age = pick(random, 0, 0, 1, 2, 5);
        int level = pick(random, 1, 1, 1, 1, 1, -1, 0);
        // At level 0 the broker chooses the delay, which is 30 s or more after the first retry.
        int retriesMax = level == 0 ? random.nextInt(2) : pick(random, 0, 1, 2, 16);
        return new Step("sendBack age=%d level=%d max=%d".formatted(age, level, retriesMax), session -> {
            session.api.consumerSendMessageBack(
                    session.broker, BROKER, session.stored(age), session.name, level, TIMEOUT_MILLIS, retriesMax);
            return session.expecting(1, "sent back");
        });
    }

    /// Sends a received message again, with the properties that the broker has added.
    private Step forward() {
        int age = random.nextInt(4);
        Target target = ordinaryTarget();
        return new Step("forward age=%d %s".formatted(age, target), session -> {
            var properties = new TreeMap<>(session.stored(age).getProperties());
            // RocketMQ would hold the copy back as an open transaction, repeat the delay, and name the old
            // message as the origin of retries of the copy.
            properties
                    .keySet()
                    .removeAll(Set.of("TRAN_MSG", "PGROUP", "DELAY", "RETRY_TOPIC", "ORIGIN_MESSAGE_ID", "UNIQ_KEY"));
            Message copy = new Draft(1, 0, properties).create(session, target);
            return session.expecting(1, session.producer.send(copy, session.queue(target)));
        });
    }

    private Step request() {
        Draft question = draft();
        Draft answer = draft();
        return new Step("request %s %s".formatted(question, answer), session -> {
            Message message = question.create(session, Target.SINGLE);

            var replied =
                    session.expecting(1, new FutureTask<>(() -> session.producer.request(message, TIMEOUT_MILLIS)));
            Thread.startVirtualThread(replied);
            session.awaitMessages();
            Message reply = MessageUtil.createReplyMessage(
                    session.stored(0), answer.create(session, Target.SINGLE).getBody());
            reply.setFlag(answer.flag);
            reply.getProperties().putAll(answer.properties);
            session.producer.send(session.identify(reply));
            return replied.get();
        });
    }

    /// Lets a push consumer with its own topic fail until the message is a dead letter.
    private Step push() {
        Draft draft = draft();
        boolean isOrderly = random.nextBoolean();
        // RocketMQ delays an orderly consumer's dead letter like a retry, which is a minute for the third.
        int retriesMax = random.nextInt(isOrderly ? 2 : 3);
        String prefix = "push" + random.nextInt(1_000_000) + "-";
        return new Step("push orderly=%s max=%d %s".formatted(isOrderly, retriesMax, draft), session -> {
            String name = prefix + session.name;
            session.createTopic(name, 1);
            session.createTopic("%RETRY%" + name, 1);
            Message message = draft.create(session, Target.SINGLE);
            message.setTopic(name);
            session.producer.send(message);
            var consumer = session.configure(new DefaultMQPushConsumer(name));
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.setMaxReconsumeTimes(retriesMax);
            // If the shutdown cuts off the response to the last retry, the client changes the delivered message.
            consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT_MILLIS);
            consumer.subscribe(name, "*");
            List<MessageExt> deliveries = failAlways(consumer, isOrderly);
            Function<String, List<MessageExt>> read = kind -> session.read(new MessageQueue(kind + name, BROKER, 0), 0);
            consumer.start();
            try {
                Polling.isTrueWithin(
                        Duration.ofMillis(TIMEOUT_MILLIS),
                        () -> !read.apply("%DLQ%").isEmpty());
            } finally {
                consumer.shutdown();
            }
            return Map.of(
                    "deliveries",
                    deliveries,
                    "sent",
                    read.apply(""),
                    "retries",
                    read.apply("%RETRY%"),
                    "dead",
                    read.apply("%DLQ%"));
        });
    }

    private static List<MessageExt> failAlways(DefaultMQPushConsumer consumer, boolean isOrderly) {
        List<MessageExt> deliveries = new CopyOnWriteArrayList<>();
        if (isOrderly) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                deliveries.addAll(messages);
                context.setSuspendCurrentQueueTimeMillis(10);
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                deliveries.addAll(messages);
                context.setDelayLevelWhenNextConsume(1);
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }
        return deliveries;
    }

    private Step pull() {
        Target target = readTarget();
        long offset = pick(random, 0, 0, 0, 0, 0, 1, 1, 2, 3, 6, 1_000);
        int count = pick(random, 1, 2, 32, 32);
        if (random.nextInt(30) == 0) {
            String invalid = pick(random, "price >", "(price = 5");
            return new Step(
                    "pullInvalid " + invalid,
                    session -> session.consumer.pull(
                            session.queue(target), MessageSelector.bySql(invalid), offset, count));
        }
        var filter = random.nextBoolean()
                ? MessageSelector.bySql(condition(2))
                : MessageSelector.byTag(
                        pick(random, "*", "", "paid", "paid||sent", " 已付 || ", "two words", "none", "paid || *"));
        return new Step(
                "pull%s %s offset=%d count=%d [%s]"
                        .formatted(filter.getExpressionType(), target, offset, count, filter.getExpression()),
                session -> session.consumer.pull(session.queue(target), filter, offset, count));
    }

    private String condition(int depth) {
        String order = pick(random, " = ", " <> ", " < ", " <= ", " > ", " >= ");
        String equality = pick(random, " = ", " <> ");
        String not = pick(random, " ", " NOT ");
        return switch (random.nextInt(depth == 0 ? 8 : 13)) {
            case 0 -> "price" + order + pick(random, "5", "10", "-3", "7.5");
            case 1 -> "weight" + order + pick(random, "1.5", "2.0");
            case 2 -> "price" + not + "BETWEEN 5 AND 10";
            case 3 -> "region" + equality + pick(random, "'EU'", "'eu'", "'it''s'");
            case 4 -> pick(random, "region", "TAGS") + not + "IN ('EU', 'paid')";
            case 5 ->
                pick(random, "price", "TAGS", "KEYS", "UNIQ_KEY", "traceId", "RETRY_TOPIC") + " IS" + not + "NULL";
            case 6 -> "urgent" + equality + pick(random, "TRUE", "false");
            case 7 -> pick(random, "TAGS", "KEYS") + equality + pick(random, "'paid'", "'k1'");
            case 8 -> "NOT (" + condition(depth - 1) + ")";
            case 9 -> pick(random, "TRUE", "1 = 1");
            default -> condition(depth - 1) + pick(random, " AND ", " or ") + condition(depth - 1);
        };
    }

    private Step offsets() {
        Target target = readTarget();
        return new Step("offsets " + target, session -> {
            MessageQueue queue = session.queue(target);
            return Map.of(
                    "first", session.consumer.minOffset(queue),
                    "end", session.consumer.maxOffset(queue),
                    "inPast", session.consumer.searchOffset(queue, 1),
                    "inFuture", session.consumer.searchOffset(queue, 2 * System.currentTimeMillis()),
                    "firstTime", session.consumer.earliestMsgStoreTime(queue));
        });
    }

    private Step commit() {
        Target target = ordinaryTarget();
        int behind = random.nextInt(3);
        return new Step("commit %s behind=%d".formatted(target, behind), session -> {
            MessageQueue queue = session.queue(target);
            var query = new QueryConsumerOffsetRequestHeader();
            query.setConsumerGroup(session.name);
            query.setTopic(queue.getTopic());
            query.setQueueId(queue.getQueueId());
            var update = new UpdateConsumerOffsetRequestHeader();
            update.setConsumerGroup(session.name);
            update.setTopic(queue.getTopic());
            update.setQueueId(queue.getQueueId());
            update.setCommitOffset(Math.max(0, session.consumer.maxOffset(queue) - behind));
            long before = session.api.queryConsumerOffset(session.broker, query, TIMEOUT_MILLIS);
            session.api.updateConsumerOffset(session.broker, update, TIMEOUT_MILLIS);
            return Map.of(
                    "before", before, "after", session.api.queryConsumerOffset(session.broker, query, TIMEOUT_MILLIS));
        });
    }

    private Step search() {
        if (random.nextBoolean()) {
            int age = random.nextInt(5);
            return new Step("view age=" + age, session -> {
                var message = (MessageClientExt) session.stored(age);
                return session.consumer.viewMessage(message.getTopic(), message.getOffsetMsgId());
            });
        }
        Target target = ordinaryTarget();
        String key = pick(random, "k1", "k2", "k3");
        return new Step("search %s %s".formatted(target, key), session -> {
            var found = session.consumer.queryMessage(session.queue(target).getTopic(), key, 64, 0, Long.MAX_VALUE);
            // The client joins the responses of all brokers as they arrive, so the order has no meaning.
            found.getMessageList()
                    .sort(Comparator.comparing(MessageExt::getQueueId).thenComparing(MessageExt::getQueueOffset));
            return found;
        });
    }
}
