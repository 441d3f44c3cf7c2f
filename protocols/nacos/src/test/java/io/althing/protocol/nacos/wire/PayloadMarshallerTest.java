package io.althing.protocol.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PayloadMarshallerTest {
    private static final Payload PAYLOAD = new Payload(
            "ConfigQueryRequest", "10.0.0.1", Map.of("a", "1", "b", "ü"), ByteString.copyFromUtf8("{\"a\": 1}"));

    private final PayloadMarshaller marshaller = new PayloadMarshaller();

    @Test
    void aPayloadIsReadAsItWasWritten() {
        assertThat(marshaller.parse(marshaller.stream(PAYLOAD))).isEqualTo(PAYLOAD);
    }

    @Test
    void unknownFieldsAreIgnored() throws IOException {
        // Field 9 is the number 5, field 10 the text "x".
        ByteString more = ByteString.copyFrom(new byte[] {9 << 3, 5, 10 << 3 | 2, 1, 'x'});
        ByteString both = more.concat(ByteString.readFrom(marshaller.stream(PAYLOAD)));
        assertThat(marshaller.parse(both.newInput())).isEqualTo(PAYLOAD);
    }

    @Test
    void otherBytesAreRefused() {
        var truncated = new ByteArrayInputStream(new byte[] {2 << 3 | 2, 100, 1});
        assertThatThrownBy(() -> marshaller.parse(truncated))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("not a payload of Nacos' protocol");
    }
}
