package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;

import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.PreparedEntry.Open;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.encoding.Fingerprints;
import io.althing.platform.state.RefusalException;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Stores prepared (transactional) messages until their senders commit them or roll them back.
record PreparedWriter(Workspace keys) {
    /// The interval at which a sender is asked about an undecided message.
    private static final long CHECK_MILLIS = 30_000;

    /// A message is rolled back after this many checks without an answer.
    @Limit(of = "questions about a prepared message", per = Limit.Per.OWNER, beyond = "it is rolled back")
    private static final int CHECKS_MAX = 15;

    /// How long after its preparation a transaction is forgotten. This applies both to its outcome
    /// and to an undecided message whose sender cannot be asked.
    static final long KEPT_MILLIS = 86_400_000;

    void prepare(MessagingOperation.Prepare prepare) {
        var existing = PREPARED.get(keys, prepare.id());
        if (existing != null) {
            // Recognise a repetition by its sender too. A client that retries puts a new timestamp on its message,
            // and may have decided meanwhile.
            boolean isRepeated = !prepare.sender().isEmpty() && prepare.sender().equals(existing.sender())
                    || existing instanceof Open open && prepare.message().equals(open.message());
            if (isRepeated && prepare.topic().equals(existing.topic()) && hasContent(existing, prepare.message())) {
                return;
            }
            throw MessagingRefusal.exists(prepare.id());
        }
        long checkMillis = Delays.end(keys, prepare.checkAfterMillis(), Delays.ANSWER_MAX);
        PREPARED.put(
                keys,
                prepare.id(),
                new Open(prepare.topic(), prepare.sender(), prepare.message(), 0, checkMillis, prepare.queue()));
        new DueTask.ForgetPrepared(prepare.id()).runAt(keys.timeAfter(KEPT_MILLIS), keys);
    }

    private boolean hasContent(PreparedEntry entry, Message message) {
        long first = switch (entry) {
            case Open open -> fingerprint(open.message());
            case PreparedEntry.Decided decided -> decided.fingerprint();
        };
        return first == 0 || first == fingerprint(message);
    }

    /// Returns the fingerprint of a message's body, tag and keys; 0 at feature level 1. It leaves out
    /// the properties, because clients put the trace of each attempt there.
    private long fingerprint(Message message) {
        return keys.featureLevel() < FeatureLevel.SECOND
                ? 0
                : Fingerprints.of(
                        Bytes.utf8(Fingerprints.of(message.body()) + "\n" + message.tag() + "\n" + message.keys()));
    }

    private PreparedEntry decision(Open open, boolean isCommit) {
        return new PreparedEntry.Decided(open.topic(), open.sender(), isCommit, fingerprint(open.message()));
    }

    /// Commits or rolls back a prepared message. Returns the message if it must be delivered now,
    /// and null otherwise.
    @Nullable
    Open end(String id, boolean isCommit) {
        var row = PREPARED.row(keys, id);
        if (row == null) {
            throw MessagingRefusal.NO_SUCH_TRANSACTION.because(
                    "the transaction " + id + " has no prepared message, or was decided long ago");
        }
        if (row.value() instanceof Open open) {
            if (isCommit && new MessagingReader(keys).topic(open.topic(), row.createRevision()) == null) {
                throw MessagingRefusal.noSuchTopic(open.topic());
            }
            PREPARED.put(keys, id, decision(open, isCommit));
            return isCommit ? open : null;
        }
        if (isCommit != ((PreparedEntry.Decided) row.value()).isCommit()) {
            throw decided(id);
        }
        return null;
    }

    /// Lets exactly one member claim the next check of a message. After too many unanswered checks,
    /// rolls the message back instead.
    void takeCheck(String id, int checks) {
        if (!(PREPARED.get(keys, id) instanceof Open open) || open.checks() != checks) {
            throw decided(id);
        }
        long checkMillis = keys.timeAfter(CHECK_MILLIS);
        PREPARED.put(
                keys,
                id,
                checks >= CHECKS_MAX
                        ? decision(open, false)
                        : new Open(open.topic(), open.sender(), open.message(), checks + 1, checkMillis, open.queue()));
    }

    private static RefusalException decided(String id) {
        return MessagingRefusal.DECIDED.because(
                "the transaction " + id + " was already decided, and its outcome cannot be changed");
    }
}
