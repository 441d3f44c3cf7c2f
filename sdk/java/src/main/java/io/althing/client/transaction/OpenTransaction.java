package io.althing.client.transaction;

import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.rpc.Answer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A running transaction that this application commits or rolls back. Closing it without
/// [#commit()] rolls it back, so an exception in a `try` block causes a rollback.
///
/// ```java
/// try (OpenTransaction order = transactions.tcc()) {
///     order.attempt(stock, call -> HttpCalls.post(http, stockReserve, call));
///     order.attempt(account, call -> HttpCalls.post(http, accountFreeze, call));
///     order.commit();
/// }
/// ```
///
/// If the application crashes before it decides, the cluster rolls back when the transaction times
/// out. Several threads may call participants at the same time.
public final class OpenTransaction implements AutoCloseable {
    /// The application's own call to a participant.
    ///
    /// @param <R> type of the result
    /// @param <X> type of the checked exceptions
    @FunctionalInterface
    public interface Attempt<R, X extends Exception> {
        R call(Call call) throws X;
    }

    private final Transactions transactions;
    private final String id;
    private final long beganMillis;
    private final TransactionKind kind;
    private final boolean isOwner;
    private final Set<Branch> branches = ConcurrentHashMap.newKeySet();
    private final Map<String, BranchTries> tries = new ConcurrentHashMap<>();
    private final SuccessReports successes;
    private volatile boolean isDecided;

    /// Wraps a transaction that has already begun.
    ///
    /// @param isOwner true if this application began the transaction and decides it; false if it
    ///     only joined
    OpenTransaction(
            Transactions transactions,
            String id,
            long beganMillis,
            TransactionKind kind,
            Collection<Branch> branches,
            boolean isOwner) {
        this.transactions = transactions;
        this.id = id;
        this.beganMillis = beganMillis;
        this.kind = kind;
        this.isOwner = isOwner;
        this.successes = new SuccessReports(transactions, id);
        this.branches.addAll(branches);
    }

    public String id() {
        return id;
    }

    /// Returns the value of [Call#beganMillis()] for the calls of this transaction.
    public long beganMillis() {
        return beganMillis;
    }

    /// Registers a branch, so that its participant is notified of the commit or rollback.
    /// [#attempt] does this automatically. With TCC and XA, a commit is rejected until an attempt
    /// for this branch has succeeded or been refused.
    ///
    /// @throws RefusedException with the reason `DECIDED` if the transaction has timed out
    public void add(Branch branch) {
        if (!branches.contains(branch)) {
            List<String> tried = successes.unstored();
            transactions.add(id, branch, tried).await();
            successes.stored(tried);
            branches.add(branch);
        }
    }

    /// Registers the branch, and then runs `attempt`, which makes the `try` call to the
    /// participant.
    ///
    /// If the participant replies with [Reply#refused], the transaction can still be committed
    /// without this branch. If `attempt` throws or returns [Reply#retry], the participant may have
    /// reserved something, and [#commit()] is rejected until an attempt for the same branch
    /// succeeds. A transaction from [Transactions#join] is rolled back in that case, because the
    /// deciding application does not know of the failure.
    ///
    /// Repeat an attempt only if the participant does not join the transaction, or if it gives its
    /// own branches the same names each time. Otherwise it reserves twice.
    ///
    /// @param attempt makes the call. It sends [Call#headers()] to a remote participant, or passes
    ///     the call to a local barrier. Its exceptions are rethrown.
    /// @throws RefusedException if `attempt` returns a [Reply] other than done
    public <R, X extends Exception> R attempt(Branch branch, Attempt<R, X> attempt) throws X {
        add(branch);
        Call call = Call.of(id, branch.name(), kind, Call.Direction.TRY)
                .input(branch.input())
                .beganMillis(beganMillis);
        BranchTries ofBranch = tries.computeIfAbsent(branch.name(), name -> new BranchTries(transactions, id, name));
        ofBranch.begin();
        try {
            R result = attempt.call(call);
            if (result instanceof Reply reply && reply.outcome() != Reply.Outcome.DONE) {
                if (reply.outcome() == Reply.Outcome.REFUSED) {
                    ofBranch.refused(reply.reason());
                }
                throw new RefusedException(
                        "participant '" + branch.name() + "' of transaction '" + id + "' has not reserved: "
                                + reply.reason(),
                        null);
            }
            // Only the application that decides is sure to send a further request.
            ofBranch.succeeded(isOwner ? successes : null);
            if (!isOwner) {
                ofBranch.awaitStored();
            }
            return result;
        } catch (Throwable e) {
            if (!isOwner) {
                rollBackUnlessStored(ofBranch, branch);
            }
            throw e;
        }
    }

    /// Rolls back a joined transaction unless the cluster has stored the outcome of this `try`.
    /// Otherwise the deciding application could ignore the failure and commit.
    private void rollBackUnlessStored(BranchTries ofBranch, Branch branch) {
        try {
            ofBranch.awaitStored();
        } catch (AlthingException e) {
            rollBackQuietly("the outcome of try of branch " + branch.name() + " is unknown");
        }
    }

    private Answer<Long> decide(boolean isCommit, String reason) {
        successes.cancelTimer();
        return transactions.decide(id, isCommit, reason, successes.unstored());
    }

    private void rollBackQuietly(String reason) {
        try {
            decide(false, reason).awaitUninterruptibly();
        } catch (AlthingException e) {
            // If no decision was stored, the transaction is rolled back when it times out.
        }
    }

    /// Commits the transaction, and returns when the decision is stored. The cluster then calls the
    /// participants until each has confirmed; use [Transactions#whenOver] to wait for that.
    ///
    /// A [RefusedException] has one of these reasons:
    ///
    /// - `DECIDED`: the transaction was rolled back, because it timed out or an application that
    ///   joined it failed.
    /// - `TRY_UNKNOWN`: an application that joined has not reported the outcome of an attempt.
    ///   Nothing is decided.
    /// - No reason: one of this application's own attempts is missing or has an unknown outcome.
    ///   Nothing is decided.
    ///
    /// @throws RefusedException if the transaction cannot be committed
    /// @throws UnknownOutcomeException if the cluster did not confirm the decision. The transaction
    ///     is either committed or will be rolled back; [Transactions#describe] shows which.
    public void commit() {
        checkOwner();
        for (Branch each : branches) {
            if (kind == TransactionKind.TCC && !tries.containsKey(each.name())) {
                throw new RefusedException(
                        "transaction '" + id + "' cannot be committed, because participant '" + each.name()
                                + "' was not tried: call attempt() with this branch first, or roll back",
                        null);
            }
        }
        tries.values().forEach(BranchTries::awaitStored);
        try {
            decide(true, "").await();
            isDecided = true;
        } catch (UnknownOutcomeException e) {
            isDecided = true;
            throw new UnknownOutcomeException(
                    "whether transaction '" + id + "' is committed is unknown, because the"
                            + " cluster did not respond: read it with describe(\"" + id
                            + "\") before you repeat the work",
                    e);
        } catch (CallInterruptedException | ClientClosedException e) {
            isDecided = true;
            throw e;
        }
    }

    /// Rolls back the transaction, and returns when the decision is stored.
    ///
    /// @param reason an explanation that operators see
    public void rollback(String reason) {
        checkOwner();
        decide(false, reason).await();
        isDecided = true;
    }

    private void checkOwner() {
        if (!isOwner) {
            throw new IllegalStateException("transaction '" + id + "' is decided by the program that began it");
        }
    }

    /// Rolls back a transaction that this application began, unless it is already decided or
    /// [#commit()] had an unknown outcome. If the cluster cannot be reached, it rolls back by
    /// itself when the transaction times out.
    @Override
    public void close() {
        if (isOwner && !isDecided) {
            isDecided = true;
            rollBackQuietly("the application did not commit");
        }
    }
}
