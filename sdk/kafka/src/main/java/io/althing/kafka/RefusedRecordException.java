package io.althing.kafka;

/// A record cannot be copied, now or later, so a [KafkaBridge] has stopped before it.
public final class RefusedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String topic;
    private final int partition;
    private final long offset;

    RefusedRecordException(String target, String topic, int partition, long offset, Throwable cause) {
        super(
                target + " refuses the record at offset " + offset + " in partition " + partition + " of topic " + topic
                        + ": " + cause.getMessage()
                        + "; the copy has stopped there. Name a topic for refused records to continue after it",
                cause);
        this.topic = topic;
        this.partition = partition;
        this.offset = offset;
    }

    /// The topic that the record was copied from.
    public String topic() {
        return topic;
    }

    /// Its partition in Kafka, or its queue in the cluster.
    public int partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }
}
