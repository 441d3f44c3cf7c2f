package io.althing.platform.nativeapi;

import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.HotKey;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.SlowRequest;
import io.althing.platform.TestOptions;
import io.althing.protocol.etcd.EtcdOptions;
import io.etcd.jetcd.api.RangeRequest;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class ActivityServiceTest {
    /// Every request is slow.
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture(EtcdOptions.DEFAULT, TestOptions.of(0, 0, Duration.ofNanos(1)));

    private LookActivityResponse look() {
        return ActivityGrpc.newBlockingStub(fixture.channel()).look(LookActivityRequest.getDefaultInstance());
    }

    @Test
    void slowRequestsContainTheFirstBytesOfTheKeyAndNoValue() {
        fixture.put("k".repeat(100), "a-secret-value");
        fixture.kv()
                .range(RangeRequest.newBuilder()
                        .setKey(bytes("app/"))
                        .setRangeEnd(bytes("app0"))
                        .build());
        // Calls are recorded after their clients got the response, and Look is a call itself.
        Set<String> expected = Set.of("etcdserverpb.KV/Put", "etcdserverpb.KV/Range");
        LookActivityResponse response = look();
        while (!calls(response).containsAll(expected)) {
            response = look();
        }
        assertThat(response.toString()).doesNotContain("a-secret-value");
        assertThat(response.getSlowList())
                .filteredOn(each -> each.getCall().equals("etcdserverpb.KV/Put"))
                .singleElement()
                .satisfies(put -> {
                    assertThat(put.getKey().toStringUtf8()).isEqualTo("k".repeat(64));
                    assertThat(put.getIsPrefix()).isTrue();
                    assertThat(put.getStatus()).isEqualTo("OK");
                    assertThat(put.getTookMicros()).isPositive();
                });
        assertThat(response.getSlowList())
                .filteredOn(each -> each.getCall().equals("etcdserverpb.KV/Range"))
                .extracting(SlowRequest::getIsPrefix)
                .containsExactly(true);
    }

    private static Set<String> calls(LookActivityResponse response) {
        return response.getSlowList().stream().map(SlowRequest::getCall).collect(Collectors.toSet());
    }

    @Test
    void atMost256SlowRequestsAreKept() {
        for (int i = 0; i < 300; i++) {
            fixture.get("k");
        }
        LookActivityResponse response = look();
        while (response.getSlowTotal() < 300) {
            response = look();
        }
        assertThat(response.getSlowCount()).isEqualTo(256);
    }

    @Test
    void aFrequentlyReadKeyIsHot() {
        for (int i = 0; i < 400; i++) {
            fixture.get(i % 2 == 0 ? "hot" : "cold/" + i);
        }
        LookActivityResponse response = look();
        HotKey first = response.getHot(0);
        assertThat(first.getKey().toStringUtf8()).isEqualTo("hot");
        assertThat(first.getRequests()).isEqualTo(200);
        assertThat(first.getWritesPercent()).isZero();
        assertThat(response.getCounted()).isEqualTo(400);
    }
}
