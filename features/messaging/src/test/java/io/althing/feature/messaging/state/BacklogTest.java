package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The default size of a topic deletes no message that a protected group has yet to acknowledge.
class BacklogTest {
    private final MessagingFixture broker = new MessagingFixture();

    /// All messages go to one of 64 queues, whose share of 16 MiB they exceed with the 17th.
    private final MessagingOperation publish =
            new MessagingOperation.Publish(TOPIC, List.of(message("x".repeat(999_000), "key")), "", 0, 0);

    @BeforeEach
    void fillTopic() {
        broker.checkEvery = Integer.MAX_VALUE;
        broker.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        broker.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY, Topic.QUEUES_MAX), true));
        for (int i = 0; i < 16; i++) {
            broker.done(publish);
        }
    }

    @Test
    void aFullTopicRefusesMessagesUntilItsGroupCatchesUp() {
        broker.group(false, 16);
        broker.done(new MessagingOperation.SeekTime(TOPIC, GROUP, 0));
        broker.done(publish);
        assertThat(broker.refused(publish).message()).contains("the group mail has not");
        assertThat(broker.drain()).hasSize(17);
        broker.done(publish);
        assertThat(broker.reader().queues(broker.reader().requireTopic(TOPIC)))
                .allMatch(queue -> queue.sizeBytes() <= 16 << 20);
    }

    @Test
    void aMessageStaysWhileItIsDeliveredOrWaitsForARetry() {
        var first = MessagingFixture.handles(broker.take(1));
        broker.drain();
        broker.done(publish);
        assertThat(broker.refusal(publish)).isEqualTo(MessagingRefusal.TOPIC_FULL);

        broker.done(new MessagingOperation.Reject(TOPIC, GROUP, first, 1_000));
        assertThat(broker.refusal(publish)).isEqualTo(MessagingRefusal.TOPIC_FULL);

        broker.pass(2_000);
        assertThat(broker.drain()).hasSize(2);
        broker.done(publish);
    }

    @Test
    void aMessageStaysWhileItIsDeliveredAgainAfterASeek() {
        broker.drain();
        broker.done(publish);
        broker.drain();
        broker.await(1, broker.lease());
        broker.done(
                new MessagingOperation.SeekOffset(TOPIC, GROUP, Math.floorMod("key".hashCode(), Topic.QUEUES_MAX), 1));
        broker.done(publish);
        assertThat(broker.refusal(publish)).isEqualTo(MessagingRefusal.TOPIC_FULL);
    }

    private static Command grant(RangePermission.Access access, String key) {
        return new AuthChange.GrantPermission("eve", new RangePermission(access, KeyRange.single(Bytes.utf8(key))));
    }

    private boolean succeeds(String user, MessagingOperation operation) {
        var result = broker.apply(broker.module.command(Caller.of(user), MessagingRequest.of(operation)));
        assertThat(result).isInstanceOf(CommandResult.ModuleResult.class);
        return !((CommandResult.ModuleResult) result).response().isRefusal();
    }

    private void addReader() {
        List.of(
                        new AuthChange.AddRole("eve"),
                        grant(RangePermission.Access.READ, "topic/orders"),
                        grant(RangePermission.Access.WRITE, "consumer-group/mail"),
                        new AuthChange.AddUser("eve", ""),
                        new AuthChange.GrantRole("eve", "eve"),
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(broker::apply);
    }

    @Test
    void aReaderHoldsUpPublishersOnlyWithThePermissionForIt() {
        addReader();
        assertThat(succeeds("eve", MessagingFixture.take(1, "", 0, false))).isTrue();
        for (int i = 0; i < 4; i++) {
            assertThat(succeeds("root", publish)).isTrue();
        }

        broker.apply(grant(RangePermission.Access.WRITE, "topic-settings/orders/backlog")
                .onBehalfOf(Caller.of("root")));
        assertThat(succeeds("root", publish)).isTrue();
        assertThat(succeeds("root", publish)).isFalse();
    }

    @Test
    void theGroupsOfAReaderDoNotUseUpTheBudgetOfAPublisher() {
        broker.done(new MessagingOperation.SaveTopic(Topic.of("news", TopicType.ANY, Topic.QUEUES_MAX), true));
        addReader();
        var groups = new RangePermission(RangePermission.Access.WRITE, KeyRange.prefix(Bytes.utf8("consumer-group/")));
        broker.apply(new AuthChange.GrantPermission("eve", groups).onBehalfOf(Caller.of("root")));
        broker.apply(grant(RangePermission.Access.READ, "topic/news").onBehalfOf(Caller.of("root")));
        String filter = "text = '" + "\u4e00".repeat(4_000) + "'";
        for (int i = 0; i < 750; i++) {
            var take = new MessagingOperation.Take("news", "g" + i, filter, 1, 1 << 20, 30_000, false, 0, false);
            assertThat(succeeds("eve", take)).isTrue();
        }

        // The last large message makes the topic delete the 16 small ones.
        for (int i = 0; i < 33; i++) {
            var messages = List.of(message("x".repeat(i < 16 ? 1 : 999_000), "key"));
            assertThat(succeeds("root", new MessagingOperation.Publish("news", messages, "", 0, 0)))
                    .isTrue();
        }
    }
}
