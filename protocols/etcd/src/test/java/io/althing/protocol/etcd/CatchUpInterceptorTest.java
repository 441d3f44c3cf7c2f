package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Outcome;
import io.althing.platform.SoloMember;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Calls to a member that was just started and has an old state.
class CatchUpInterceptorTest {
    private static final RangeRequest LOCAL =
            rangeOf("a").toBuilder().setSerializable(true).build();

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    @BeforeEach
    void start() {
        fixture.put("a", "1");
        fixture.member().isCaughtUp = false;
    }

    @Test
    void callsWaitUntilTheMemberHasCaughtUp() throws Exception {
        Semaphore blocked = fixture.member().block();
        var response = KVGrpc.newFutureStub(fixture.channel()).range(LOCAL);
        try (WatchClient watch = WatchClient.open(fixture.channel())) {
            assertThat(MaintenanceGrpc.newBlockingStub(fixture.channel())
                            .status(StatusRequest.getDefaultInstance())
                            .getLeader())
                    .as("the status is returned at once")
                    .isEqualTo(SoloMember.ID);
            assertThat(response.isDone()).isFalse();
            blocked.release();
            assertThat(response.get(20, TimeUnit.SECONDS).getCount()).isEqualTo(1);
            watch.create(WatchClient.on("a"));
        }
    }

    @Test
    void callsAreRefusedWithoutALeader() {
        fixture.member().trouble = Outcome.Reason.TIMED_OUT;
        assertThatThrownBy(() -> fixture.kv().range(LOCAL)).hasMessage("UNAVAILABLE: etcdserver: request timed out");
    }
}
