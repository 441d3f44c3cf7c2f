package io.althing.cli.migrate.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.kv.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RdbInputTest {
    /// Valkey 9.1 writes the size 16,383 in two bytes, and older servers write it in three.
    @ParameterizedTest
    @ValueSource(strings = {"7fff", "00ffff"})
    void aListpackIsReadWithBothFormsOfATrailingSize(String trailingSize) {
        String header = "00".repeat(6);
        String longElement = "f0fa3f0000" + "78".repeat(16_378) + trailingSize;
        var input = new RdbInput(ByteBuffer.wrap(HexFormat.of().parseHex(header + longElement + "0701" + "ff")));

        assertThat(input.listpack()).containsExactly(Bytes.of("x".repeat(16_378)), Bytes.of("7"));
    }
}
