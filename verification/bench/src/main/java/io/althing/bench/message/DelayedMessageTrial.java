package io.althing.bench.message;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.TopicMessage;
import io.althing.bench.client.BackgroundWriter;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.ConsensusStatus;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.Althing;
import io.althing.client.messaging.ConsumerOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Many delayed messages become due within one second. Measures how long their delivery takes, and the
/// effect on other clients.
public final class DelayedMessageTrial implements Trial {
    private static final String TOPIC = "delayed";
    private static final int BATCH = 500;
    private static final int UNDER_WAY = 4;
    private static final int CALIBRATION_BATCHES = 40;
    private static final long YEAR_MILLIS = 360L * 24 * 60 * 60 * 1_000;
    private static final long LEAST_MILLIS = 5_000;
    private static final int SPREAD_MILLIS = 1_000;
    private static final double LIMIT_SECONDS = 3_600;
    private static final int CONCURRENCY = 1_000;

    @Override
    public String label() {
        return "delayed-messages";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d delayed messages are due within one second",
                scale.loadProfile().keys());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile();
        int batches = Math.toIntExact(Math.ceilDiv(loadProfile.keys(), BATCH));
        int few = Math.min(batches, CALIBRATION_BATCHES);
        String first = benchCluster.endpoints().getFirst();
        try (Althing althing = SdkMessages.open(benchCluster.endpoints());
                EtcdClient client = new EtcdClient(first)) {
            SdkMessages.createTopic(althing, "calibration");
            SdkMessages.createTopic(althing, TOPIC);
            // Run the calibration twice and ignore the first run, because the first requests to new JVMs are
            // several times slower.
            fill(client, "calibration", few, System.currentTimeMillis() + YEAR_MILLIS);
            double fewSeconds = fill(client, "calibration", few, System.currentTimeMillis() + YEAR_MILLIS);
            // Allow twice the extrapolated time for sending all messages.
            long dueMillis = System.currentTimeMillis() + LEAST_MILLIS + (long) (2e3 * fewSeconds * batches / few);
            double fillSeconds = fill(client, TOPIC, batches, dueMillis);
            if (System.currentTimeMillis() > dueMillis) {
                throw new IOException(
                        "sending became much slower: the first messages were due before the last was sent");
            }
            long termBefore = ConsensusStatus.term(first);
            try (BackgroundWriter others = new BackgroundWriter(first)) {
                Arrivals arrivals = new Arrivals(batches * BATCH);
                althing.topic(TOPIC)
                        .subscribe(
                                ConsumerOptions.of("bench").concurrency(CONCURRENCY),
                                message -> arrivals.add(message.offset(), message.body()));
                TimedWait.pause(Math.max(0, dueMillis - System.currentTimeMillis()) / 1e3);
                others.startCounting();
                TimedWait.get("all messages are received", LIMIT_SECONDS, arrivals.all);
                double seconds = (System.currentTimeMillis() - dueMillis) / 1e3;
                return List.of(
                        Measurement.higher("messages sent/s", batches * BATCH / fillSeconds),
                        Measurement.lower("from their time to the last one received, s", seconds),
                        Measurement.higher("messages received/s", batches * BATCH / seconds),
                        Measurement.lower("messages after a later one", (double) arrivals.misordered()),
                        Measurement.lower("elections meanwhile", (double) (ConsensusStatus.term(first) - termBefore)),
                        Measurement.lower("puts of another client meanwhile, p99 ms", others.millis(99)),
                        Measurement.lower("resident memory of all members, MiB", (double)
                                (benchCluster.usage().residentBytes() >> 20)));
            }
        }
    }

    /// Publishes batches of delayed messages, and returns how many seconds that took. All messages
    /// of a batch have the same due time.
    private static double fill(EtcdClient client, String topic, int batches, long dueMillis) throws IOException {
        return ClosedLoop.run("sending delayed messages", batches, UNDER_WAY, LIMIT_SECONDS, number -> {
            long itsMillis = dueMillis + (long) number * 7 % SPREAD_MILLIS;
            PublishRequest.Builder request =
                    PublishRequest.newBuilder().setTopic(topic).setDeliverAtMillis(itsMillis);
            for (int i = 0; i < BATCH; i++) {
                ByteBuffer body = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(itsMillis)
                        .putInt(number * BATCH + i);
                request.addMessages(TopicMessage.newBuilder().setBody(ByteString.copyFrom(body.flip())));
            }
            return UnaryResponse.<PublishResponse>to(answer ->
                    MessagingGrpc.newStub(client.channel()).withWaitForReady().publish(request.build(), answer));
        });
    }

    /// Tracks which messages were received. A message may be delivered more than once.
    private static final class Arrivals {
        final CompletableFuture<Void> all = new CompletableFuture<>();

        /// The due time of each received message, by offset.
        private final long[] dueMillis;

        private int left;

        Arrivals(int count) {
            this.dueMillis = new long[count];
            this.left = count;
        }

        synchronized void add(long offset, byte[] body) {
            if (dueMillis[(int) offset] == 0) {
                dueMillis[(int) offset] = ByteBuffer.wrap(body).getLong();
                left--;
                if (left == 0) {
                    all.complete(null);
                }
            }
        }

        synchronized long misordered() {
            long count = 0;
            for (int i = 1; i < dueMillis.length; i++) {
                if (dueMillis[i] < dueMillis[i - 1]) {
                    count++;
                }
            }
            return count;
        }
    }
}
