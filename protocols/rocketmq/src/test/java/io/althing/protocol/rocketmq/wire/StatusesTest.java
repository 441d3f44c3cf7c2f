package io.althing.protocol.rocketmq.wire;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import io.althing.node.Outcome;
import io.althing.platform.grpc.GrpcErrors;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class StatusesTest {
    @Test
    void anOverloadedMemberHasTooManyRequests() {
        var failure =
                new CompletionException(GrpcErrors.of(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true)));
        assertThat(Statuses.of(failure).getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
    }
}
