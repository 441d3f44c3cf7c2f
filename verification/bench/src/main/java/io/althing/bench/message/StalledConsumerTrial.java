package io.althing.bench.message;

import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.MemberMetrics;
import io.althing.bench.client.TimedWait;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.Althing;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.Topic;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Measures how a stalled consumer affects the latency of a healthy one: before, during and after
/// the stall. The stalled consumer requests unlimited messages, but does not read its stream.
public final class StalledConsumerTrial implements Trial {
    private static final String TOPIC = "stalled";
    private static final String UNSENT = "althing_budget_held_bytes{budget=\"answers\"}";
    private static final double DEFAULT_RATE = 200;
    private static final double LIMIT_SECONDS = 60;
    private static final int CONCURRENCY = 500;

    @Override
    public String label() {
        return "stalled-consumer";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,.0f messages a second of %,d B beside a consumer that reads nothing",
                rate(scale.loadProfile()),
                scale.loadProfile().valueBytes());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    private static double rate(LoadProfile loadProfile) {
        return loadProfile.rate() > 0 ? loadProfile.rate() : DEFAULT_RATE;
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile();
        List<Measurement> measurements = new ArrayList<>();
        try (Althing althing = SdkMessages.open(benchCluster.endpoints())) {
            SdkMessages.createTopic(althing, TOPIC);
            Topic topic = althing.topic(TOPIC);
            MessageAges receipts = new MessageAges();
            topic.subscribe(ConsumerOptions.of("reading").concurrency(CONCURRENCY), each -> receipts.add(each.body()));
            try (var _ = TimedMessages.start(topic, loadProfile.valueBytes(), rate(loadProfile))) {
                TimedWait.pause(loadProfile.warmUpSeconds());
                measurements.addAll(measure("before", receipts, loadProfile.seconds() / 2));
                try (EtcdClient stalled =
                        new EtcdClient(benchCluster.endpoints().getFirst())) {
                    stall(stalled);
                    measurements.addAll(measure("beside the stalled consumer", receipts, loadProfile.seconds()));
                    measurements.add(Measurement.lower(
                            "unsent responses of all members at its end, KiB",
                            MemberMetrics.sum(benchCluster.endpoints(), UNSENT) / 1024));
                }
                measurements.addAll(measure("after", receipts, loadProfile.seconds() / 2));
            }
        }
        return measurements;
    }

    private static List<Measurement> measure(String when, MessageAges receipts, double seconds) throws IOException {
        receipts.measure();
        MeasuredTime.measure(seconds, receipts::hasResult);
        var latencies = receipts.end();
        return List.of(
                Measurement.lower(when + ": until received, p50 ms", latencies.millis(50)),
                Measurement.lower(when + ": p99 ms", latencies.millis(99)));
    }

    /// Opens the stalled consumer. It reads one response, to prove that it is served, and nothing
    /// after that.
    private static void stall(EtcdClient client) throws IOException {
        var served = new CompletableFuture<Void>();
        var call = client.channel().newCall(MessagingGrpc.getConsumeMethod(), CallOptions.DEFAULT.withWaitForReady());
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ConsumeResponse response) {
                        served.complete(null);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(ConsumeRequest.newBuilder()
                .setTopic(TOPIC)
                .setGroup("stalled")
                .setMoreMessages(Integer.MAX_VALUE)
                .setMoreBytes(Integer.MAX_VALUE)
                .build());
        TimedWait.get("messages for the stalled consumer", LIMIT_SECONDS, served);
    }
}
