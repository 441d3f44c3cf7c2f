package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A user with the limit `stored-bytes` stores no more through requests that are allowed while the
/// store is full.
final class UserLimitTest {
    private final MessagingFixture messaging = MessagingFixture.of(TopicType.ANY);

    @BeforeEach
    void addUser() {
        messaging.publish("x".repeat(500_000));
        List.of(
                        new AuthChange.AddRole("eve"),
                        new AuthChange.GrantPermission(
                                "eve",
                                new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.EMPTY))),
                        new AuthChange.AddUser("eve", ""),
                        new AuthChange.GrantRole("eve", "eve"),
                        new AuthChange.LimitUser("eve", UserLimits.of(UserLimit.STORED_BYTES, 10_000)),
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(messaging::apply);
    }

    private CommandResult as(String user, MessagingOperation operation) {
        return messaging.apply(messaging.module.command(Caller.of(user), MessagingRequest.of(operation)));
    }

    @Test
    void deadLettersEndAboveTheLimitAndTheUserCanStillFreeSpace() {
        as("eve", new MessagingOperation.SaveGroup(new ConsumerGroup(GROUP, false, 1, 1, 1), true));

        for (int i = 0; i < 10; i++) {
            as("eve", new MessagingOperation.Take(TOPIC, GROUP, "", 1, 1, 1, false, 0, false));
            messaging.nowMillis += 1_000;
            as("root", new MessagingOperation.RunDue());
            as("eve", new MessagingOperation.SeekTime(TOPIC, GROUP, 0));
        }

        assertThat(messaging.store.liveBytes()).isBetween(1_500_000L, 2_100_000L);
        assertThat(as("eve", new MessagingOperation.SaveTopic(Topic.of("more", TopicType.ANY), false)))
                .isInstanceOf(CommandResult.Failed.class);
        assertThat(as("eve", new MessagingOperation.DeleteTopic(ConsumerGroup.deadLetters(GROUP))))
                .isInstanceOf(CommandResult.ModuleResult.class);
        as("root", new MessagingOperation.RunDue());
        assertThat(messaging.store.account(User.account("eve")).storedBytes).isLessThan(10_000);
    }

    @Test
    void theOwnerOfAGroupIsChargedForItsBar() {
        messaging.raiseFeatureLevel();
        as("eve", take(GROUP));

        as("eve", new MessagingOperation.DeleteGroup(GROUP));

        var keys = messaging.store.keys(MessagingModule.NUMBER);
        assertThat(keys.accountOf(MessagingTables.GROUP_USES.bytesOf(GROUP))).isEqualTo(User.account("eve"));
    }

    private long storedBytes(String user) {
        return messaging.store.account(User.account(user)).storedBytes;
    }

    private static MessagingOperation.Take take(String group) {
        return new MessagingOperation.Take(TOPIC, group, "", 1, 1, 1, false, 0, false);
    }

    @Test
    void deliveriesThatExpireTogetherStopMakingDeadLettersAndLoseNoMessage() {
        for (int i = 0; i < 20; i++) {
            as("root", new MessagingOperation.SaveGroup(new ConsumerGroup("g" + i, false, 1, 1, 1), true));
            as("root", new MessagingOperation.SeekTime(TOPIC, "g" + i, 0));
            as("eve", take("g" + i));
        }
        messaging.nowMillis += 1_000;
        for (int i = 0; i < 20; i++) {
            as("root", new MessagingOperation.RunDue());
        }

        assertThat(messaging.store.liveBytes()).isBetween(1_500_000L, 2_200_000L);
        assertThat(storedBytes("eve")).isGreaterThan(1_000_000);
        long revision = messaging.store.revision();
        as("root", take("g9"));
        assertThat(messaging.store.revision()).isGreaterThan(revision);
    }

    @Test
    void aDeliveryIsChargedToTheConsumerWhoWaited() {
        as("eve", new MessagingOperation.SaveGroup(new ConsumerGroup(GROUP, true, 5, 1, 1), true));
        as("eve", new MessagingOperation.SeekTime(TOPIC, GROUP, Long.MAX_VALUE));
        messaging.apply(Command.GrantLease.ofSeconds(7, 60).onBehalfOf(Caller.of("root")));
        as("eve", new MessagingOperation.Take(TOPIC, GROUP, "", 100, 1 << 20, 1_000, true, 7, false));
        long before = storedBytes("eve");

        var messages = IntStream.range(0, 100)
                .mapToObj(i -> MessagingFixture.message("m", "one order key"))
                .toList();
        as("root", new MessagingOperation.Publish(TOPIC, messages, "", 0, 0));

        assertThat(storedBytes("eve") - before).isGreaterThan(99 * 96);
    }
}
