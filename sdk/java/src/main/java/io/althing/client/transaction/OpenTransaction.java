package io.althing.client.transaction;

import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A transaction that this program decides. Closing it without a call of [#commit()] rolls it back,
/// so an exception does so, too.
///
/// ```java
/// try (OpenTransaction order = transactions.tcc()) {
///     order.attempt(stock, call -> HttpCalls.post(http, stockReserve, call));
///     order.attempt(account, call -> HttpCalls.post(http, accountFreeze, call));
///     order.commit();
/// }
/// ```
///
/// If this program fails before the decision, the cluster rolls back at the transaction's timeout.
/// Several threads may call participants at the same time.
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
    private final TransactionKind kind;
    private final boolean isOwner;
    private final Set<Branch> branches = ConcurrentHashMap.newKeySet();
    private final Map<String, BranchTries> tries = new ConcurrentHashMap<>();
    private volatile boolean isDecided;

    /// @param isOwner whether this object decides
    OpenTransaction(
            Transactions transactions, String id, TransactionKind kind, Collection<Branch> branches, boolean isOwner) {
        this.transactions = transactions;
        this.id = id;
        this.kind = kind;
        this.isOwner = isOwner;
        this.branches.addAll(branches);
    }

    public String id() {
        return id;
    }

    /// Adds a branch, so that the participant learns of the decision in any case. [#attempt] does
    /// it, too. With TCC and XA, the cluster refuses a commit until an attempt with this branch has
    /// succeeded or was refused.
    ///
    /// @throws RefusedException with the reason `DECIDED` if the time was up
    public void add(Branch branch) {
        if (!branches.contains(branch)) {
            transactions.add(id, branch).await();
            branches.add(branch);
        }
    }

    /// Adds the branch, and then calls the participant: `try` of TCC.
    ///
    /// After [Reply#refused], the transaction can be committed without this branch. After an
    /// exception of the attempt or [Reply#retry], the participant may have reserved something:
    /// [#commit()] is refused until an attempt with the same branch succeeds. A transaction from
    /// [Transactions#join] is rolled back then, because the program that decides does not know it.
    ///
    /// Repeat an attempt only if the participant does not join the transaction, or gives its branches
    /// the same names each time. Otherwise it reserves twice.
    ///
    /// @param attempt gets the call to pass on: its [Call#headers()] to a participant elsewhere, or
    ///     the call itself to a barrier in this program. If it throws an exception, so does this
    ///     method
    /// @throws RefusedException if the attempt returns a [Reply] that is not done
    public <R, X extends Exception> R attempt(Branch branch, Attempt<R, X> attempt) throws X {
        add(branch);
        Call call = Call.of(id, branch.name(), kind, Call.Direction.TRY).input(branch.input());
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
            ofBranch.succeeded();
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

    /// The program that decides may ignore the failure of its request to this one, and commit.
    private void rollBackUnlessStored(BranchTries ofBranch, Branch branch) {
        try {
            ofBranch.awaitStored();
        } catch (AlthingException e) {
            rollBackQuietly("the outcome of try of branch " + branch.name() + " is unknown");
        }
    }

    private void rollBackQuietly(String reason) {
        try {
            transactions.decide(id, false, reason).awaitUninterruptibly();
        } catch (AlthingException e) {
            // Without a decision, the timeout does it.
        }
    }

    /// Decides to commit. Returns when the decision is final; the cluster then calls the
    /// participants until each has confirmed. [Transactions#whenOver] waits for that.
    ///
    /// @throws RefusedException with the reason `DECIDED` if it was rolled back, because the time
    ///     was up or a program that joined has failed. With `TRY_UNKNOWN` if a program that
    ///     joined has not reported the outcome of an attempt, and without a reason if an own
    ///     [#attempt] is missing or its outcome is unknown: nothing is decided then
    /// @throws UnknownOutcomeException if the cluster did not confirm the decision. The transaction
    ///     is committed or will be rolled back: [Transactions#describe] tells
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
            transactions.decide(id, true, "").await();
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

    /// Decides to roll back. Returns when the decision is final.
    ///
    /// @param reason for people
    public void rollback(String reason) {
        checkOwner();
        transactions.decide(id, false, reason).await();
        isDecided = true;
    }

    private void checkOwner() {
        if (!isOwner) {
            throw new IllegalStateException("transaction '" + id + "' is decided by the program that began it");
        }
    }

    /// Rolls back, unless there is a decision, or [#commit()] had an unknown outcome. If the
    /// cluster cannot be reached, it does so itself at the transaction's timeout.
    @Override
    public void close() {
        if (isOwner && !isDecided) {
            isDecided = true;
            rollBackQuietly("the application did not commit");
        }
    }
}
