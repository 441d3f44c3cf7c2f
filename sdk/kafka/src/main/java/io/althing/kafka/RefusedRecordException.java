package io.althing.kafka;

/// Reports that a [KafkaBridge] has stopped at a record which the destination rejects permanently.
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

    /// Returns the record's source topic.
    public String topic() {
        return topic;
    }

    /// Returns the record's source partition in Kafka, or its source queue in the cluster.
    public int partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }
}
