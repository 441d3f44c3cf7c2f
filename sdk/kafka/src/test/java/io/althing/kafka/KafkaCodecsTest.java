package io.althing.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// This module selects newer codecs than those with which Kafka's client was built.
class KafkaCodecsTest {
    @ParameterizedTest
    @EnumSource
    void kafkasClientWorksWithTheCodec(CompressionType type) {
        byte[] value = "order ".repeat(20_000).getBytes(UTF_8);
        var batch = MemoryRecords.withRecords(Compression.of(type).build(), new SimpleRecord(value));
        assertThat(batch.records().iterator().next().value()).isEqualTo(ByteBuffer.wrap(value));
    }
}
