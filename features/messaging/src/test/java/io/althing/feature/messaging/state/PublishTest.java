package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;
import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED_BY;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.EndPrepared;
import io.althing.feature.messaging.state.MessagingOperation.Prepare;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PublishTest {
    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    private Published publish(Publish publish) {
        return (Published) messaging.done(publish).getFirst();
    }

    @Test
    void aRepeatedRequestHasNoEffect() {
        for (long sequence : new long[] {5, 7, 6, 5, 7, 8}) {
            publish(new Publish(TOPIC, List.of(message("m" + sequence, "")), "producer", sequence, 0));
        }

        assertThat(messaging.drain()).containsExactly("m5", "m7", "m6", "m8");
    }

    private static Publish numbered(long sequence) {
        return new Publish(TOPIC, List.of(message("m" + sequence, "")), "producer", sequence, 0);
    }

    @Test
    void aRequestThatIsTooLateToBeRecognizedIsRefused() {
        messaging.checkEvery = 500;
        for (long sequence = 1; sequence <= 1_001; sequence++) {
            publish(numbered(sequence));
        }

        assertThat(messaging.refused(numbered(0)).message()).contains("may or may not");
        assertThat(publish(numbered(1)).isRepeated()).isTrue();
        assertThat(publish(numbered(1_001)).isRepeated()).isTrue();
    }

    @Test
    void aRepetitionIsRecognizedAfterTheProducerHasSkippedNumbers() {
        publish(numbered(0));
        publish(numbered(1));
        publish(numbered(Long.MAX_VALUE));

        assertThat(publish(numbered(0)).isRepeated()).isTrue();
        assertThat(publish(numbered(2)).isRepeated()).isFalse();
    }

    @Test
    void aProducerIsForgottenAfterAnHourOfSilence() {
        publish(new Publish(TOPIC, List.of(message("a", "")), "producer", 5, 0));
        messaging.pass(3_000_000);
        assertThat(publish(new Publish(TOPIC, List.of(message("a", "")), "producer", 5, 0))
                        .isRepeated())
                .isTrue();
        messaging.pass(3_600_000);
        assertThat(publish(new Publish(TOPIC, List.of(message("a", "")), "producer", 5, 0))
                        .isRepeated())
                .isFalse();
    }

    @Test
    void aJumpOfTheClocksDeliversMessagesWithADateButShortensNoDelay() {
        messaging.raiseFeatureLevel();
        messaging.runDueAfter(1, 0);
        long now = messaging.nowMillis;
        publish(new Publish(TOPIC, List.of(message("delay", "")), "", 0, 0).after(2_000));
        publish(new Publish(TOPIC, List.of(message("first date", "")), "", 0, now + 3_000));
        publish(new Publish(TOPIC, List.of(message("second date", "")), "", 0, now + 62_000));

        messaging.runDueAfter(1_999, 60_000);
        assertThat(messaging.reader().nextDueMillis()).isLessThanOrEqualTo(now + 2_000);
        assertThat(scheduled()).isEqualTo(2);

        messaging.runDueAfter(1, 0);
        assertThat(scheduled()).isZero();
    }

    private int scheduled() {
        return MessagingTables.SCHEDULED.all().count(messaging.store.keys(MessagingModule.NUMBER));
    }

    @Test
    void messagesForLaterComeInTheOrderOfTheirTimes() {
        long now = messaging.nowMillis;
        publish(new Publish(TOPIC, List.of(message("late", "")), "", 0, now + 2_000));
        var cancelled = publish(new Publish(TOPIC, List.of(message("cancelled", "")), "", 0, now + 1_500));
        publish(new Publish(TOPIC, List.of(message("early", ""), message("early2", "")), "", 0, now + 1_000));
        assertThat(messaging.drain()).isEmpty();
        var cancel = new MessagingOperation.CancelScheduled(now + 1_500, cancelled.scheduled());
        messaging.done(cancel);
        assertThat(messaging.refusal(cancel)).isEqualTo(MessagingRefusal.NOT_SCHEDULED);

        messaging.pass(3_000);

        assertThat(messaging.drain()).containsExactly("early", "early2", "late");
    }

    @Test
    void messagesForLaterDoNotReachANewTopicWithTheSameName() {
        long now = messaging.nowMillis;
        publish(new Publish(TOPIC, List.of(message("old", "")), "", 0, now + 5_000));
        messaging.done(new MessagingOperation.DeleteTopic(TOPIC));
        messaging.runDue();
        messaging.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), true));
        publish(new Publish(TOPIC, List.of(message("new", "")), "", 0, now + 4_000));

        messaging.pass(6_000);

        assertThat(messaging.drain()).containsExactly("new");
    }

    @Test
    void aPreparedMessageIsDeliveredOnceItsSenderCommits() {
        messaging.done(new Prepare("t1", TOPIC, message("a", ""), 6_000));
        messaging.done(new Prepare("t1", TOPIC, message("a", ""), 6_000));
        messaging.done(new Prepare("t2", TOPIC, message("b", ""), 6_000));
        assertThat(messaging.drain()).isEmpty();

        messaging.done(new EndPrepared("t1", true));
        messaging.done(new EndPrepared("t1", true));
        messaging.done(new EndPrepared("t2", false));

        assertThat(messaging.drain()).containsExactly("a");
        assertThat(messaging.refusal(new EndPrepared("t1", false))).isEqualTo(MessagingRefusal.DECIDED);
        assertThat(messaging.refusal(new EndPrepared("t3", true))).isEqualTo(MessagingRefusal.NO_SUCH_TRANSACTION);
    }

    @Test
    void aSenderThatDoesNotDecideIsAskedAndItsMessageIsRolledBackInTheEnd() {
        messaging.done(new Prepare("t1", TOPIC, message("a", ""), 6_000));
        assertThat(messaging.dueChecks()).isEmpty();
        messaging.nowMillis += 6_000;
        assertThat(messaging
                        .reader()
                        .dueChecks(messaging.nowMillis, each -> !each.topic().equals(TOPIC), "", 10)
                        .messages())
                .isEmpty();
        for (int i = 0; i <= 15; i++) {
            var due = messaging.dueChecks().getFirst();
            var check = new MessagingOperation.TakeCheck(due.id(), due.checks());
            messaging.done(check);
            assertThat(messaging.refusal(check)).isEqualTo(MessagingRefusal.DECIDED);
            messaging.nowMillis += 30_000;
        }

        assertThat(messaging.dueChecks()).isEmpty();
        assertThat(messaging.refusal(new EndPrepared("t1", true))).isEqualTo(MessagingRefusal.DECIDED);
        messaging.pass(86_400_000);
        assertThat(PREPARED.all().count(messaging.store.keys(MessagingModule.NUMBER)))
                .isZero();
    }

    @Test
    void oldMessagesAreDeleted() {
        var topic = new Topic("small", TopicType.ANY, 2, 10_000, 20_000);
        messaging.done(new MessagingOperation.SaveTopic(topic, true));
        var body = new String(new char[1_000]).replace('\0', 'x');
        for (int i = 0; i < 50; i++) {
            messaging.done(new Publish("small", List.of(message(body, "key" + i)), "", 0, 0));
        }
        assertThat(messaging.reader().queues(topic)).allSatisfy(each -> {
            assertThat(each.sizeBytes()).isLessThanOrEqualTo(10_000).isPositive();
            assertThat(each.firstOffset()).isPositive();
        });

        messaging.pass(10_000);

        assertThat(messaging.reader().queues(topic))
                .allSatisfy(each -> assertThat(each.sizeBytes()).isZero());
    }

    @Test
    void aDeletedTopicTakesAllWithIt() {
        messaging.checkEvery = 100;
        for (int i = 0; i < 600; i++) {
            messaging.publish("m" + i);
        }
        messaging.take(10);
        messaging.done(new MessagingOperation.DeleteTopic(TOPIC));
        assertThat(messaging.refusal(new Publish(TOPIC, List.of(message("a", "")), "", 0, 0)))
                .isEqualTo(MessagingRefusal.NO_SUCH_TOPIC);
        assertThat(messaging.refusal(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), true)))
                .isEqualTo(MessagingRefusal.BEING_DELETED);

        messaging.runDue();
        messaging.done(new MessagingOperation.DeleteGroup(GROUP));
        messaging.pass(Topic.RETENTION_MILLIS_DEFAULT + 1);

        assertThat(messaging
                        .store
                        .keys(MessagingModule.NUMBER)
                        .rangeWithoutValues(KeyRange.prefix(Bytes.EMPTY), Integer.MAX_VALUE))
                .isEmpty();
    }

    @Test
    void aTopicRefusesMessagesOfOtherTypes() {
        messaging.done(new MessagingOperation.SaveTopic(Topic.of("fifo", TopicType.ORDERED), true));

        assertThat(messaging.refusal(new Publish("fifo", List.of(message("a", "")), "", 0, 0)))
                .isEqualTo(MessagingRefusal.WRONG_TYPE);
        messaging.done(new Publish("fifo", List.of(message("a", "key")), "", 0, 0));
        assertThat(messaging.refusal(new Publish("mail.dead-letters", List.of(message("a", "")), "", 0, 0)))
                .isEqualTo(MessagingRefusal.NO_SUCH_TOPIC);
    }

    @Test
    void sendersThatCannotBeAskedHideNoOthers() {
        messaging.checkEvery = 1_000;
        messaging.done(new MessagingOperation.SaveTopic(Topic.of("orphaned", TopicType.ANY), true));
        for (int i = 0; i < 1_001; i++) {
            messaging.done(new Prepare("orphan" + i, "orphaned", message("a", ""), 1_000));
        }
        messaging.done(new Prepare("t1", TOPIC, message("a", ""), 2_000));
        messaging.nowMillis += 2_000;

        var first = messaging
                .reader()
                .dueChecks(messaging.nowMillis, each -> each.topic().equals(TOPIC), "", 10);
        var second = messaging
                .reader()
                .dueChecks(messaging.nowMillis, each -> each.topic().equals(TOPIC), first.nextToken(), 10);

        assertThat(first.messages()).isEmpty();
        assertThat(second.messages()).extracting(each -> each.id()).containsExactly("t1");
        assertThat(second.nextToken()).isEmpty();
    }

    @Test
    void aRepeatedRequestForLaterReturnsTheNumberThatCancelsIt() {
        long dueMillis = messaging.nowMillis + 50;
        var publish = new MessagingOperation.Publish(TOPIC, List.of(message("a", "")), "p", 1, dueMillis);
        messaging.done(publish);

        var repeated = (MessagingResponse.Published) messaging.done(publish).getFirst();
        messaging.done(new MessagingOperation.CancelScheduled(dueMillis, repeated.scheduled()));

        messaging.pass(3_600_000);
        assertThat(messaging.drain()).isEmpty();
        assertThat(SCHEDULED_BY.all().count(messaging.store.keys(MessagingModule.NUMBER)))
                .isZero();
    }

    @Test
    void aDelayedMessageCountsForItsSenderWhenItIsDue() {
        var cluster = MessagingFixture.of(TopicType.ANY);
        var users = List.of("ann", "bob");
        cluster.apply(new AuthChange.AddRole("team"));
        cluster.apply(new AuthChange.GrantPermission(
                "team", new RangePermission(RangePermission.Access.WRITE, KeyRange.prefix(Bytes.utf8("topic/")))));
        for (String user : List.of("root", "ann", "bob")) {
            cluster.apply(new AuthChange.AddUser(user, "hash"));
            cluster.apply(new AuthChange.GrantRole(user, users.contains(user) ? "team" : "root"));
        }
        cluster.apply(new AuthChange.Enable(Bytes.utf8("key")));
        var messages = List.of(MessagingFixture.message("x".repeat(10_000), ""));
        var publish = MessagingRequest.of(
                new MessagingOperation.Publish(MessagingFixture.TOPIC, messages, "", 0, cluster.nowMillis + 1_000));
        users.forEach(user -> cluster.apply(cluster.module.command(Caller.of(user), publish)));

        cluster.nowMillis += 1_000;
        cluster.apply(cluster.module.command(Caller.of("root"), MessagingRequest.of(new MessagingOperation.RunDue())));

        assertThat(MessagingTables.SCHEDULED.all().count(cluster.store.keys(MessagingModule.NUMBER)))
                .isZero();
        assertThat(users)
                .extracting(user -> cluster.store.account(User.account(user)).storedBytes)
                .allMatch(bytes -> bytes > 10_000 && bytes < 11_000);
    }

    @Test
    void aSenderCannotPrepareOtherContentUnderTheSameId() {
        messaging.raiseFeatureLevel();
        var first = new Prepare("t", TOPIC, message("a", ""), 6_000, "sender", null);
        var other = new Prepare("t", TOPIC, message("b", ""), 6_000, "sender", null);
        messaging.done(first, first);
        assertThat(messaging.refusal(other)).isEqualTo(MessagingRefusal.EXISTS);
        messaging.done(new MessagingOperation.EndPrepared("t", true), first);
        assertThat(messaging.refusal(other)).isEqualTo(MessagingRefusal.EXISTS);
    }
}
