package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.TransactionResponse.Reason;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Executes operations. Each makes its checks before it changes anything, but for a
/// [TransactionOperation.Begin] with several branches: the module takes back what that has changed.
final class TransactionWriter {
    private final Workspace keys;
    private final String user;
    private final TransactionLog log;
    private final BranchScheduler scheduler;
    private final CallReports reports;
    private final SagaReports sagas;

    TransactionWriter(Workspace keys, String user, long nowMillis) {
        this.keys = keys;
        this.user = user;
        this.log = new TransactionLog(keys, nowMillis);
        this.scheduler = new BranchScheduler(log);
        this.reports = new CallReports(keys, log, scheduler);
        this.sagas = new SagaReports(log, scheduler);
    }

    void execute(TransactionOperation operation) throws RefusalException {
        switch (operation) {
            case TransactionOperation.Begin begin -> begin(begin);
            case TransactionOperation.AddBranch(var id, var spec, var isReported) -> {
                var transaction = undecided(id);
                if (transaction.isSeataSaga()) {
                    throw new RefusalException(Reason.WRONG_KIND, "branches of other modes, as it is a saga of Seata");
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
            case TransactionOperation.RunDue(var deleteBeforeMillis) ->
                new DueWork(keys, log, scheduler).run(deleteBeforeMillis);
            case TransactionOperation.RetryNow(var id, var branch) -> reports.retryNow(log.transaction(id), branch);
            case TransactionOperation.Resolve(var id, var branch, var reason) -> {
                var transaction = log.transaction(id);
                reports.resolve(transaction, log.branch(transaction, branch), user, reason);
            }
            case TransactionOperation.EnterBarrier enter -> enterBarrier(enter);
        }
    }

    private TransactionEntry undecided(String id) throws RefusalException {
        var transaction = log.transaction(id);
        if (transaction.state != TransactionState.ACTIVE) {
            throw new RefusalException(Reason.DECIDED, id);
        }
        return transaction;
    }

    private void begin(TransactionOperation.Begin begin) throws RefusalException {
        var existing = log.reader.entry(begin.transaction());
        if (existing != null) {
            if (!isSame(existing, begin)) {
                throw new RefusalException(Reason.EXISTS, begin.transaction());
            }
            return;
        }
        long deadline = begin.timeoutMillis() == 0 ? 0 : log.nowMillis() + begin.timeoutMillis();
        var transaction = new TransactionEntry(new Transaction(
                begin.transaction(),
                begin.kind(),
                TransactionState.ACTIVE,
                begin.application(),
                user,
                log.nowMillis(),
                deadline,
                begin.retry(),
                begin.check(),
                0,
                0,
                0,
                0,
                ""));
        for (BranchSpec spec : begin.branches()) {
            addBranch(transaction, spec, false);
        }
        if (begin.isSubmitted()) {
            scheduler.decide(transaction, true, "");
        } else {
            transaction.checkMillis = begin.check() == null ? 0 : deadline;
            log.save(transaction);
        }
    }

    /// Whether the transaction was begun by this request, sent before.
    private boolean isSame(TransactionEntry existing, TransactionOperation.Begin begin) throws RefusalException {
        var stored = existing.stored();
        long timeoutMillis = stored.deadlineMillis() == 0 ? 0 : stored.deadlineMillis() - stored.beganMillis();
        if (stored.kind() != begin.kind()
                || !stored.application().equals(begin.application())
                || !stored.user().equals(user)
                || timeoutMillis != begin.timeoutMillis()
                || !stored.retry().equals(begin.retry())
                || begin.isSubmitted() && existing.state == TransactionState.ACTIVE) {
            return false;
        }
        for (BranchSpec spec : begin.branches()) {
            var branch = log.reader.branch(existing, spec.name());
            if (branch == null || !log.reader.spec(existing, branch.number).equals(spec)) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether it is new.
    private boolean addBranch(TransactionEntry transaction, BranchSpec spec, boolean isReported)
            throws RefusalException {
        var existing = log.reader.branch(transaction, spec.name());
        if (existing != null) {
            if (!log.reader.spec(transaction, existing.number).equals(spec)) {
                throw new RefusalException(Reason.EXISTS, spec.name());
            }
            return false;
        }
        if (transaction.branches == TransactionsModule.BRANCHES_MAX) {
            throw new RefusalException(Reason.TOO_MANY, transaction.id());
        }
        checkLocks(transaction, spec.locks());
        var before = before(transaction, spec);
        int number = ++transaction.branches;
        for (BranchEntry each : before) {
            each.after.add(number);
            log.save(transaction, each);
        }
        spec.locks().forEach(lock -> keys.put(TransactionKeys.lock(lock), Bytes.utf8(transaction.id())));
        var numbers = before.stream().map(each -> each.number).toList();
        var branch = BranchEntry.of(number, spec, numbers);
        branch.stage = isReported && transaction.hasTries() ? Stage.TRYING : Stage.IDLE;
        log.save(transaction, branch);
        keys.put(TransactionKeys.part(transaction.id(), TransactionKeys.SPEC, number), RecordCodec.encode(spec));
        keys.put(TransactionKeys.branchName(transaction.id(), spec.name()), TransactionKeys.numberValue(number));
        return true;
    }

    private List<BranchEntry> before(TransactionEntry transaction, BranchSpec spec) throws RefusalException {
        if (transaction.stored().kind() == TransactionKind.AT) {
            int last = transaction.branches;
            return last == 0 ? List.of() : List.of(log.reader.branch(transaction, last));
        }
        if (!transaction.isSaga() && !spec.after().isEmpty()) {
            throw new RefusalException(Reason.WRONG_KIND, "`after`, which orders the steps of a saga");
        }
        var before = new ArrayList<BranchEntry>();
        for (String name : spec.after()) {
            var branch = log.reader.branch(transaction, name);
            if (branch == null) {
                throw new RefusalException(Reason.WRONG_ORDER, name);
            }
            if (branch.after.size() == BranchSpec.LINKS_MAX) {
                throw new RefusalException(Reason.TOO_MANY, name);
            }
            before.add(branch);
        }
        return before;
    }

    private void checkLocks(TransactionEntry transaction, List<String> locks) throws RefusalException {
        for (String lock : locks) {
            var owner = log.reader.lockOwner(lock);
            if (owner != null && !owner.id().equals(transaction.id())) {
                throw new RefusalException(
                        owner.state() == TransactionState.ACTIVE ? Reason.LOCKED : Reason.LOCKED_BY_ROLLBACK, lock);
            }
        }
    }

    private void reportTry(TransactionOperation.ReportTry report) throws RefusalException {
        var transaction = log.transaction(report.transaction());
        var branch = log.branch(transaction, report.branch());
        if (transaction.state == TransactionState.ACTIVE) {
            branch.stage = Stage.IDLE;
            branch.tried = report.isDone() ? TryState.DONE : TryState.FAILED;
            branch.answer = report.answer();
            log.save(transaction, branch);
        }
    }

    private void replaceInput(TransactionEntry transaction, String name, Bytes input) throws RefusalException {
        var branch = log.branch(transaction, name);
        if (transaction.state == TransactionState.ACTIVE) {
            var spec = log.reader.spec(transaction, branch.number);
            var replaced = new BranchSpec(name, spec.after(), spec.forward(), spec.backward(), input, spec.locks());
            keys.put(
                    TransactionKeys.part(transaction.id(), TransactionKeys.SPEC, branch.number),
                    RecordCodec.encode(replaced));
        }
    }

    private void decide(TransactionEntry transaction, boolean isCommit, String reason) throws RefusalException {
        boolean isPossible = switch (transaction.state) {
            case ACTIVE -> true;
            case COMMITTING -> isCommit || transaction.isSaga() || transaction.isSeataSaga();
            case COMMITTED -> isCommit;
            case ROLLING_BACK, ROLLED_BACK -> !isCommit;
        };
        if (!isPossible) {
            throw new RefusalException(Reason.DECIDED, transaction.id());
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

    /// To confirm a branch without a report could use what was never reserved, and to leave it out
    /// would commit only a part of the transaction.
    private void requireReports(TransactionEntry transaction) throws RefusalException {
        for (int number = 1; number <= transaction.branches; number++) {
            var branch = log.reader.branch(transaction, number);
            if (branch.stage == Stage.TRYING) {
                throw new RefusalException(Reason.TRY_UNKNOWN, branch.name);
            }
        }
    }

    /// Repeated calls are recognised by the key of their action, and calls that come after a rollback
    /// by the state of the transaction, which is why an undo without anything to undo leaves no trace.
    private void enterBarrier(TransactionOperation.EnterBarrier enter) throws RefusalException {
        var transaction = log.transaction(enter.transaction());
        var branch = log.branch(transaction, enter.branch());
        var key = TransactionKeys.barrier(transaction.id(), branch.number, enter.action());
        if (keys.get(key) != null) {
            throw new RefusalException(Reason.ALREADY_DONE, enter.action());
        }
        boolean isRolledBack =
                transaction.state == TransactionState.ROLLING_BACK || transaction.state == TransactionState.ROLLED_BACK;
        if (enter.isUndo() && transaction.state == TransactionState.ACTIVE) {
            throw new RefusalException(Reason.NOT_DUE, enter.branch());
        }
        if (enter.isUndo() != isRolledBack) {
            throw new RefusalException(Reason.TOO_LATE, transaction.id());
        }
        boolean needsWork = enter.isUndo() || transaction.hasTries() && transaction.state != TransactionState.ACTIVE;
        if (needsWork && keys.count(TransactionKeys.barriers(transaction.id(), branch.number)) == 0) {
            throw new RefusalException(enter.isUndo() ? Reason.NOTHING_TO_UNDO : Reason.NOT_TRIED, enter.branch());
        }
        keys.put(key, Bytes.EMPTY);
    }
}
