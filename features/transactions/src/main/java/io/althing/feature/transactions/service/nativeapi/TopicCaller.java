package io.althing.feature.transactions.service.nativeapi;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Makes calls to `topic:` targets by publishing the branch's input as a message. In this way a
/// saga step or a transactional message can go to a topic.
///
/// The permission was checked when the branch was added. A repeated call has no effect, because the
/// messaging feature deduplicates it by a producer name that is derived from the branch.
final class TopicCaller implements ParticipantCaller {
    private static final int PRODUCER_HASH_BYTES = 16;

    private final ProtocolContext context;
    private final MessagingAccess access;

    TopicCaller(ProtocolContext context) {
        this.context = context;
        this.access = MessagingAccess.of(context);
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall due) {
        if (due.direction() != DueCall.Direction.FORWARD) {
            return CompletableFuture.completedFuture(
                    CallOutcomes.refused("a message that was sent cannot be undone: send another one"));
        }
        String topic = due.call().target().substring(BranchCall.TOPIC.length());
        var message = new Message(
                id(due),
                due.call().orderKey(),
                due.call().action(),
                List.of(),
                Collections.emptySortedMap(),
                due.input(),
                System.currentTimeMillis());
        var publish = new MessagingOperation.Publish(topic, List.of(message), producer(due), 0, 0, account(due));
        return access.send(Caller.of(User.ROOT), Published.class, publish)
                .thenApply(_ -> CallOutcomes.succeeded(due, "", new byte[0]))
                .exceptionally(
                        failure -> CallOutcomes.failed(RequestErrors.of(failure).getMessage()));
    }

    /// Returns the account that is charged for the stored message: that of the user who began the
    /// transaction.
    private long account(DueCall due) {
        StoreView store = context.member().store();
        if (!store.auth().isEnabled()) {
            return 0;
        }
        return context.access(TransactionsModule.MACHINE).readNow(keys -> {
            var transaction = new TransactionReader(keys).find(due.transaction());
            return transaction == null
                    ? 0L
                    : store.auth().permissions(transaction.user()).account();
        });
    }

    /// Returns the producer name by which a repeated call is recognised. If another branch had the
    /// same name, its message would be dropped. Users choose the ids, which can contain slashes and
    /// can be reused after deletion, so the name is a hash that also covers the application, the
    /// time at which the transaction began, and the target.
    private static String producer(DueCall due) {
        // The separator is unambiguous, because no name contains a line break.
        String branch = String.join(
                "\n",
                due.application(),
                due.transaction(),
                Long.toString(due.beganMillis()),
                due.branch(),
                due.call().target());
        byte[] hash = Digests.sha256().digest(branch.getBytes(StandardCharsets.UTF_8));
        return "transaction/" + HexFormat.of().formatHex(hash, 0, PRODUCER_HASH_BYTES);
    }

    /// Returns the id of the message. Consumers detect duplicates by this id, so each step of a
    /// saga gets its own.
    private static String id(DueCall due) {
        String transaction = ScopedIds.shown(due.transaction());
        if (due.kind() == TransactionKind.MESSAGE) {
            return transaction;
        }
        String id = transaction + "/" + due.branch();
        return id.length() <= Message.TEXT_LENGTH_MAX
                ? id
                : UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
