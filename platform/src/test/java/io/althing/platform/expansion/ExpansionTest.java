package io.althing.platform.expansion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpansionTest {
    private final Expansion expansion = new Expansion();

    @Test
    void decompressedPartsCountTogether() throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(new byte[Expansion.INFLATED_BYTES_MAX / 2]);
        }
        for (int i = 0; i < 2; i++) {
            assertThat(expansion.gunzip(new ByteArrayInputStream(compressed.toByteArray()), Integer.MAX_VALUE))
                    .hasSize(Expansion.INFLATED_BYTES_MAX / 2);
        }
        assertThatThrownBy(() -> expansion.gunzip(new ByteArrayInputStream(compressed.toByteArray()), 100))
                .hasMessageContaining("when it is decompressed");
    }

    @Test
    void jsonWithinAStringDoesNotCount() {
        expansion.countJson("{\"a\": \"" + "[\\\"{,'/".repeat(Expansion.ELEMENTS_MAX) + "\\\\\", \"b\": [1, 2]}");
        assertThat(expansion.elements()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "['\"',", "[a\",", "[/*\"*/", "[#\"\n"})
    void elementsOfJsonCountAlsoBehindWhatOnlyLenientParsersRead(String start) {
        assertThatThrownBy(() -> expansion.countJson(start + "0,".repeat(Expansion.ELEMENTS_MAX + 1) + "0]"))
                .hasMessageContaining("fields and list elements");
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> expansion.countJson("[".repeat(Expansion.DEPTH_MAX + 1)))
                .hasMessageContaining("levels of nesting");
        Value value = Value.getDefaultInstance();
        for (int i = 0; i < Expansion.DEPTH_MAX; i++) {
            value = Value.newBuilder()
                    .setListValue(ListValue.newBuilder().addValues(value))
                    .build();
        }
        byte[] deep = value.toByteArray();
        assertThatThrownBy(() -> expansion.countProtobuf(Value.getDescriptor(), deep))
                .hasMessageContaining("levels of nesting");
    }

    @Test
    void fieldsOfNestedMessagesCountButNotTheBytesOfAValue() throws IOException {
        var list = ListValue.newBuilder().addAllValues(Collections.nCopies(1_000, Value.getDefaultInstance()));
        var nested = Value.newBuilder().setListValue(list).build();
        expansion.countProtobuf(Value.getDescriptor(), nested.toByteArray());
        assertThat(expansion.elements()).isEqualTo(1_001);
        var text = Value.newBuilder().setStringValueBytes(list.build().toByteString());
        expansion.countProtobuf(Value.getDescriptor(), text.build().toByteArray());
        assertThat(expansion.elements()).isEqualTo(1_002);
    }
}
