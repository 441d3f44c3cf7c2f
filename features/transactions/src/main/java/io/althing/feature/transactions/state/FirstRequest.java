package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionOperation.Begin;
import io.althing.feature.transactions.state.model.BranchSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Knows the request that began a stored transaction, to recognise a repetition of that request.
final class FirstRequest {
    private final TransactionReader reader;
    private final TransactionEntry transaction;

    /// Null while the details are complete, so that the request can be read from them.
    private final @Nullable StoredOutcome outcome;

    FirstRequest(TransactionReader reader, TransactionEntry transaction) {
        this.reader = reader;
        this.transaction = transaction;
        this.outcome = transaction.isPartlyDeleted() ? reader.storedOutcome(transaction.id()) : transaction.outcome;
    }

    /// Returns the revision at which the request took effect; 0 if it is the current request.
    long revision() {
        if (outcome != null) {
            return outcome.revision();
        }
        return transaction.source == null ? 0 : transaction.source.createRevision();
    }

    long fingerprint() {
        return outcome != null ? outcome.fingerprint() : StoredOutcome.fingerprintOf(stored(storedBranches()));
    }

    /// Returns whether this user has sent the first request, and with the same content.
    boolean isRepeatedBy(String user, Begin begin) {
        if (!transaction.stored().user().equals(user)) {
            return false;
        }
        List<BranchSpec> branches = begin.distinctBranches();
        if (outcome != null) {
            return outcome.fingerprint() == StoredOutcome.fingerprintOf(begin.with(branches));
        }
        // Read the branches last, because they can be large.
        return stored(branches).equals(begin.with(branches)) && storedBranches().equals(branches);
    }

    private List<BranchSpec> storedBranches() {
        return reader.specs(transaction).limit(transaction.begunBranches).toList();
    }

    private Begin stored(List<BranchSpec> branches) {
        var stored = transaction.stored();
        return new Begin(
                stored.id(),
                stored.kind(),
                stored.application(),
                stored.deadlineMillis() == 0 ? 0 : stored.deadlineMillis() - stored.beganMillis(),
                stored.retry(),
                stored.check(),
                branches,
                transaction.isBegunSubmitted);
    }
}
