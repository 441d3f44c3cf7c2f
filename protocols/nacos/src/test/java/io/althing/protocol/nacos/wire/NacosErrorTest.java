package io.althing.protocol.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class NacosErrorTest {
    @Test
    void anOverloadedMemberIsOverItsThreshold() {
        var failure = new CompletionException(GrpcErrors.of(Outcome.Reason.OVERLOADED));
        assertThat(NacosError.of(failure).code()).isEqualTo(503);
    }

    @Test
    void anErrorDoesNotNameEtcd() {
        var limited = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests: user ann");
        assertThat(NacosError.of(limited.asRuntimeException()).text()).isEqualTo("too many requests: user ann");
    }
}
