package io.althing.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.rpc.CallMeter.Result;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MicrometerMeterTest {
    @Test
    void requestsAreTimedByMethodAndOutcome() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        MicrometerMeter meter = new MicrometerMeter(registry);
        meter.ended("etcdserverpb.KV/Put", Result.OK, 2_000_000);
        meter.ended("etcdserverpb.KV/Put", Result.OK, 1_000_000);
        meter.ended("etcdserverpb.KV/Put", Result.UNKNOWN, 5);
        meter.retried("etcdserverpb.KV/Range");
        var ok = registry.get("althing.client.requests")
                .tag("method", "etcdserverpb.KV/Put")
                .tag("outcome", "ok")
                .timer();
        assertThat(ok.count()).isEqualTo(2);
        assertThat(ok.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(3);
        assertThat(registry.get("althing.client.requests")
                        .tag("outcome", "unknown")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(registry.get("althing.client.retries").counter().count()).isEqualTo(1);
    }

    @Test
    void messagesAreCountedByTopicAndGroup() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        MicrometerMeter meter = new MicrometerMeter(registry);
        meter.sent("orders", 2);
        meter.sent("orders", 1);
        assertThat(registry.get("althing.client.messages.sent")
                        .tag("topic", "orders")
                        .counter()
                        .count())
                .isEqualTo(3);

        meter.creditChanged("orders", "billing", 16, 1000);
        meter.creditChanged("orders", "billing", -1, -10);
        meter.received("orders", "billing", 1, 40);
        meter.received("orders", "billing", 2, 60);
        meter.processed("orders", "billing", Result.FAILED, 5_000_000);
        RequiredSearch billing = registry.get("althing.client.messages.credit").tag("group", "billing");
        assertThat(billing.gauge().value()).isEqualTo(15);
        assertThat(registry.get("althing.client.messages.credit.bytes").gauge().value())
                .isEqualTo(990);
        assertThat(registry.get("althing.client.messages.lag").timer().totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(100);
        assertThat(registry.get("althing.client.messages.retries").counter().count())
                .isEqualTo(1);
        assertThat(registry.get("althing.client.messages.processed")
                        .tag("outcome", "failed")
                        .timer()
                        .totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(5);
    }
}
