package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.PreparedEntry.Open;
import io.althing.platform.state.RefusalException;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Keeps messages until their senders have decided.
final class PreparedWriter {
    /// Between two questions to a sender.
    private static final long CHECK_MILLIS = 30_000;

    /// After so many questions without an answer a message is rolled back.
    @Limit(of = "questions about a prepared message", beyond = "it is rolled back")
    private static final int CHECKS_MAX = 15;

    /// How long an outcome is known, and a message waits whose sender cannot be asked.
    private static final long KEPT_MILLIS = 86_400_000;

    private final Workspace keys;

    PreparedWriter(Workspace keys) {
        this.keys = keys;
    }

    void prepare(MessagingOperation.Prepare prepare) {
        var existing = PREPARED.get(keys, prepare.id());
        if (existing != null) {
            // A client that repeats a request gives its message another time, and may have decided meanwhile.
            boolean isRepeated = !prepare.sender().isEmpty() && prepare.sender().equals(existing.sender())
                    || existing instanceof Open open && prepare.message().equals(open.message());
            if (isRepeated && prepare.topic().equals(existing.topic())) {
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

    /// Returns the message that has to be delivered now; null for none.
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
            PREPARED.put(keys, id, open.decided(isCommit));
            return isCommit ? open : null;
        }
        if (isCommit != ((PreparedEntry.Decided) row.value()).isCommit()) {
            throw decided(id);
        }
        return null;
    }

    /// Lets one member ask a sender. After too many questions without answer the message is rolled back.
    void takeCheck(String id, int checks) {
        if (!(PREPARED.get(keys, id) instanceof Open open) || open.checks() != checks) {
            throw decided(id);
        }
        long checkMillis = keys.timeAfter(CHECK_MILLIS);
        PREPARED.put(
                keys,
                id,
                checks >= CHECKS_MAX
                        ? open.decided(false)
                        : new Open(open.topic(), open.sender(), open.message(), checks + 1, checkMillis, open.queue()));
    }

    private static RefusalException decided(String id) {
        return MessagingRefusal.DECIDED.because(id + " was decided otherwise before");
    }
}
