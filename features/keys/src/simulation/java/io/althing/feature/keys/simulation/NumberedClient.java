package io.althing.feature.keys.simulation;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.HeldResource;
import io.althing.api.v1.KeyChange;
import io.althing.api.v1.KeyComparison;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.TopicMessage;
import io.althing.api.v1.VersionedKey;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.rpc.RetryMode;
import io.althing.client.transaction.TransactionOptions;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// A client of `Messaging.Commit`, which numbers its commits and repeats them until it knows their
/// outcome. It also sends commits that must be refused.
final class NumberedClient {
    private static final TransactionOptions SAGAS =
            TransactionOptions.of("shop").timeout(Duration.ofDays(1));

    private final String name;
    private final KeysNetwork network;
    private final RandomGenerator random;
    private final OrderEffects book;
    private long sequence;

    NumberedClient(String name, KeysNetwork network, RandomGenerator random, OrderEffects book) {
        this.name = name;
        this.network = network;
        this.random = random;
        this.book = book;
    }

    static PublishRequest message(String topic, String text) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .addMessages(TopicMessage.newBuilder().setBody(ByteString.copyFromUtf8(text)))
                .build();
    }

    private static KeyChange.Builder put(String key, long value) {
        return KeyChange.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(Long.toString(value)));
    }

    private static CommitRequest.Builder forbidden(String why) {
        return CommitRequest.newBuilder().addKeys(put(OrderEffects.FORBIDDEN + why, 1));
    }

    private CommitRequest numbered(CommitRequest.Builder request) {
        sequence++;
        return request.setProducer(name)
                .setSequence(sequence)
                .setAnsweredBelow(sequence - random.nextInt(2))
                .build();
    }

    private long commit(CommitRequest request) {
        while (true) {
            try {
                return network.await(network.send(
                                List.of(), MessagingGrpc.getCommitMethod(), request, RetryMode.DEDUPLICATED))
                        .getRevision();
            } catch (UnknownOutcomeException _) {
                book.count("commits repeated after a lost response");
            }
        }
    }

    /// Sends a commit that must be refused. The final check finds its key if it was not.
    private void offer(CommitRequest request) {
        try {
            commit(request);
            throw new AssertionError("a commit that must be refused has succeeded: " + request);
        } catch (RefusedException _) {
            book.count("forbidden commits refused");
        }
    }

    /// Commits, and then sometimes tries to misuse the commit's number.
    private void commitAndRepeat(CommitRequest request) {
        long revision = commit(request);
        switch (random.nextInt(6)) {
            case 0 -> OrderEffects.requireEqual("the revisions of a repeated commit", commit(request), revision);
            case 1 ->
                offer(forbidden("number-used")
                        .addMessages(message("orders", "0").toBuilder()
                                .setProducer(name)
                                .setSequence(request.getSequence()))
                        .build());
            default -> {}
        }
    }

    void publish(int order) {
        commitAndRepeat(numbered(CommitRequest.newBuilder().addMessages(message("orders", Integer.toString(order)))));
    }

    private VersionedKey read(String key) {
        var request = ReadKeysRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build();
        return network
                .await(network.send(List.of(), KeyTransactionsGrpc.getReadMethod(), request, RetryMode.READ))
                .getKeysList()
                .stream()
                .findFirst()
                .orElse(VersionedKey.getDefaultInstance());
    }

    private KeyChange.Builder add(String key, long amount) {
        VersionedKey found = read(key);
        long value =
                found.getValue().isEmpty() ? 0 : Long.parseLong(found.getValue().toStringUtf8());
        return put(key, value + amount).setExpectedRevision(found.getRevision() == 0 ? -1 : found.getRevision());
    }

    /// Processes an order as the holder of the lock.
    ///
    /// @param work runs after the journal is read, and may pause the client
    void process(ReceivedMessage message, String attempt, HeldResource lock, long dueMillis, Runnable work) {
        int order = Integer.parseInt(message.text());
        var request = CommitRequest.newBuilder()
                .addKeys(add(OrderEffects.JOURNAL, 1).clearExpectedRevision())
                .addHeld(lock);
        work.run();
        request.addAcknowledge(message.acknowledgeInCommit())
                .addKeys(add(OrderEffects.counter(order), 1))
                .addKeys(add(OrderEffects.payer(order), -order))
                .addKeys(add(OrderEffects.payee(order), order))
                .addMessages(message("invoices", attempt))
                .addMessages(message("reminders", attempt).toBuilder().setDeliverAtMillis(dueMillis))
                .addSagas(OrderEffects.saga(attempt).beginInCommit(SAGAS));
        commitAndRepeat(numbered(request));
        book.committed(attempt);
        var absent = KeyComparison.newBuilder().setKey(ByteString.copyFromUtf8(OrderEffects.counter(order)));
        offer(numbered(
                random.nextBoolean()
                        ? forbidden("saga-exists").addSagas(request.getSagas(0))
                        : forbidden("key-changed").addCompare(absent)));
    }

    /// Tries to commit with a grant that has ended.
    void misuse(HeldResource ended) {
        offer(numbered(forbidden("not-held").addHeld(ended)));
    }
}
