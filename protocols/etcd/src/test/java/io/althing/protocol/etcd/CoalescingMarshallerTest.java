package io.althing.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.grpc.CoalescingMarshaller;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Drainable;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoalescingMarshallerTest {
    private final CoalescingMarshaller<WatchResponse> messages =
            new CoalescingMarshaller<>(WatchResponse.getDefaultInstance());

    private static WatchResponse response(long watchId, String reason) {
        return WatchResponse.newBuilder()
                .setWatchId(watchId)
                .setCancelReason(reason)
                .build();
    }

    @Test
    void laterMessagesAreWrittenWithTheirGrpcPrefix() throws IOException {
        List<WatchResponse> all = List.of(response(1, "one"), response(2, ""), response(300, "three".repeat(100)));
        var expected = new ByteArrayOutputStream();
        var data = new DataOutputStream(expected);
        data.write(all.getFirst().toByteArray());
        for (WatchResponse other : all.subList(1, 3)) {
            data.writeByte(0);
            data.writeInt(other.getSerializedSize());
            data.write(other.toByteArray());
        }

        InputStream joined = messages.stream(all);
        var written = new ByteArrayOutputStream();

        assertThat(joined.available()).isEqualTo(all.getFirst().getSerializedSize());
        int extraCapacity = CoalescingMarshaller.takeExtraCapacity();
        assertThat(((Drainable) joined).drainTo(written))
                .isEqualTo(all.getFirst().getSerializedSize());
        assertThat(written.toByteArray()).isEqualTo(expected.toByteArray());
        assertThat(extraCapacity).isEqualTo(written.size() - all.getFirst().getSerializedSize());
        assertThat(messages.uncounted()).isEqualTo(2);
        assertThat(messages.uncountedBytes())
                .isEqualTo(all.get(1).getSerializedSize() + all.get(2).getSerializedSize());
    }

    @Test
    void extraCapacityIsReturnedOnce() throws IOException {
        assertThat(messages.stream(List.of(response(1, ""), response(2, ""))).available())
                .isPositive();
        assertThat(CoalescingMarshaller.takeExtraCapacity()).isPositive();
        assertThat(CoalescingMarshaller.takeExtraCapacity()).isZero();
    }
}
