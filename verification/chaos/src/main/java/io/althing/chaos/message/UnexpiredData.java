package io.althing.chaos.message;

import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.TransactionSummary;
import io.althing.simulation.check.Checks;
import java.time.Duration;
import java.time.Instant;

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

    /// Checks that nothing has expired, and deletes the topic.
    ///
    /// @throws AssertionError if something expired too early
    void check() {
        var queue = althing.messagingAdmin().topic(topic).await().queues().getFirst();
        var state = althing.transactions().describe(transaction).await().state();
        althing.messagingAdmin().deleteTopic(topic).await();
        Checks.require(queue.firstOffset() == 0, () -> "a message was deleted before its retention had passed");
        Checks.require(queue.nextOffset() == 1, () -> "a message with a delay of an hour came too early");
        Checks.require(
                state == TransactionSummary.State.ACTIVE, () -> "a transaction with a time-out of an hour is " + state);
    }
}
