package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.state.MessagingOperation.SaveTopic;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageSearchTest {
    private final MessagingFixture fixture = MessagingFixture.of(TopicType.ANY);

    private static Message message(String id, String... keys) {
        return new Message(id, "", "", List.of(keys), new TreeMap<>(), Bytes.utf8(id), 0);
    }

    private List<StoredMessage> find(MessageQuery query) {
        var all = new ArrayList<StoredMessage>();
        String token = "";
        do {
            var found = MessageSearch.find(fixture.reader(), query, token, 3);
            all.addAll(found.messages());
            token = found.token();
        } while (!token.isEmpty());
        return all;
    }

    private List<String> idsWithKey(String topic, String key) {
        return find(new MessageQuery(topic, false, key, 0, Long.MAX_VALUE)).stream()
                .map(each -> each.message().id())
                .toList();
    }

    private int indexRows() {
        var keys = fixture.store.keys(MessagingModule.NUMBER);
        return Stream.of(MessagingTables.KEY_HASHES, MessagingTables.BY_KEY, MessagingTables.ID_HASHES)
                .mapToInt(table -> table.all().count(keys))
                .sum();
    }

    private void save(int queues, long retentionBytes) {
        fixture.done(new SaveTopic(new Topic(TOPIC, TopicType.ANY, queues, 60_000, retentionBytes), false));
    }

    @Test
    void aSearchFindsWhatReadingAllQueuesFinds() {
        var random = new Random(7);
        fixture.checkEvery = 50;
        save(3, 60_000);
        for (int request = 0; request < 150; request++) {
            fixture.publish(Stream.generate(() -> message(
                            random.nextInt(4) == 0 ? "" : "id-" + random.nextInt(40),
                            "key-" + random.nextInt(40),
                            "key-" + random.nextInt(40)))
                    .limit(1 + random.nextInt(12))
                    .toArray(Message[]::new));
            fixture.pass(100);
        }
        var stored = IntStream.range(0, 3)
                .mapToObj(queue -> fixture.reader().messages(TOPIC, queue, 0, 10_000, 1 << 20))
                .flatMap(List::stream)
                .toList();
        assertThat(fixture.reader().queue(TOPIC, 0).firstOffset()).isPositive();

        for (int i = 0; i < 80; i++) {
            boolean isById = i % 2 == 0;
            long from = i % 3 == 0 ? fixture.nowMillis - 4_000 : 0;
            long to = i % 5 == 0 ? fixture.nowMillis - 1_000 : Long.MAX_VALUE;
            var query = new MessageQuery(TOPIC, isById, (isById ? "id-" : "key-") + i / 2, from, to);
            assertThat(find(query))
                    .containsExactlyInAnyOrderElementsOf(
                            stored.stream().filter(query::matches).toList());
        }
    }

    @Test
    void theNewestMessageWithAKeyComesFirst() {
        fixture.publish(message("old", "order-7"));
        fixture.pass(1);
        fixture.publish(message("new", "order-7"), message("other", "order-8"));

        assertThat(idsWithKey(TOPIC, "order-7")).containsExactly("new", "old");
    }

    @Test
    void messagesWithoutKeysAddOneRowFor64Ids() {
        IntStream.range(0, 70).forEach(_ -> fixture.publish(message("")));
        assertThat(indexRows()).isZero();

        IntStream.range(0, 70).forEach(i -> fixture.publish(message("id-" + i)));
        assertThat(indexRows()).isOne();
    }

    private void publishManyKeys() {
        String[] keys = IntStream.range(0, 40).mapToObj(i -> "key-" + i).toArray(String[]::new);
        fixture.publish(Collections.nCopies(70, message("id", keys)).toArray(Message[]::new));
        fixture.publish(message("last", "key"));
        assertThat(indexRows()).isGreaterThan(2_800);
    }

    @Test
    void theIndexEndsWithTheRetention() {
        publishManyKeys();

        fixture.pass(Topic.RETENTION_MILLIS_DEFAULT);

        assertThat(indexRows()).isZero();
        assertThat(fixture.reader().end(TOPIC, 0).idHashes()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void theIndexEndsWithItsTopic() {
        publishManyKeys();

        fixture.done(new MessagingOperation.DeleteTopic(TOPIC));
        fixture.runDue();

        assertThat(indexRows()).isZero();
    }

    @Test
    void aDeadLetterIsFoundUntilItIsProcessed() {
        String deadLetters = ConsumerGroup.deadLetters(GROUP);
        fixture.publish(message("poison", "order-7"));
        int rows = indexRows();
        fixture.done(new MessagingOperation.GiveUp(TOPIC, GROUP, MessagingFixture.handles(fixture.take(1)), List.of()));
        assertThat(idsWithKey(deadLetters, "order-7")).containsExactly("poison");

        fixture.done(new MessagingOperation.ReplayDeadLetters(TOPIC, GROUP, 0, 1));
        fixture.drain();

        assertThat(indexRows()).isEqualTo(rows);
    }

    @Test
    void theIndexCountsTowardsTheQuota() {
        fixture.done(new SaveTopic(new Topic(TOPIC, TopicType.ANY, 1, 60_000, 1 << 20, 0, 1_000), false));
        var message =
                message("", IntStream.range(0, 30).mapToObj(String::valueOf).toArray(String[]::new));

        assertThat(fixture.refusal(new MessagingOperation.Publish(TOPIC, List.of(message), "", 0, 0)))
                .isEqualTo(MessagingRefusal.TOPIC_FULL);
    }

    @Test
    void aGroupReadsAddedQueuesAndOrderKeysStayInTheirQueues() {
        fixture.publish("before");
        assertThat(fixture.drain()).containsExactly("before");

        save(4, 1 << 20);
        fixture.done(new MessagingOperation.Publish(TOPIC, List.of(message("added")), "", 0, 0).inQueue(3));
        Stream.of("a", "b", "c").forEach(key -> fixture.publish(MessagingFixture.message(key, key)));

        assertThat(fixture.reader().queue(TOPIC, 0).nextOffset()).isEqualTo(4);
        assertThat(fixture.drain()).containsExactlyInAnyOrder("added", "a", "b", "c");
    }

    @Test
    void aChangeOfQueuesThatWouldLoseMessagesIsRefused() {
        save(2, 1_000);
        fixture.publish("x".repeat(300));

        assertThat(fixture.refused(new SaveTopic(Topic.of(TOPIC, TopicType.ANY, 1), false))
                        .message())
                .contains("cannot be removed");
        assertThat(fixture.refused(new SaveTopic(new Topic(TOPIC, TopicType.ANY, 4, 60_000, 1_000), false))
                        .message())
                .contains("raise the retention");
    }
}
