package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.OffsetOperation.CommitOffset;
import io.althing.feature.messaging.state.OffsetOperation.JoinGroup;
import io.althing.feature.messaging.state.OffsetOperation.LeaveGroup;
import io.althing.feature.messaging.state.OffsetOperation.LockQueues;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.command.Command;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Consumers that read queues by offset.
class OffsetConsumersTest {
    private static final GroupMember MEMBER = new GroupMember("host:1", "JAVA", 1, false, new TreeMap<>());
    private static final QueueKey FIRST = new QueueKey(TOPIC, 0);
    private static final QueueKey SECOND = new QueueKey(TOPIC, 1);

    private final MessagingFixture fixture = new MessagingFixture();

    @BeforeEach
    void createTopic() {
        fixture.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ORDERED, 2), true));
    }

    private OffsetReader reader() {
        return new OffsetReader(fixture.reader());
    }

    private static Publish to(int queue, String text) {
        return new Publish(TOPIC, List.of(message(text, "")), "", 0, 0).inQueue(queue);
    }

    private List<QueueKey> lock(String client, boolean isRelease, QueueKey... queues) {
        var results = fixture.done(new LockQueues(GROUP, client, List.of(queues), isRelease));
        return ((MessagingResponse.Locked) results.getFirst()).queues();
    }

    @Test
    void aChosenQueueKeepsItsOrderForOtherConsumersToo() {
        fixture.done(to(1, "a"), to(1, "b"));

        assertThat(fixture.refusal(to(2, "c"))).isEqualTo(MessagingRefusal.NO_SUCH_QUEUE);
        assertThat(MessagingFixture.texts(fixture.take(10))).containsExactly("a");
    }

    @Test
    void anOffsetOfOneQueueLeavesTheOthersWithoutOneAndCountsForOtherConsumers() {
        fixture.done(to(0, "a"), to(1, "b"), to(1, "c"));

        fixture.done(new CommitOffset(GROUP, TOPIC, 1, 1));

        assertThat(reader().committed(GROUP, TOPIC, 0)).isNegative();
        assertThat(fixture.reader().offsets(TOPIC, GROUP)).containsExactly(0L, 1L);
        assertThat(fixture.drain()).containsExactlyInAnyOrder("a", "c");
    }

    @Test
    void theEndOfAnOldConnectionDoesNotRemoveAMemberThatHasMoved() {
        long old = fixture.lease();
        long current = fixture.lease();
        fixture.done(new JoinGroup(GROUP, "moved", MEMBER, old), new JoinGroup(GROUP, "gone", MEMBER, old));
        fixture.done(new JoinGroup(GROUP, "moved", MEMBER, current), new LeaveGroup(GROUP, "moved", old));

        fixture.apply(new Command.RevokeLease(old));

        assertThat(reader().memberIds(GROUP)).containsExactly("moved");
    }

    @Test
    void aConsumerStaysInItsGroupUntilItsLastConnectionEnds() {
        long first = fixture.lease();
        long second = fixture.lease();
        fixture.done(new JoinGroup(GROUP, "one", MEMBER, first), new JoinGroup(GROUP, "one", MEMBER, second));
        assertThat(reader().memberIds(GROUP)).containsExactly("one");

        fixture.apply(new Command.RevokeLease(second));
        assertThat(reader().memberIds(GROUP)).containsExactly("one");

        fixture.apply(new Command.RevokeLease(first));
        assertThat(reader().memberIds(GROUP)).isEmpty();
    }

    @Test
    void aMessageWhoseTimeHasComeDoesNotOvertakeAnEarlierOneInItsQueue() {
        fixture.done(new MessagingOperation.SaveTopic(Topic.of("later", TopicType.ANY, 4), true));
        long dueMillis = fixture.nowMillis + 1_000;
        fixture.done(new Publish("later", List.of(message("a", "")), "", 0, dueMillis).inQueue(2));
        fixture.nowMillis = dueMillis + 1;

        fixture.done(new Publish("later", List.of(message("b", "")), "", 0, dueMillis).inQueue(2));
        fixture.done(new MessagingOperation.RunDue());

        assertThat(fixture.reader().messages("later", 2, 0, 10, 1_000))
                .extracting(each -> each.message().body().toString())
                .containsExactly("a", "b");
    }

    @Test
    void aQueueHasOneHolderAndRenewalsLeaveNoLeasesBehind() {
        assertThat(lock("one", false, FIRST, new QueueKey(TOPIC, 2))).containsExactly(FIRST);
        assertThat(lock("other", false, FIRST, SECOND)).containsExactly(SECOND);
        lock("other", true, FIRST, SECOND);
        assertThat(lock("one", false, FIRST, SECOND)).containsExactly(FIRST, SECOND);
        assertThat(fixture.store.leases()).hasSize(1);

        lock("one", true, FIRST, SECOND);

        assertThat(fixture.store.leases()).isEmpty();
    }
}
