package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BARRIER;
import static io.althing.feature.transactions.state.TransactionTables.LOCKS;
import static io.althing.feature.transactions.state.TransactionTables.NUMBERS;
import static io.althing.feature.transactions.state.TransactionTables.WORK;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.TransactionTables.BarrierEntry;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Executes the operations of one request.
final class TransactionWriter {
    /// A branch may always enter this many actions into the barrier, so that it can finish. Clients
    /// choose the names of actions, so the quota must limit further ones.
    private static final int ACTIONS_WHILE_FULL = 4;

    private final Workspace keys;
    private final String user;
    private final TransactionLog log;
    private final BranchScheduler scheduler;
    private final CallReports reports;
    private final SagaReports sagas;

    /// The response for the last [TransactionOperation.Begin]. Its revision is 0 unless the
    /// operation was a repetition.
    private TransactionRequest.Done begun = new TransactionRequest.Done(0, 0);

    TransactionWriter(Workspace keys, String user) {
        this.keys = keys;
        this.user = user;
        this.log = new TransactionLog(keys);
        this.scheduler = new BranchScheduler(log);
        this.reports = new CallReports(keys, log, scheduler);
        this.sagas = new SagaReports(log, scheduler);
    }

    /// Executes the operations in order. Those that follow each other and change the same
    /// transaction share one write of its row.
    TransactionRequest.Done execute(List<TransactionOperation> operations) {
        for (int from = 0, to = 0; from < operations.size(); from = to) {
            var first = operations.get(from);
            while (to < operations.size() && operations.get(to).transaction().equals(first.transaction())) {
                to++;
            }
            var group = operations.subList(from, to);
            if (first instanceof TransactionOperation.ReportCall) {
                keys.runOnAccount(accountOf(first.transaction()), () -> executeAndFlush(group));
            } else {
                executeAndFlush(group);
            }
        }
        boolean isRepetition = operations.size() == 1 && begun.revision() != 0;
        return isRepetition ? begun : new TransactionRequest.Done(keys.revision(), begun.beganMillis());
    }

    private void executeAndFlush(List<TransactionOperation> operations) {
        operations.forEach(this::execute);
        log.flush();
    }

    private void execute(TransactionOperation operation) {
        switch (operation) {
            case TransactionOperation.Begin begin -> begin(begin);
            case TransactionOperation.AddBranch(var id, var spec, var isReported) -> {
                var transaction = undecided(id);
                if (transaction.isSeataSaga()) {
                    throw TransactionRefusal.WRONG_KIND.of("branches of other modes, as it is a saga of Seata");
                }
                if (addBranch(transaction, spec, isReported)) {
                    log.save(transaction);
                }
            }
            case TransactionOperation.ReportTry report -> reportTry(report);
            case TransactionOperation.ReplaceInput(var id, var branch, var input) ->
                replaceInput(log.transaction(id), branch, input);
            case TransactionOperation.Decide(var id, var isCommit, var reason) ->
                decide(log.transaction(id), isCommit, reason);
            case TransactionOperation.ReportSaga(var id, var state, var reason) ->
                sagas.report(log.transaction(id), state, reason);
            case TransactionOperation.ReportCall report -> reports.report(report);
            case TransactionOperation.RunDue(var keepMillis, var overMax) ->
                new DueTransactions(keys, log, scheduler)
                        .run(keepMillis, overMax == 0 ? TransactionsModule.OVER_MAX : overMax);
            case TransactionOperation.RetryNow(var id, var branch) -> reports.retryNow(log.transaction(id), branch);
            case TransactionOperation.Resolve(var id, var branch, var reason, var isUndo) -> {
                var transaction = log.transaction(id);
                reports.resolve(transaction, log.branch(transaction, branch), user, reason, isUndo);
            }
            case TransactionOperation.EnterBarrier enter -> enterBarrier(enter);
        }
    }

    /// Returns the account of the user who began a transaction. It is charged for storing the
    /// answers of the participants.
    private long accountOf(String transaction) {
        return log.reader.accountOf(transaction);
    }

    private TransactionEntry undecided(String id) {
        var transaction = log.transaction(id);
        if (transaction.state != TransactionState.ACTIVE) {
            throw TransactionRefusal.DECIDED.of(id);
        }
        return transaction;
    }

    private void begin(TransactionOperation.Begin begin) {
        var existing = log.find(begin.transaction());
        if (existing != null) {
            var first = new FirstRequest(log.reader, existing);
            if (!first.isRepeatedBy(user, begin)) {
                throw TransactionRefusal.EXISTS.of(begin.transaction());
            }
            begun = new TransactionRequest.Done(
                    first.revision(), existing.stored().beganMillis());
            return;
        }
        long deadline = begin.timeoutMillis() == 0 ? 0 : log.time().dates().after(begin.timeoutMillis());
        String team = keys.hasShares() ? keys.auth().ownerOfName(begin.application()) : "";
        var transaction = new TransactionEntry(
                new Transaction(
                        begin.transaction(),
                        begin.kind(),
                        TransactionState.ACTIVE,
                        begin.application(),
                        user,
                        deadline == 0 ? log.calendarMillis() : deadline - begin.timeoutMillis(),
                        deadline,
                        begin.retry(),
                        begin.check(),
                        0,
                        0,
                        0,
                        0,
                        ""),
                begin.distinctBranches().size(),
                begin.isSubmitted(),
                team,
                QuickTransactions.placeOfNew(keys, begin, team));
        begun = new TransactionRequest.Done(0, transaction.stored().beganMillis());
        for (BranchSpec spec : begin.branches()) {
            addBranch(transaction, spec, false);
        }
        if (begin.isSubmitted()) {
            scheduler.decide(transaction, true, "");
        } else {
            transaction.checkMillis = begin.check() == null || deadline == 0 ? 0 : log.timeAfter(begin.timeoutMillis());
            log.save(transaction);
        }
    }

    /// Adds a branch. Returns false if the transaction already has an identical branch.
    private boolean addBranch(TransactionEntry transaction, BranchSpec spec, boolean isReported) {
        var existing = log.reader.branch(transaction, spec.name());
        if (existing != null) {
            // A retry must have the same `isReported` as the first request. While the outcome of `try` is unknown,
            // the stage TRYING shows that the first request has set it.
            boolean isReportNew = isReported
                    && transaction.hasTries()
                    && existing.tried == TryState.UNKNOWN
                    && existing.stage != Stage.TRYING;
            if (isReportNew || !log.reader.spec(transaction, existing).equals(spec)) {
                throw TransactionRefusal.EXISTS.of(spec.name());
            }
            return false;
        }
        boolean mayHaveMore = transaction.stored().kind() == TransactionKind.AT;
        if (transaction.branches
                >= (mayHaveMore ? TransactionsModule.AT_BRANCHES_MAX : TransactionsModule.BRANCHES_MAX)) {
            throw TransactionRefusal.TOO_MANY.of(transaction.id());
        }
        checkLocks(transaction, spec.locks());
        var before = before(transaction, spec);
        int number = ++transaction.branches;
        for (BranchEntry each : before) {
            each.after.add(number);
            log.save(transaction, each);
        }
        spec.locks().forEach(lock -> LOCKS.put(keys, lock, transaction.id()));
        var numbers = before.stream().map(each -> each.number).toList();
        var stage = isReported && transaction.hasTries() ? Stage.TRYING : Stage.IDLE;
        var times = BranchTimes.added(log.calendarMillis());
        log.save(transaction, BranchEntry.of(transaction.team, number, spec, numbers, stage, times), spec);
        if (number > StoredTransaction.BRANCHES_MAX) {
            NUMBERS.put(keys, new CallKey(transaction.id(), spec.name()), number);
        }
        return true;
    }

    private List<BranchEntry> before(TransactionEntry transaction, BranchSpec spec) {
        if (transaction.stored().kind() == TransactionKind.AT) {
            int last = transaction.branches;
            return last == 0 ? List.of() : List.of(log.reader.branch(transaction, last));
        }
        if (!transaction.isSaga() && !spec.after().isEmpty()) {
            throw TransactionRefusal.WRONG_KIND.of("`after`, which orders the steps of a saga");
        }
        var before = new ArrayList<BranchEntry>();
        for (String name : spec.after()) {
            var branch = log.reader.branch(transaction, name);
            if (branch == null) {
                throw TransactionRefusal.WRONG_ORDER.of(name);
            }
            if (branch.after.size() == BranchSpec.LINKS_MAX) {
                throw TransactionRefusal.TOO_MANY.of(name);
            }
            before.add(branch);
        }
        return before;
    }

    private void checkLocks(TransactionEntry transaction, List<String> locks) {
        for (String lock : locks) {
            var owner = log.reader.lockOwner(lock);
            if (owner != null && !owner.id().equals(transaction.id())) {
                boolean isActive = owner.state() == TransactionState.ACTIVE;
                throw (isActive ? TransactionRefusal.LOCKED : TransactionRefusal.LOCKED_BY_ROLLBACK).of(lock);
            }
        }
    }

    private void reportTry(TransactionOperation.ReportTry report) {
        var transaction = log.transaction(report.transaction());
        if (transaction.outcome != null) {
            return;
        }
        var branch = log.branch(transaction, report.branch());
        if (transaction.state == TransactionState.ACTIVE) {
            branch.stage = Stage.IDLE;
            branch.tried = report.isDone() ? TryState.DONE : TryState.FAILED;
            branch.answer = report.answer();
            log.save(transaction, branch);
        }
    }

    private void replaceInput(TransactionEntry transaction, String name, Bytes input) {
        var branch = log.branch(transaction, name);
        if (transaction.state == TransactionState.ACTIVE) {
            var spec = log.reader.spec(transaction, branch);
            var replaced = new BranchSpec(name, spec.after(), spec.forward(), spec.backward(), input, spec.locks());
            log.save(transaction, branch, replaced);
        }
    }

    private void decide(TransactionEntry transaction, boolean isCommit, String reason) {
        boolean isPossible = switch (transaction.state) {
            case ACTIVE -> true;
            case COMMITTING -> isCommit || transaction.isSaga() || transaction.isSeataSaga();
            case COMMITTED -> isCommit;
            case ROLLING_BACK, ROLLED_BACK -> !isCommit;
        };
        if (!isPossible) {
            throw TransactionRefusal.DECIDED.of(transaction.id());
        }
        if (transaction.state == TransactionState.ACTIVE && isCommit && transaction.hasTries()) {
            requireReports(transaction);
        }
        if (transaction.isSeataSaga()) {
            sagas.report(transaction, isCommit ? TransactionState.COMMITTING : TransactionState.ROLLING_BACK, reason);
        } else if (transaction.state == TransactionState.ACTIVE
                || transaction.state == TransactionState.COMMITTING && !isCommit) {
            scheduler.decide(transaction, isCommit, reason);
        }
    }

    /// Refuses a commit while the `try` of a branch is unreported. Confirming that branch could use
    /// something that was never reserved, and skipping it would commit only a part of the
    /// transaction.
    private void requireReports(TransactionEntry transaction) {
        for (int number = 1; number <= transaction.branches; number++) {
            var branch = log.reader.branch(transaction, number);
            if (branch.stage == Stage.TRYING) {
                throw TransactionRefusal.TRY_UNKNOWN.of(branch.name);
            }
        }
    }

    /// Records an action in the barrier, or refuses it. A repeated call is recognised by the row of
    /// its action. A call that arrives after a rollback is recognised by the state of the
    /// transaction, so an undo with nothing to undo needs no row.
    private void enterBarrier(TransactionOperation.EnterBarrier enter) {
        var transaction = log.transaction(enter.transaction());
        var branch = log.branch(transaction, enter.branch());
        var key = new BarrierEntry(transaction.branchId(branch.number), enter.action());
        if (BARRIER.contains(keys, key)) {
            throw TransactionRefusal.ALREADY_DONE.of(enter.action());
        }
        boolean isRolledBack =
                transaction.state == TransactionState.ROLLING_BACK || transaction.state == TransactionState.ROLLED_BACK;
        if (enter.isUndo() && transaction.state == TransactionState.ACTIVE) {
            throw TransactionRefusal.NOT_DUE.of(enter.branch());
        }
        if (enter.isUndo() != isRolledBack) {
            throw TransactionRefusal.TOO_LATE.of(transaction.id());
        }
        if (log.reader.keepsOutcomes()) {
            recordWork(transaction, key, enter);
            if (keys.isGrowthLimited() && BARRIER.where(key.branch()).count(keys) >= ACTIONS_WHILE_FULL) {
                keys.useQuotaReserve();
            }
        }
        boolean needsWork = enter.isUndo() || transaction.hasTries() && transaction.state != TransactionState.ACTIVE;
        if (needsWork && BARRIER.where(key.branch()).isEmpty(keys)) {
            throw (enter.isUndo() ? TransactionRefusal.NOTHING_TO_UNDO : TransactionRefusal.NOT_TRIED)
                    .of(enter.branch());
        }
        BARRIER.add(keys, key);
        log.makeOrdinary(transaction);
    }

    /// Records the work of a branch beyond the end of its transaction, or refuses the action if an
    /// earlier run with this id has done the work. The current run then gets no entry in the
    /// barrier, and so has nothing to undo.
    private void recordWork(TransactionEntry transaction, BarrierEntry entry, TransactionOperation.EnterBarrier enter) {
        var key = new TransactionTables.WorkKey(transaction.stored().application(), transaction.id(), enter.branch());
        var earlier = BARRIER.where(entry.branch()).isEmpty(keys) ? WORK.table().get(keys, key) : null;
        if (earlier == null) {
            WORK.table().put(keys, key, new TransactionTables.Work(log.calendarMillis(), enter.isUndo()));
        } else if (!enter.isUndo()) {
            throw earlier.isUndone()
                    ? TransactionRefusal.TOO_LATE.of(transaction.id())
                    : TransactionRefusal.ALREADY_DONE.of(enter.action());
        }
    }
}
