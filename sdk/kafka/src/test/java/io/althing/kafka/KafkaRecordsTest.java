package io.althing.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.messaging.NewMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class KafkaRecordsTest {
    private static final long SEED = 43;
    private static final List<String> NAMES = List.of(
            "",
            "a",
            "tag",
            "althing.id",
            "althing.tag",
            "althing.key",
            "althing.property.a",
            "althing.property.althing.id",
            "kafka.key",
            "kafka.headers",
            "kafka.tombstone");
    private static final List<byte[]> VALUES = Arrays.asList(
            null,
            new byte[0],
            new byte[] {-1, 0},
            "x".getBytes(UTF_8),
            "true".getBytes(UTF_8),
            "a\nb".getBytes(UTF_8),
            "é".repeat(200).getBytes(UTF_8));

    private static ConsumerRecord<byte[], byte[]> stored(ProducerRecord<byte[], byte[]> sent) {
        return new ConsumerRecord<>(
                "t",
                0,
                0,
                sent.timestamp(),
                TimestampType.CREATE_TIME,
                0,
                0,
                sent.key(),
                sent.value(),
                sent.headers(),
                Optional.empty());
    }

    private static <T> T any(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    @Test
    void eachRecordComesBackWithItsKeyValueTimeAndHeaders() {
        Random random = new Random(SEED);
        for (int i = 0; i < 2_000; i++) {
            List<Header> headers = new ArrayList<>();
            for (int count = random.nextInt(6); count > 0; count--) {
                headers.add(new RecordHeader(any(random, NAMES), any(random, VALUES)));
            }
            var sent = new ProducerRecord<>("t", null, 17L + i, any(random, VALUES), any(random, VALUES), headers);

            var back = KafkaRecords.record("t", KafkaRecords.message(stored(sent)));

            String which = "seed " + SEED + ", record " + i;
            assertThat(back.key()).as(which).isEqualTo(sent.key());
            assertThat(back.value()).as(which).isEqualTo(sent.value());
            assertThat(back.timestamp()).as(which).isEqualTo(sent.timestamp());
            assertThat(back.headers()).as(which).containsExactlyInAnyOrderElementsOf(headers);
        }
    }

    @Test
    void aMessageComesBackAlsoIfItsPropertiesHaveTheNamesOfTheBridge() {
        NewMessage message = NewMessage.of("a")
                .id("17")
                .orderKey("k")
                .tag("paid")
                .keys("1", "2")
                .sentAt(Instant.ofEpochMilli(5));
        for (String name : NAMES) {
            message = message.property(name, "of " + name);
        }

        assertThat(KafkaRecords.message(stored(KafkaRecords.record("t", message))))
                .usingRecursiveComparison()
                .isEqualTo(message);
    }
}
