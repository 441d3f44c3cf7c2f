package io.althing.client.metrics;

import io.althing.client.rpc.CallMeter.Result;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Metrics of the consumers of this program with the same topic and group.
final class ConsumerMeters {
    private final Timer processed;
    private final Timer failed;
    private final Timer lag;
    private final Counter retries;

    /// The consumers' credit: how many more messages the cluster may send them.
    private final AtomicLong messages = new AtomicLong();

    private final AtomicLong bytes = new AtomicLong();

    ConsumerMeters(MeterRegistry registry, String topic, String group) {
        Tags tags = Tags.of("topic", topic, "group", group);
        processed = processed(registry, tags, "ok");
        failed = processed(registry, tags, "failed");
        lag = Timer.builder("althing.client.messages.lag")
                .description("time from the storage of a message to its delivery, by the clock of the cluster")
                .tags(tags)
                .register(registry);
        retries = Counter.builder("althing.client.messages.retries")
                .description("received messages that had been delivered before")
                .tags(tags)
                .register(registry);
        Gauge.builder("althing.client.messages.credit", messages, AtomicLong::get)
                .description("messages that consumers can accept now; 0 if they are full")
                .tags(tags)
                .register(registry);
        Gauge.builder("althing.client.messages.credit.bytes", bytes, AtomicLong::get)
                .description("bytes of messages that consumers can accept now")
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
    }

    private static Timer processed(MeterRegistry registry, Tags tags, String outcome) {
        return Timer.builder("althing.client.messages.processed")
                .description("duration of the handlers of messages")
                .tags(tags)
                .tag("outcome", outcome)
                .register(registry);
    }

    void received(int attempt, long lagMillis) {
        lag.record(lagMillis, TimeUnit.MILLISECONDS);
        if (attempt > 1) {
            retries.increment();
        }
    }

    void processed(Result result, long nanos) {
        (result == Result.OK ? processed : failed).record(nanos, TimeUnit.NANOSECONDS);
    }

    void creditChanged(long moreMessages, long moreBytes) {
        messages.addAndGet(moreMessages);
        bytes.addAndGet(moreBytes);
    }
}
