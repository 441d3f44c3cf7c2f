package io.althing.chaos.message;

import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.TransactionSummary;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Data that expires during a run only if the cluster's time jumps ahead: a message that no group
/// consumes, a message with a delay of an hour, and an open transaction with a timeout of an hour.
record UnexpiredData(Althing althing, String topic, String transaction) {
    private static final Duration LONG = Duration.ofHours(1);

    /// Creates the data. The topic must not exist yet.
    static UnexpiredData create(Althing althing, String topic) {
        althing.messagingAdmin().create(TopicSettings.of(topic).queues(1)).await();
        althing.topic(topic).publish(NewMessage.of("kept")).await();
        althing.topic(topic)
                .publishAt(Instant.now().plus(LONG), NewMessage.of("delayed"))
                .await();
        var options = TransactionOptions.of("chaos").timeout(LONG);
        return new UnexpiredData(
                althing, topic, althing.transactions().with(options).tcc().id());
    }

    /// Checks that nothing has expired, and deletes the topic. Returns an error that describes what
    /// expired too early, or null.
    @Nullable
    AssertionError check() {
        var queue = althing.messagingAdmin().topic(topic).await().queues().getFirst();
        var state = althing.transactions().describe(transaction).await().state();
        althing.messagingAdmin().deleteTopic(topic).await();
        if (queue.firstOffset() != 0) {
            return new AssertionError("a message was deleted before its retention had passed");
        }
        if (queue.nextOffset() != 1) {
            return new AssertionError("a message with a delay of an hour came too early");
        }
        return state == TransactionSummary.State.ACTIVE
                ? null
                : new AssertionError("a transaction with a time-out of an hour is " + state);
    }
}
