package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Acknowledge;
import io.althing.feature.messaging.state.MessagingOperation.CancelScheduled;
import io.althing.feature.messaging.state.MessagingOperation.DeleteGroup;
import io.althing.feature.messaging.state.MessagingOperation.DeleteTopic;
import io.althing.feature.messaging.state.MessagingOperation.EndPrepared;
import io.althing.feature.messaging.state.MessagingOperation.Extend;
import io.althing.feature.messaging.state.MessagingOperation.GiveBack;
import io.althing.feature.messaging.state.MessagingOperation.GiveUp;
import io.althing.feature.messaging.state.MessagingOperation.Prepare;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.Reject;
import io.althing.feature.messaging.state.MessagingOperation.ReplayDeadLetters;
import io.althing.feature.messaging.state.MessagingOperation.RunDue;
import io.althing.feature.messaging.state.MessagingOperation.SaveGroup;
import io.althing.feature.messaging.state.MessagingOperation.SaveTopic;
import io.althing.feature.messaging.state.MessagingOperation.SeekOffset;
import io.althing.feature.messaging.state.MessagingOperation.SeekTime;
import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingOperation.TakeCheck;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.RequestIdentity;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Every operation and table of the feature `messaging`.

record MessagingScenario(Recording log) {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final List<FailureReport> REPORTS = List.of(new FailureReport(1, "no price", "billing-1"));
    private static final long LONG_MILLIS = Recording.LONG.toMillis();

    void run() {
        write(new SaveTopic(new Topic(TOPIC, TopicType.ANY, 1, LONG_MILLIS, 1 << 20, 1_000, 1 << 19), true));
        write(new SaveGroup(new ConsumerGroup(GROUP, true, 3, LONG_MILLIS, LONG_MILLIS), true));
        consume();
        deleteAndSeek();
        serveManyGroups();
        long dueMillis = log.laterMillis();
        write(new Publish(TOPIC, messages("scheduled"), "shop", 2, dueMillis));
        var cancelled =
                (MessagingResponse.Published) write(new Publish(TOPIC, messages("cancelled"), "", 0, dueMillis));
        write(new CancelScheduled(dueMillis, cancelled.scheduled()));
        write(new Prepare("open", TOPIC, messages("open").getFirst(), LONG_MILLIS, "shop-1"));
        write(new TakeCheck("open", 0));
        write(new Prepare("committed", TOPIC, messages("committed").getFirst(), LONG_MILLIS));
        write(new EndPrepared("committed", true));
        write(new RunDue());
        write(new MessagingOperation.UseGroup(ConsumerGroup.of("of-a-consumer", true)));
        write(new MessagingOperation.RemoveIdleGroups(LONG_MILLIS));
        readByOffset(dueMillis);
        commit(dueMillis);
        selectDeadLetters();
        isolate();
        // These messages fill a block of the index of ids. Their topic then gets another queue.
        write(new SaveTopic(Topic.of("grown", TopicType.ANY), true));
        var keyless = new Message("id", "", "", List.of(), Recording.LABELS, utf8("body"), 1);
        write(new Publish("grown", Collections.nCopies(64, keyless), "", 0, 0));
        write(new SaveTopic(Topic.of("grown", TopicType.ANY, 2), false));
    }

    /// Leaves isolated messages, deliveries that have lost their consumer, and a barred group.
    private void isolate() {
        String topic = "crashing";
        write(new SaveTopic(Topic.of(topic, TopicType.ANY), true));
        write(new Publish(topic, messages("a", "b", "c", "d", "e", "f"), "", 0, 0));
        long crashed = log.grantLease();
        var shared =
                Objects.requireNonNull(takeNative(topic, "careful", 3, crashed).delivery());
        var first = shared.handle(shared.messages().getFirst());
        write(new GiveBack(topic, "careful", List.of(first), LONG_MILLIS));
        log.write(new Command.RevokeLease(crashed));
        write(new RunDue());
        long disconnected = log.grantLease();
        takeNative(topic, "careful", 1, disconnected);
        write(new MessagingOperation.Disconnect(topic, "careful", disconnected));
        long holding = log.grantLease();
        takeNative(topic, "careful", 1, holding);
        takeNative(topic, "careful", 1, holding);
        takeNative(topic, "barred", 1, log.grantLease());
        write(new DeleteGroup("barred"));
        long lost = log.grantLease();
        takeNative(topic, "lost", 1, lost);
        log.write(new Command.RevokeLease(lost));
    }

    private MessagingResponse.Taken takeNative(String topic, String group, int count, long lease) {
        long joined = new MessagingReader(log.member.store().keys(MessagingModule.NUMBER)).groupRevision(group);
        var take = new Take(topic, group, "", count, 1 << 20, LONG_MILLIS, true, lease, true);
        return (MessagingResponse.Taken) write(take.asNative(joined));
    }

    private void selectDeadLetters() {
        write(new SaveTopic(Topic.of("poisoned", TopicType.ANY), true));
        write(new Publish("poisoned", messages("a", "b", "c"), "", 0, 0));
        var delivery = Objects.requireNonNull(
                take("poisoned", "strict", log.grantLease()).delivery());
        write(new GiveUp(
                "poisoned",
                "strict",
                delivery.messages().stream().map(delivery::handle).toList(),
                REPORTS));
        write(new MessagingOperation.ReplaySelected("poisoned", "strict", List.of(2L)));
        write(new MessagingOperation.DiscardDeadLetters("strict", List.of(1L), 0));
        write(new MessagingOperation.DiscardDeadLetters("strict", List.of(), 1));
    }

    private void commit(long dueMillis) {
        write(new SaveTopic(Topic.of("steps", TopicType.ANY), true));
        writeNumbered(1, new Publish("steps", messages("first"), "", 0, 0));
        writeNumbered(2, new Publish("steps", messages("later"), "", 0, dueMillis));
        write(new Publish("steps", messages("delayed"), "", 0, 0).after(Publish.DELAY_MILLIS_MAX));
        var delivery =
                Objects.requireNonNull(take("steps", GROUP, log.grantLease()).delivery());
        writeNumbered(
                3,
                new MessagingOperation.AcknowledgeAll(
                        "steps",
                        GROUP,
                        List.of(delivery.handle(delivery.messages().getFirst()))));
    }

    private void writeNumbered(long sequence, MessagingOperation operation) {
        var identity = new RequestIdentity(17, List.of(new RequestIdentity.Sequence("steps", sequence, 1)));
        log.write(MessagingModule.MACHINE, new MessagingRequest(List.of(operation), identity));
    }

    private void readByOffset(long dueMillis) {
        String topic = "classic";
        String group = "by-offset";
        var message = messages("chosen").getFirst();
        var member = new GroupMember("10.0.0.7:4711", "JAVA", 401, true, Recording.LABELS);
        long lease = log.grantLease();
        write(new SaveTopic(Topic.of(topic, TopicType.ANY, 2), true));
        write(new Publish(topic, List.of(message), "", 0, 0).inQueue(1));
        write(new Prepare("in-queue", topic, message, LONG_MILLIS, "sender", 1));
        write(new Publish(topic, List.of(message), "", 0, dueMillis).inQueue(1));
        write(new OffsetOperation.AllowBroadcasting(group, true));
        write(new OffsetOperation.AllowBroadcasting(group, false));
        write(new OffsetOperation.JoinGroup(group, "stays", member, lease));
        write(new OffsetOperation.JoinGroup(group, "leaves", member, lease));
        write(new OffsetOperation.LeaveGroup(group, "leaves", lease));
        write(new OffsetOperation.LockQueues(group, "stays", List.of(new QueueKey(topic, 0)), false));
        write(new OffsetOperation.LockQueues(group, "stays", List.of(new QueueKey(topic, 0)), true));
        write(new OffsetOperation.LockQueues(group, "stays", List.of(new QueueKey(topic, 1)), false));
        write(new OffsetOperation.CommitOffset(group, topic, 1, 1));
        write(new SeekOffset(topic, group, 1, 1));
        write(new OffsetOperation.SendBack(group, topic, message, 1, LONG_MILLIS, REPORTS, new Position(1, 0)));
        write(new OffsetOperation.SendBack(group, topic, message, 17, -1, REPORTS, new Position(1, 0)));
        write(new ReplayDeadLetters(topic, group, 0, 1));
    }

    private void consume() {
        long lease = log.grantLease();
        var deadLetters = ConsumerGroup.deadLetters(GROUP);
        write(new Publish(TOPIC, messages("a", "b", "c", "d", "e", "f", "b"), "shop", 1, 0));
        var delivery = Objects.requireNonNull(take(TOPIC, GROUP, lease).delivery());
        var handles = delivery.messages().stream().map(delivery::handle).toList();
        write(new Acknowledge(TOPIC, GROUP, handles.subList(0, 1)));
        write(new Reject(TOPIC, GROUP, handles.subList(1, 2), Reject.DELAY_OF_GROUP, REPORTS));
        write(new GiveBack(TOPIC, GROUP, handles.subList(2, 3)));
        write(new GiveUp(TOPIC, GROUP, handles.subList(3, 4), REPORTS));
        take(deadLetters, "audit", lease);
        take(deadLetters, "audit", lease);
        write(new GiveUp(TOPIC, GROUP, handles.subList(4, 5), List.of()));
        write(new Extend(TOPIC, GROUP, handles.get(5), LONG_MILLIS));
        write(new ReplayDeadLetters(TOPIC, GROUP, 0, 1));
        take(TOPIC, GROUP, lease);
        write(new StopWaiting(TOPIC, GROUP, take(TOPIC, GROUP, lease).waiting()));
        take(deadLetters, "audit", lease);
        take(TOPIC, GROUP, lease);
        takeSeveral(lease);
    }

    /// Leaves a request that has had a delivery and waits for more.
    private void takeSeveral(long lease) {
        var take = new Take("several", GROUP, "paid", 10, 1 << 20, LONG_MILLIS, true, lease, true);
        write(new SaveTopic(Topic.of("several", TopicType.ANY), true));
        write(take.withIds(64, 3));
        write(new Publish("several", messages("a"), "", 0, 0));
        write(take.withIds(64, 3).stop(1));
        write(take.withIds(128, 3));
        write(new Publish("several", messages("b"), "", 0, 0));
    }

    /// The message is too large for one request to give it to all groups.
    private void serveManyGroups() {
        long lease = log.grantLease();
        write(new SaveTopic(Topic.of("wide", TopicType.NORMAL), true));
        for (int group = 0; group < 20; group++) {
            take("wide", "group-" + group, lease);
        }
        var body = Bytes.wrap(new byte[Message.BODY_BYTES_MAX]);
        write(new Publish(
                "wide", List.of(new Message("", "", "paid", List.of(), Recording.LABELS, body, 1)), "", 0, 0));
    }

    private void deleteAndSeek() {
        write(new SaveGroup(ConsumerGroup.of("deleted", false), true));
        write(new SeekOffset(TOPIC, "deleted", 0, 2));
        write(new SeekTime(TOPIC, "deleted", 1));
        write(new DeleteGroup("deleted"));
        write(new SaveTopic(Topic.of("deleted", TopicType.NORMAL), true));
        write(new DeleteTopic("deleted"));
    }

    private MessagingResponse.Result write(MessagingOperation operation) {
        var result = log.write(MessagingModule.MACHINE, MessagingRequest.of(operation));
        return ((MessagingResponse) result.response()).results().getFirst();
    }

    private MessagingResponse.Taken take(String topic, String group, long lease) {
        return (MessagingResponse.Taken)
                write(new Take(topic, group, "paid", 10, 1 << 20, LONG_MILLIS, true, lease, true));
    }

    private static List<Message> messages(String... orderKeys) {
        return Stream.of(orderKeys)
                .map(key -> new Message("id-" + key, key, "paid", List.of("key"), Recording.LABELS, utf8("body"), 1))
                .toList();
    }
}
