package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IdleGroupsTest {
    private static final long DAY = 86_400_000;
    private static final long IDLE_MILLIS = 7 * DAY;
    private static final String DEAD_LETTERS = ConsumerGroup.deadLetters(GROUP);

    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    private void passDays(int days) {
        for (int day = 0; day < days; day++) {
            messaging.pass(DAY);
            for (int i = 0; messaging.reader().nextIdleCheckMillis(IDLE_MILLIS) <= messaging.nowMillis; i++) {
                assertThat(i).isLessThan(10);
                messaging.done(new MessagingOperation.RemoveIdleGroups(IDLE_MILLIS));
            }
        }
    }

    private boolean hasGroup() {
        return messaging.reader().group(GROUP) != null;
    }

    private void addDeadLetter() {
        messaging.publish("poison");
        messaging.done(
                new MessagingOperation.GiveUp(TOPIC, GROUP, MessagingFixture.handles(messaging.take(1)), List.of()));
    }

    private void keepForDays(String topic, int days) {
        messaging.done(
                new MessagingOperation.SaveTopic(new Topic(topic, TopicType.ANY, 1, days * DAY, 1 << 20), false));
    }

    @Test
    void aGroupIsRemovedWithItsEmptyTopicsAWeekAfterItsLastUse() {
        addDeadLetter();
        passDays(5);
        messaging.drain();
        passDays(6);
        assertThat(hasGroup()).isTrue();
        passDays(2);
        assertThat(hasGroup()).isFalse();
        assertThat(messaging.reader().topic(DEAD_LETTERS)).isNull();
        assertThat(messaging.reader().nextIdleCheckMillis(IDLE_MILLIS)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aGroupThatAUserHasSavedStays() {
        messaging.done(new MessagingOperation.UseGroup(ConsumerGroup.of(GROUP, false)));
        messaging.done(new MessagingOperation.SaveGroup(ConsumerGroup.of(GROUP, false), true));
        messaging.drain();
        passDays(20);
        assertThat(hasGroup()).isTrue();
    }

    @Test
    void aGroupStaysWhileItsTopicHasMessagesThatItHasConsumed() {
        keepForDays(TOPIC, 20);
        messaging.publish("consumed");
        messaging.drain();
        passDays(19);
        assertThat(hasGroup()).isTrue();
        passDays(8);
        assertThat(hasGroup()).isFalse();
    }

    @Test
    void aGroupStaysWithItsDeadLettersAndTheirSettingsOutliveIt() {
        addDeadLetter();
        keepForDays(DEAD_LETTERS, 20);
        passDays(19);
        assertThat(hasGroup()).isTrue();
        passDays(8);
        assertThat(hasGroup()).isFalse();
        assertThat(messaging.reader().topic(DEAD_LETTERS)).isNotNull();
    }

    @Test
    void aWaitingConsumerKeepsItsGroup() {
        messaging.await(1, messaging.lease());
        passDays(20);
        assertThat(hasGroup()).isTrue();
    }

    @Test
    void theWeekOfAConnectedMemberBeginsWhenItDisconnects() {
        long lease = messaging.lease();
        var member = new GroupMember("192.0.2.1:1", "JAVA", 401, false, new TreeMap<>());
        messaging.done(new OffsetOperation.JoinGroup(GROUP, "client", member, lease));
        passDays(13);
        messaging.apply(new Command.RevokeLease(lease));
        passDays(6);
        assertThat(hasGroup()).isTrue();
        passDays(2);
        assertThat(hasGroup()).isFalse();
    }

    @Test
    void theEmptyTopicOfADeletedGroupIsRemovedLater() {
        messaging.group(false, 3);
        addDeadLetter();
        messaging.done(new MessagingOperation.DeleteGroup(GROUP));
        passDays(2);
        assertThat(messaging.reader().deadLetters(GROUP)).isOne();
        passDays(6);
        assertThat(messaging.reader().topic(DEAD_LETTERS)).isNull();
    }
}
