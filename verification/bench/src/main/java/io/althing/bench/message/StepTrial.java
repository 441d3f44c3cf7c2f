package io.althing.bench.message;

import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.Althing;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.ConsumerOptions;
import io.althing.client.messaging.NewMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// Measures exactly-once processing with one message for each commit: consume a message, change the
/// state, and publish a message. The new message goes to the same topic, so the work never runs out.
public final class StepTrial implements Trial {
    static final String TOPIC = "steps";

    /// The number of messages that circulate for each handler.
    static final int BACKLOG = 50;

    /// Handlers that run until they are closed.
    interface Handlers extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    public String label() {
        return "steps";
    }

    @Override
    public String title(Scale scale) {
        return "consume, change and publish exactly once, with one message for each commit";
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING, SystemApi.KAFKA);
    }

    @Override
    public List<Measurement> run(BenchCluster cluster, Scale scale) throws IOException {
        LoadProfile load = scale.loadProfile();
        List<Measurement> measurements = new ArrayList<>();
        double warmUpSeconds = load.warmUpSeconds();
        // Start with the most handlers, because that load warms up the JVMs fastest.
        for (int handlers : List.of(16, 1)) {
            var commits = new LongAdder();
            String topic = TOPIC + handlers;
            byte[] body = MessageClient.body(load.valueBytes(), 0);
            try (Handlers _ = cluster.api() == SystemApi.KAFKA
                    ? new KafkaSteps(cluster.endpoints(), topic, handlers, body, commits)
                    : start(cluster.endpoints(), topic, handlers, body, commits)) {
                MeasuredTime.measure(warmUpSeconds, () -> commits.sum() > 0);
                long first = commits.sum();
                long startNanos = System.nanoTime();
                MeasuredTime.measure(load.seconds(), () -> commits.sum() > first);
                measurements.add(Measurement.higher(
                        handlers + " at a time: commits/s",
                        (commits.sum() - first) * 1e9 / (System.nanoTime() - startNanos)));
            }
            warmUpSeconds = Math.min(warmUpSeconds, 3);
        }
        return measurements;
    }

    private static Handlers start(List<String> endpoints, String topic, int handlers, byte[] body, LongAdder commits)
            throws IOException {
        Althing althing = Althing.connect(endpoints, SdkMessages.options());
        SdkMessages.createTopic(althing, topic);
        var backlog = IntStream.range(0, handlers * BACKLOG)
                .mapToObj(i -> NewMessage.of(body).id(topic + "/" + i));
        althing.topic(topic).publish(backlog.toArray(NewMessage[]::new)).await();
        var options = ConsumerOptions.of("bench").concurrency(handlers);
        althing.process(topic, options, TransactOptions.defaults(), (message, step) -> {
            long count = step.get(message.id())
                    .map(each -> Long.parseLong(each.value().utf8()))
                    .orElse(0L);
            step.put(message.id(), Long.toString(count + 1));
            step.publish(topic, NewMessage.of(message.body()).id(message.id()));
            // Only this message uses its key, so the handler runs once for each delivery.
            if (message.attempt() == 1) {
                commits.increment();
            }
        });
        return althing::close;
    }
}
