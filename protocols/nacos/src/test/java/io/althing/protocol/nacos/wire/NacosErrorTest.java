package io.althing.protocol.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class NacosErrorTest {
    @Test
    void anOverloadedMemberIsOverItsThreshold() {
        var failure = new CompletionException(RequestErrors.of(Outcome.Reason.OVERLOADED));
        assertThat(NacosError.of(failure).code()).isEqualTo(503);
    }

    @Test
    void anErrorDoesNotNameEtcd() {
        var limited = new RequestException(ErrorKind.RESOURCE_EXHAUSTED, "etcdserver: too many requests: user ann");
        assertThat(NacosError.of(limited).text()).isEqualTo("too many requests: user ann");
    }
}
