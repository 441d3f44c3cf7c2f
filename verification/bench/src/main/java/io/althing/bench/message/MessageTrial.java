package io.althing.bench.message;

import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Measures the throughput and latency of messages from producers through a topic to one consumer.
public final class MessageTrial implements Trial {
    private static final double DEFAULT_RATE = 1_000;

    /// The longest warm-up for later loads on the same cluster, which is warm already.
    private static final double WARM_SECONDS = 5;

    @Override
    public String label() {
        return "messages";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "messages of %,d B from producers to one consumer",
                scale.loadProfile().valueBytes());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING, SystemApi.KAFKA, SystemApi.ROCKETMQ);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile();
        double warmUpSeconds = loadProfile.warmUpSeconds();
        List<Measurement> measurements = new ArrayList<>();
        try (MessageClient client = MessageClient.connect(benchCluster)) {
            MessageLoad load = new MessageLoad(benchCluster, client, loadProfile.valueBytes());
            // Start with the most producers, because that load warms up the JVMs fastest.
            for (int producers : List.of(1_000, 100, 1)) {
                MessageLoad.Result result = load.closedLoop(producers, warmUpSeconds, loadProfile.seconds());
                warmUpSeconds = Math.min(warmUpSeconds, WARM_SECONDS);
                String name = String.format(Locale.ROOT, "%,d producer%s: ", producers, producers == 1 ? "" : "s");
                double perSecond = result.latencies().perSecond();
                measurements.add(Measurement.higher(name + "messages/s", perSecond));
                add(measurements, name, result.latencies());
                measurements.add(Measurement.lower(
                        name + "CPU of the system for a message, µs",
                        result.cpuNanos() / 1e3 / (perSecond * loadProfile.seconds())));
            }
            double rate = loadProfile.rate() > 0 ? loadProfile.rate() : DEFAULT_RATE;
            MessageLoad.Result steady = load.openLoop(rate, warmUpSeconds, loadProfile.seconds());
            add(measurements, String.format(Locale.ROOT, "%,.0f messages/s: ", rate), steady.latencies());
        }
        return measurements;
    }

    private static void add(List<Measurement> measurements, String name, LatencyRecorder latencies) throws IOException {
        measurements.add(Measurement.lower(name + "until received, p50 ms", latencies.millis(50)));
        measurements.add(Measurement.lower(name + "p99 ms", latencies.millis(99)));
    }
}
