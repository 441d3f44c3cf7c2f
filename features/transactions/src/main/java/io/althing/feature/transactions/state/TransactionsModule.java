package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The state machine of transactions across services.
public final class TransactionsModule implements StateMachineModule {
    public static final int NUMBER = 7;

    public static final int BRANCHES_MAX = 1_000;

    /// How many transactions that are over are kept; the oldest ones are deleted.
    public static final int OVER_MAX = 20_000;

    /// Row locks stay until their transaction is deleted. With more of them, those that are over are
    /// deleted at once, the oldest first: members have all keys in memory.
    public static final int LOCKS_MAX = 200_000;

    /// Members send their own requests as root.
    private static final RangePermission ALL_KEYS = new RangePermission(Access.WRITE, new KeyRange(Bytes.EMPTY, null));

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public TransactionResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        var request = TransactionCodec.decode(moduleRequest);
        var operations = request.operations();
        int branches =
                operations.stream().mapToInt(TransactionsModule::branches).sum();
        if (Math.max(operations.size(), branches) > TransactionRequest.OPERATIONS_MAX) {
            return new TransactionResponse.Refused(
                    TransactionResponse.Reason.TOO_MANY, operations.size() - 1, "operations");
        }
        var savepoint = operations.size() > 1 || branches > 1 ? keys.savepoint() : null;
        var writer = new TransactionWriter(keys, request.user(), keys.timeMillis(request.nowMillis()));
        for (int i = 0; i < operations.size(); i++) {
            try {
                writer.execute(operations.get(i));
            } catch (RefusalException e) {
                if (savepoint != null) {
                    savepoint.run();
                }
                return e.response(i);
            }
        }
        return new TransactionResponse.Done(keys.revision());
    }

    private static int branches(TransactionOperation operation) {
        return operation instanceof TransactionOperation.Begin begin
                ? begin.branches().size()
                : 0;
    }

    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        var reader = new TransactionReader(keys);
        // Operations of the same request may follow on a new transaction.
        var applications = new TreeMap<String, String>();
        return TransactionCodec.decode(moduleRequest).operations().stream()
                .flatMap(operation -> permissions(operation, reader, applications))
                .distinct()
                .toList();
    }

    private static Stream<RangePermission> permissions(
            TransactionOperation operation, TransactionReader reader, Map<String, String> applications) {
        String id = operation.transaction();
        if (operation instanceof TransactionOperation.ReportCall || operation instanceof TransactionOperation.RunDue) {
            return Stream.of(ALL_KEYS);
        }
        if (operation instanceof TransactionOperation.Begin begin) {
            applications.put(id, begin.application());
        }
        var existing = reader.find(id);
        // One that does not exist needs none: the request is refused.
        var changes = Stream.concat(
                        Stream.ofNullable(applications.get(id)),
                        Stream.ofNullable(existing == null ? null : existing.application()))
                .map(application -> new RangePermission(
                        Access.WRITE, KeyRange.single(TransactionReader.permissionKey(application, id))));
        return Stream.concat(changes, calls(operation).flatMap(TransactionsModule::permissions));
    }

    private static Stream<RangePermission> permissions(BranchCall call) {
        String target = call.target();
        if (target.startsWith(BranchCall.WORKER)) {
            var key = TransactionReader.workerKey(target.substring(BranchCall.WORKER.length()));
            return Stream.of(new RangePermission(Access.READ, KeyRange.single(key)));
        }
        if (target.startsWith(BranchCall.TOPIC)) {
            // As to send a message there.
            var key = Bytes.utf8("topic/" + target.substring(BranchCall.TOPIC.length()));
            return Stream.of(new RangePermission(Access.WRITE, KeyRange.single(key)));
        }
        return Stream.empty();
    }

    /// The calls that an operation asks for.
    private static Stream<BranchCall> calls(TransactionOperation operation) {
        return switch (operation) {
            case TransactionOperation.Begin begin ->
                Stream.concat(
                        Stream.ofNullable(begin.check()),
                        begin.branches().stream().flatMap(TransactionsModule::calls));
            case TransactionOperation.AddBranch add -> calls(add.branch());
            default -> Stream.empty();
        };
    }

    private static Stream<BranchCall> calls(BranchSpec branch) {
        return Stream.of(branch.forward(), branch.backward()).filter(Objects::nonNull);
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new TransactionInvariants(keys).check();
    }
}
