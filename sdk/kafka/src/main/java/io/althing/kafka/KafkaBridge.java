package io.althing.kafka;

import io.althing.client.Althing;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Copies all messages of a topic to Kafka, or from there, each exactly once, until it is closed.
///
/// ```java
/// KafkaBridge bridge = KafkaBridge.toKafka(
///         althing, "orders", Map.of("bootstrap.servers", "kafka:9092"), "orders");
/// ```
///
/// It continues where the last one stopped. If several programs run the same bridge, only one of them can
/// commit at a time, and they may take turns. After a failure of either side it tries again. If the source
/// topic is deleted and created again, the new one is copied from its beginning.
///
/// If the other side refuses a record for good, such as for its size, the bridge ends before it: see
/// [#ended]. With a topic for refused records, that topic gets a message without a body instead, in the same
/// commit, and the bridge continues. Its properties `refused.topic`, `refused.partition`, `refused.offset` and
/// `refused.reason` say where the record is.
///
/// Bodies correspond to values, order keys to keys, and properties to headers. What the other side
/// has no field for is kept in headers that begin with `althing.` and in properties that begin with
/// `kafka.`; docs/use/messaging.md lists them.
public final class KafkaBridge implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(KafkaBridge.class.getName());
    private static final long PAUSE_MILLIS_MIN = 1_000;
    private static final long PAUSE_MILLIS_MAX = 30_000;
    private static final long CLOSE_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private final Source source;
    private final RefusedRecords refusedRecords;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread;
    private volatile boolean isClosed;

    /// One direction.
    interface Source {
        /// Opens a connection that continues after what was copied.
        Connection connect();
    }

    interface Connection extends AutoCloseable {
        /// Copies what there is, and waits a short time if there is nothing.
        void copy();

        @Override
        void close();
    }

    private KafkaBridge(Source source, RefusedRecords refusedRecords, String name) {
        this.source = source;
        this.refusedRecords = refusedRecords;
        this.thread = new Thread(this::run, "althing-kafka-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    /// Copies a topic of the cluster to one of Kafka.
    ///
    /// @param kafka settings of Kafka's clients, at least `bootstrap.servers`
    /// @param kafkaTopic must exist
    public static KafkaBridge toKafka(Althing althing, String topic, Map<String, Object> kafka, String kafkaTopic) {
        return toKafka(althing, topic, kafka, kafkaTopic, null);
    }

    /// As before.
    ///
    /// @param refusedTopic of Kafka, for messages that `kafkaTopic` refuses; null to stop before them
    public static KafkaBridge toKafka(
            Althing althing,
            String topic,
            Map<String, Object> kafka,
            String kafkaTopic,
            @Nullable String refusedTopic) {
        RefusedRecords refused = new RefusedRecords("Kafka", refusedTopic);
        return new KafkaBridge(() -> new ToKafka(althing, topic, kafka, kafkaTopic, refused), refused, topic);
    }

    /// Copies a topic of Kafka to one of the cluster. Records without a value become messages without a
    /// body, with the property `kafka.tombstone`.
    ///
    /// @param kafka settings of Kafka's clients, at least `bootstrap.servers`
    /// @param topic must exist
    public static KafkaBridge fromKafka(Althing althing, Map<String, Object> kafka, String kafkaTopic, String topic) {
        return fromKafka(althing, kafka, kafkaTopic, topic, null);
    }

    /// As before.
    ///
    /// @param refusedTopic of the cluster, for records that it refuses; null to stop before them
    public static KafkaBridge fromKafka(
            Althing althing,
            Map<String, Object> kafka,
            String kafkaTopic,
            String topic,
            @Nullable String refusedTopic) {
        RefusedRecords refused = new RefusedRecords("the cluster", refusedTopic);
        return new KafkaBridge(() -> new FromKafka(althing, kafka, kafkaTopic, topic, refused), refused, topic);
    }

    /// Completes when the bridge is closed, or fails with a [RefusedRecordException].
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// How many records were refused since the start, and named in the topic for them.
    public long refused() {
        return refusedRecords.count();
    }

    private void run() {
        long pauseMillis = PAUSE_MILLIS_MIN;
        String lastFailure = "";
        while (!isClosed) {
            try (Connection connection = source.connect()) {
                while (!isClosed) {
                    connection.copy();
                    pauseMillis = PAUSE_MILLIS_MIN;
                    lastFailure = "";
                }
            } catch (RefusedRecordException e) {
                LOG.log(System.Logger.Level.ERROR, thread.getName() + " ends: " + e.getMessage());
                ended.completeExceptionally(e);
                return;
            } catch (RuntimeException e) {
                // Kafka's clients also throw others, such as when a topic does not exist yet.
                if (!isClosed) {
                    boolean isNew = !lastFailure.equals(e.toString());
                    LOG.log(
                            isNew ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                            thread.getName() + " stopped copying, and tries again with longer and longer pauses",
                            e);
                    lastFailure = e.toString();
                    pause(pauseMillis);
                    pauseMillis = Math.min(PAUSE_MILLIS_MAX, pauseMillis * 2);
                }
            }
        }
        ended.complete(null);
    }

    private void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            isClosed = true;
        }
    }

    /// Ends after the messages that are being copied, within 30 s.
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
