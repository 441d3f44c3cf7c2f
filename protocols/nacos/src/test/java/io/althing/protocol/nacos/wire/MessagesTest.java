package io.althing.protocol.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest;
import com.google.protobuf.ByteString;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessagesTest {
    @Test
    void aListThatIsNullCountsAsAbsent() {
        var payload = new Payload("", "", Map.of(), ByteString.copyFromUtf8("{\"configListenContexts\":null}"));

        assertThat(Messages.read(payload, ConfigBatchListenRequest.class).getConfigListenContexts())
                .isEmpty();
    }
}
