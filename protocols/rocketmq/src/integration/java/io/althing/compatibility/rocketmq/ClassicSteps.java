package io.althing.compatibility.rocketmq;

import static io.althing.compatibility.rocketmq.ClassicSession.BROKER;
import static io.althing.compatibility.rocketmq.ClassicSession.TIMEOUT_MILLIS;
import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.compatibility.rocketmq.ClassicSession.Target;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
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
import org.apache.rocketmq.remoting.protocol.body.LockBatchRequestBody;
import org.apache.rocketmq.remoting.protocol.body.UnlockBatchRequestBody;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.UpdateConsumerOffsetRequestHeader;

/// Generates sequences of calls of the classic client.
@SuppressWarnings("deprecation") // Only the deprecated pull consumer returns whole results of pulls.
final class ClassicSteps {
    private static final int STEPS = 30;
    private static final Grammar FILTERS = Grammar.read(ClassicSteps.class, "/filters.txt");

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
    private final Boundaries boundaries;

    private ClassicSteps(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
    }

    static List<Step> generate(Random random) {
        return Stream.generate(new ClassicSteps(random)::next).limit(STEPS).toList();
    }

    private Step next() {
        return switch (random.nextInt(29)) {
            case 26, 27 -> sendToDeadLetters();
            case 28 -> lock();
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
        if (random.nextInt(5) == 0) {
            // The limit of a tag in Althing is 128 characters.
            properties.put(pick(random, "TAGS", "KEYS", "region", "other"), boundaries.text(127));
        }
        properties.values().removeIf(Objects::isNull);
        // The client compresses a body from 4,096 bytes on, and each character has two.
        return new Draft(
                pick(random, 1, 2, 3, 100, 2_047, 2_048), pick(random, 0, 0, 7, boundaries.integer()), properties);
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
            draft.properties.put("DELAY", pick(random, "1", "1", "0", "-1", "-2147483648"));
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

    /// Sends messages straight to the group's dead letters, as applications do with a message that
    /// no retry can help. The topic exists after the first dead letter, or if an operator creates it.
    private Step sendToDeadLetters() {
        boolean isCreated = random.nextBoolean();
        List<Draft> drafts =
                Stream.generate(this::draft).limit(random.nextInt(1, 3)).toList();
        return new Step("sendToDeadLetters created=%s %s".formatted(isCreated, drafts), session -> {
            if (isCreated) {
                session.createTopic(session.queue(Target.DEAD_LETTERS).getTopic(), 1);
            }
            var messages = drafts.stream()
                    .map(each -> each.create(session, Target.DEAD_LETTERS))
                    .toList();
            return session.expecting(
                    messages.size(),
                    messages.size() == 1
                            ? session.producer.send(messages.getFirst())
                            : session.producer.send(messages));
        });
    }

    /// A lock lasts a minute, and a slow sequence can take longer. So each step has its own group.
    private Step lock() {
        Target target = ordinaryTarget();
        String owner = boundaries.sometimes("first", () -> boundaries.text(255).replace('\n', ' '));
        String releaser = pick(random, owner, "second");
        return new Step("lock %s owner=[%s] releaser=[%s]".formatted(target, owner, releaser), session -> {
            var lock = new LockBatchRequestBody();
            lock.setConsumerGroup(session.name + "-" + UUID.randomUUID());
            lock.setMqSet(Set.of(session.queue(target)));
            List<Object> results = new ArrayList<>();
            for (String client : List.of(owner, "second", owner)) {
                lock.setClientId(client);
                results.add(session.api.lockBatchMQ(session.broker, lock, TIMEOUT_MILLIS));
            }
            var unlock = new UnlockBatchRequestBody();
            unlock.setConsumerGroup(lock.getConsumerGroup());
            unlock.setClientId(releaser);
            unlock.setMqSet(lock.getMqSet());
            session.api.unlockBatchMQ(session.broker, unlock, TIMEOUT_MILLIS, false);
            lock.setClientId("third");
            results.add(session.api.lockBatchMQ(session.broker, lock, TIMEOUT_MILLIS));
            return results;
        });
    }

    private Step sendBack() {
        int age = pick(random, 0, 0, 1, 2, 5);
        int level = pick(random, 1, 1, 1, 1, 1, -1, 0, Integer.MIN_VALUE);
        // At level 0 the broker chooses the delay, which is 30 s or more after the first retry.
        int retriesMax = level == 0 ? random.nextInt(2) : pick(random, 0, 1, 2, 16, Integer.MAX_VALUE);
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
        boolean isFromEnd = random.nextInt(5) == 0;
        long offset = isFromEnd
                ? random.nextInt(-1, 2)
                : boundaries.sometimes(pick(random, 0L, 0L, 0L, 1L, 2L, 3L), () -> boundaries.number(6));
        int count = boundaries.sometimes(pick(random, 1, 2, 32, 32), () -> boundaries.integer(32));
        String rule = random.nextInt(30) == 0 ? "invalid" : pick(random, "condition", "tags");
        String text = FILTERS.sentence(rule, random);
        var filter = rule.equals("tags") ? MessageSelector.byTag(text) : MessageSelector.bySql(text);
        return new Step(
                "pull-%s %s offset=%d fromEnd=%s count=%d [%s]".formatted(rule, target, offset, isFromEnd, count, text),
                session -> {
                    MessageQueue queue = session.queue(target);
                    long start = isFromEnd ? session.end(queue) : 0;
                    return session.consumer.pull(queue, filter, start + offset, count);
                });
    }

    private Step offsets() {
        Target target = readTarget();
        long past = Math.min(1, boundaries.number());
        return new Step("offsets " + target + " past=" + past, session -> {
            MessageQueue queue = session.queue(target);
            return Map.of(
                    "first", session.consumer.minOffset(queue),
                    "end", session.consumer.maxOffset(queue),
                    "inPast", session.consumer.searchOffset(queue, past),
                    "inFuture", session.consumer.searchOffset(queue, 2 * System.currentTimeMillis()),
                    "firstTime", session.consumer.earliestMsgStoreTime(queue));
        });
    }

    private Step commit() {
        Target target = ordinaryTarget();
        long behind = boundaries.sometimes((long) random.nextInt(3), () -> pick(random, -1L, (long) Integer.MIN_VALUE));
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
            long end = session.consumer.maxOffset(queue);
            update.setCommitOffset(Math.max(0, end - behind));
            long before = session.api.queryConsumerOffset(session.broker, query, TIMEOUT_MILLIS);
            session.api.updateConsumerOffset(session.broker, update, TIMEOUT_MILLIS);
            long after = session.api.queryConsumerOffset(session.broker, query, TIMEOUT_MILLIS);
            if (behind < 0) {
                // Only RocketMQ stores an offset beyond the end. The later steps must begin with the same offset.
                update.setCommitOffset(end);
                session.api.updateConsumerOffset(session.broker, update, TIMEOUT_MILLIS);
            }
            return Map.of("before", before, "pastEnd", after - end);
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
        String key = boundaries.sometimes(pick(random, "k1", "k2", "k3"), () -> boundaries.text(127));
        long from = boundaries.sometimes(0L, boundaries::number);
        long to = boundaries.sometimes(Long.MAX_VALUE, boundaries::number);
        return new Step("search %s [%s] from=%d to=%d".formatted(target, key, from, to), session -> {
            var found = session.consumer.queryMessage(session.queue(target).getTopic(), key, 64, from, to);
            // The client joins the responses of all brokers as they arrive, so the order has no meaning.
            found.getMessageList()
                    .sort(Comparator.comparing(MessageExt::getQueueId).thenComparing(MessageExt::getQueueOffset));
            return found;
        });
    }
}
