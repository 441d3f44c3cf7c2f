package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.platform.state.Slice;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of transactions across services.
public final class TransactionsModule extends TypedStateMachine<TransactionRequest> {
    public static final int NUMBER = 7;

    @Limit(of = "branches of a transaction", per = Limit.Per.OWNER)
    public static final int BRANCHES_MAX = 1_000;

    /// The maximum number of branches of an AT transaction. It is higher than for other kinds,
    /// because Seata's clients add a branch for each local transaction.
    @Limit(of = "branches of a transaction of the kind AT, as all of Seata are", per = Limit.Per.OWNER)
    public static final int AT_BRANCHES_MAX = 10_000;

    /// The maximum number of finished transactions whose details are kept. Beyond it, the oldest are
    /// reduced to a [StoredOutcome], in groups of [TransactionReader#SURPLUS_MIN] or more.
    /// [QuickTransactions] have the same maximum of their own.
    @Limit(
            of = "finished transactions whose branches are kept",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the oldest lose their branches",
            harmless = "their ids and outcomes stay for the whole retention")
    public static final int OVER_MAX = 20_000;

    /// The number of row locks above which finished transactions lose their details early: the
    /// oldest, or those of the teams with many locks. A lock's row stays as long as these details.
    @Limit(
            of = "row locks of all transactions",
            per = Limit.Per.CLUSTER,
            beyond = "finished transactions lose their branches",
            harmless = "their ids and outcomes stay for the whole retention",
            shared = true)
    public static final int LOCKS_MAX = 200_000;

    @Limit(
            of = "time beyond `--transaction-retention` for which the cluster's barrier knows the work of a branch",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "another run with the same id can undo that work")
    static final long WORK_KEPT_MILLIS = 7 * 86_400_000L;

    public static final TransactionsModule MACHINE = new TransactionsModule();

    private TransactionsModule() {
        super(NUMBER, "transactions", TransactionRequest.class, TransactionTables.ALL);
    }

    @Override
    protected ModuleResponse execute(TransactionRequest request, Workspace keys) {
        var operations = request.operations();
        int branches = 0;
        for (TransactionOperation operation : operations) {
            branches += branches(operation);
        }
        if (Math.max(operations.size(), branches) > TransactionRequest.OPERATIONS_MAX) {
            throw TransactionRefusal.TOO_MANY.of("");
        }
        var done = new TransactionWriter(keys, request.user()).execute(operations);
        if (request.isNew()) {
            operations.forEach(each -> requireCreated(each.transaction(), keys));
        }
        return done;
    }

    private static void requireCreated(String id, Workspace keys) {
        if (!new TransactionReader(keys).isCreatedAt(id, keys.nextRevision())) {
            throw TransactionRefusal.EXISTS.because("the saga " + ScopedIds.shown(id)
                    + " was begun before, so the commit has changed nothing: give each saga an id of its own");
        }
    }

    @Override
    protected boolean isAlwaysOrdinary(Class<?> operationType) {
        return true;
    }

    /// Returns whether a request adds data. Requests that only finish transactions do not count, so
    /// they still work while the store is full.
    @Override
    protected boolean takesSpace(TransactionRequest request) {
        return request.operations().stream()
                .anyMatch(each -> each instanceof TransactionOperation.Begin
                        || each instanceof TransactionOperation.AddBranch
                        || each instanceof TransactionOperation.ReplaceInput);
    }

    /// Returns the audit record for the first operator action of a request, or null if it has none.
    @Override
    protected @Nullable AuditAction auditOf(TransactionRequest request) {
        return request.operations().stream()
                .map(operation -> auditOf(operation, request.isByHand()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable AuditAction auditOf(TransactionOperation operation, boolean isByHand) {
        return switch (operation) {
            case TransactionOperation.RetryNow(var id, var branch) ->
                new AuditAction("transaction.retry", subject(id, branch), "");
            case TransactionOperation.Resolve(var id, var branch, var reason, var _) ->
                new AuditAction("transaction.resolve", subject(id, branch), reason);
            case TransactionOperation.Decide(var id, var isCommit, var reason)
            when isByHand -> new AuditAction(isCommit ? "transaction.commit" : "transaction.rollback", id, reason);
            default -> null;
        };
    }

    private static String subject(String id, String branch) {
        return branch.isEmpty() ? id : id + "/" + branch;
    }

    private static int branches(TransactionOperation operation) {
        return operation instanceof TransactionOperation.Begin begin
                ? begin.branches().size()
                : 0;
    }

    @Override
    protected List<RangePermission> permissionsOf(TransactionRequest request, KeyspaceView keys) {
        var reader = new TransactionReader(keys);
        // Remember the applications of new transactions, because later operations of the same request may refer to
        // them.
        var applications = new TreeMap<String, String>();
        return request.operations().stream()
                .flatMap(operation -> permissions(operation, reader, applications))
                .distinct()
                .toList();
    }

    private static Stream<RangePermission> permissions(
            TransactionOperation operation, TransactionReader reader, Map<String, String> applications) {
        String id = operation.transaction();
        if (operation instanceof TransactionOperation.ReportCall || operation instanceof TransactionOperation.RunDue) {
            return ONLY_CONTROLLERS.stream();
        }
        if (operation instanceof TransactionOperation.Begin begin) {
            applications.put(id, begin.application());
        }
        var existing = reader.find(id);
        // An operation on a transaction that does not exist needs no permission, because it is refused anyway.
        var changes = Stream.concat(
                        Stream.ofNullable(applications.get(id)),
                        Stream.ofNullable(existing == null ? null : existing.application()))
                .map(application -> new RangePermission(
                        Access.WRITE, KeyRange.single(TransactionReader.permissionKey(application, id))));
        var locks =
                specs(operation).flatMap(spec -> RangePermission.writing(reader.resourceKeys(spec.locks())).stream());
        return Stream.concat(changes, Stream.concat(locks, calls(operation).flatMap(TransactionsModule::permissions)));
    }

    private static Stream<RangePermission> permissions(BranchCall call) {
        String target = call.target();
        if (target.startsWith(BranchCall.WORKER)) {
            var key = TransactionReader.workerKey(target.substring(BranchCall.WORKER.length()));
            return Stream.of(new RangePermission(Access.READ, KeyRange.single(key)));
        }
        if (target.startsWith(BranchCall.TOPIC)) {
            // Require the same permission as for sending a message to the topic.
            var key = Bytes.utf8("topic/" + target.substring(BranchCall.TOPIC.length()));
            return Stream.of(new RangePermission(Access.WRITE, KeyRange.single(key)));
        }
        return Stream.empty();
    }

    /// Returns the calls that an operation defines: its check call, and the calls of the branches
    /// that it adds.
    private static Stream<BranchCall> calls(TransactionOperation operation) {
        BranchCall check = operation instanceof TransactionOperation.Begin begin ? begin.check() : null;
        return Stream.concat(Stream.ofNullable(check), specs(operation).flatMap(TransactionsModule::calls));
    }

    /// Returns the branches that an operation adds.
    private static Stream<BranchSpec> specs(TransactionOperation operation) {
        return switch (operation) {
            case TransactionOperation.Begin begin -> begin.branches().stream();
            case TransactionOperation.AddBranch add -> Stream.of(add.branch());
            default -> Stream.empty();
        };
    }

    private static Stream<BranchCall> calls(BranchSpec branch) {
        return Stream.of(branch.forward(), branch.backward()).filter(Objects::nonNull);
    }

    @Override
    protected void check(KeyspaceView keys) {
        new TransactionInvariants(keys).check();
    }

    /// Returns the rows of the row locks whose names have a prefix. Most of these locks are free.
    public static Slice<String, String> rowsOfLocks(String prefix) {
        return TransactionTables.LOCKS.startingWith(prefix);
    }
}
