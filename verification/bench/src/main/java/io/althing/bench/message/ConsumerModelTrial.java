package io.althing.bench.message;

import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.TimedWait;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.Althing;
import io.althing.client.messaging.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Compares push, long polling and pull. First, one consumer of each kind receives the same
/// messages at the same time. Then the trial measures how much heap the members need for consumers
/// that are stuck.
public final class ConsumerModelTrial implements Trial {
    private static final String TOPIC = "consumers";
    private static final double RATE = 10;
    private static final double LIMIT_SECONDS = 120;

    @Override
    public String label() {
        return "consumers";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%.0f messages a second of %,d B by push, long polling and pull",
                RATE,
                scale.loadProfile().valueBytes());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        // Use the default threads for callbacks instead of the network threads, because slow consumers block them.
        try (Althing althing = Althing.connect(benchCluster.endpoints(), SdkMessages.options())) {
            SdkMessages.createTopic(althing, TOPIC);
            Topic topic = althing.topic(TOPIC);
            List<Measurement> measurements = new ArrayList<>(compare(topic, scale.loadProfile()));
            for (ConsumerModel model : ConsumerModel.values()) {
                measurements.add(Measurement.lower(
                        model.title + ": heap of all members for a slow consumer, KiB",
                        slowConsumerBytes(benchCluster, topic, model, scale.waiters()) / 1024));
            }
            return measurements;
        }
    }

    /// A consumer of one kind, and what it receives.
    private record Measured(ConsumerModel model, MessageAges receipts, ConsumerModel.Running running) {
        static Measured start(ConsumerModel model, Topic topic) {
            MessageAges receipts = new MessageAges();
            return new Measured(model, receipts, model.start(topic, model.name(), receipts::add));
        }

        void begin() {
            running.requests.set(0);
            running.empty.set(0);
            receipts.measure();
        }

        Stream<Measurement> end() throws IOException {
            running.close();
            LatencyRecorder latencies = receipts.end();
            double emptyPart = 1.0 * running.empty.get() / Math.max(1, running.requests.get());
            return Stream.of(
                    Measurement.lower(model.title + ": until received, p50 ms", latencies.millis(50)),
                    Measurement.lower(model.title + ": p99 ms", latencies.millis(99)),
                    Measurement.lower(model.title + ": empty responses, %", 100 * emptyPart));
        }
    }

    private static List<Measurement> compare(Topic topic, LoadProfile loadProfile) throws IOException {
        List<Measured> consumers = Arrays.stream(ConsumerModel.values())
                .map(model -> Measured.start(model, topic))
                .toList();
        List<Measurement> measurements = new ArrayList<>();
        TimedMessages messages = TimedMessages.start(topic, loadProfile.valueBytes(), RATE);
        try {
            TimedWait.pause(loadProfile.warmUpSeconds());
            consumers.forEach(Measured::begin);
            MeasuredTime.measure(
                    loadProfile.seconds(), () -> consumers.stream().allMatch(each -> each.receipts.hasResult()));
            for (Measured each : consumers) {
                each.end().forEach(measurements::add);
            }
        } finally {
            messages.close();
        }
        return measurements;
    }

    /// Returns the members' heap usage for each stuck consumer. Each such consumer receives its
    /// first messages and acknowledges none of them.
    private static double slowConsumerBytes(BenchCluster benchCluster, Topic topic, ConsumerModel model, int count)
            throws IOException {
        long before = benchCluster.liveHeapBytes();
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch end = new CountDownLatch(1);
        List<ConsumerModel.Running> consumers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            AtomicInteger messages = new AtomicInteger();
            consumers.add(model.start(topic, "slow-" + model.name() + i, _ -> {
                if (messages.getAndIncrement() == 0) {
                    begun.incrementAndGet();
                }
                await(end);
            }));
        }
        TimedWait.until("slow consumers have messages", LIMIT_SECONDS, begun::get, with -> with == count);
        // The difference can be negative, because other heap usage can shrink meanwhile.
        double bytes = Math.max(0, benchCluster.liveHeapBytes() - before);
        consumers.forEach(ConsumerModel.Running::close);
        end.countDown();
        return bytes / count;
    }

    private static void await(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
