package io.althing.kafka;

import io.althing.client.Althing;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Copies all messages of a topic to or from Kafka, each exactly once, until the bridge is closed.
///
/// ```java
/// KafkaBridge bridge = KafkaBridge.toKafka(
///         althing, "orders", Map.of("bootstrap.servers", "kafka:9092"), "orders");
/// ```
///
/// A new bridge continues where the previous one stopped, and retries after a failure of either
/// side. If several processes run the same bridge, only one can commit at a time, and they may take
/// turns. If the source topic is deleted and recreated, the new topic is copied from its beginning.
///
/// If the destination rejects a record permanently, for example because of its size, the bridge
/// stops at that record; see [#ended]. To continue instead, specify a topic for refused records.
/// That topic then receives a message without a body, whose properties `refused.topic`,
/// `refused.partition`, `refused.offset` and `refused.reason` identify the record.
///
/// Bodies map to Kafka's values, order keys to keys, and properties to headers. Fields that the
/// destination lacks are stored in headers that begin with `althing.` or in properties that begin
/// with `kafka.`; docs/use/messaging.md lists them.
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

    /// Creates the connections for one direction of copying.
    interface Source {
        /// Opens a connection that resumes after the last copied record.
        Connection connect();
    }

    interface Connection extends AutoCloseable {
        /// Copies the next available records, or waits briefly if there are none.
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

    /// Starts a bridge that copies a topic of the cluster to a Kafka topic.
    ///
    /// @param kafka the settings for Kafka's clients, including at least `bootstrap.servers`
    /// @param kafkaTopic the destination topic, which must exist
    public static KafkaBridge toKafka(Althing althing, String topic, Map<String, Object> kafka, String kafkaTopic) {
        return toKafka(althing, topic, kafka, kafkaTopic, null);
    }

    /// Starts a bridge that copies a topic of the cluster to a Kafka topic, and can skip messages
    /// that Kafka rejects.
    ///
    /// @param refusedTopic the Kafka topic that receives a notice for each rejected message; null
    ///     to stop at the first such message
    public static KafkaBridge toKafka(
            Althing althing,
            String topic,
            Map<String, Object> kafka,
            String kafkaTopic,
            @Nullable String refusedTopic) {
        RefusedRecords refused = new RefusedRecords("Kafka", refusedTopic);
        return new KafkaBridge(() -> new ToKafka(althing, topic, kafka, kafkaTopic, refused), refused, topic);
    }

    /// Starts a bridge that copies a Kafka topic to a topic of the cluster. A record without a
    /// value becomes a message with an empty body and the property `kafka.tombstone`.
    ///
    /// @param kafka the settings for Kafka's clients, including at least `bootstrap.servers`
    /// @param topic the destination topic, which must exist
    public static KafkaBridge fromKafka(Althing althing, Map<String, Object> kafka, String kafkaTopic, String topic) {
        return fromKafka(althing, kafka, kafkaTopic, topic, null);
    }

    /// Starts a bridge that copies a Kafka topic to a topic of the cluster, and can skip records
    /// that the cluster rejects.
    ///
    /// @param refusedTopic the cluster's topic that receives a notice for each rejected record;
    ///     null to stop at the first such record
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

    /// Returns how many rejected records this bridge has skipped and reported to the topic for
    /// refused records.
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
                // Kafka's clients throw various exception types, for example when a topic does not exist yet.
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

    /// Stops the bridge, and waits up to 30 s for the current batch to finish.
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
