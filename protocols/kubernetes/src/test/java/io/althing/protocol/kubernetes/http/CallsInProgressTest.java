package io.althing.protocol.kubernetes.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.auth.Caller;
import org.junit.jupiter.api.Test;

class CallsInProgressTest {
    private static final long HEAP = Runtime.getRuntime().maxMemory();

    @Test
    void aUserWhoseTreesTakeItsMemoryWaitsAndOthersDoNot() {
        var metrics = new NodeMetrics(0);
        var calls = new CallsInProgress(new ResponseBudget(HEAP, HEAP, metrics));
        var alone = calls.admit(Caller.of("ann"), 100);
        alone.hold(HEAP);

        assertThatThrownBy(() -> calls.admit(Caller.of("ann"), 1 << 20))
                .hasMessageContaining("the memory limit for one user");
        calls.admit(Caller.of("ann"), 100).close();
        calls.admit(Caller.of("bob"), 1 << 20).close();
        alone.close();
        calls.admit(Caller.of("ann"), 1 << 20).close();
        assertThat(metrics.answerBytes).hasValue(0);
    }
}
