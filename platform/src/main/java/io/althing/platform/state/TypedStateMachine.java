package io.althing.platform.state;

import io.althing.platform.encoding.Schema;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state machine whose state is [Table]s and whose requests are records. Their bytes are derived
/// from their types: see [ValueCodec].
///
/// All members apply the same operations in the same order, so the methods may use only their
/// arguments: no clock, no random numbers, no I/O, no fields that change.
///
/// @param <O> the operations: a sealed interface of records, or a record that holds several of them
public abstract class TypedStateMachine<O> implements StateMachineModule {
    /// The permission for operations that only controllers send: to write every key.
    protected static final List<RangePermission> ONLY_CONTROLLERS =
            List.of(new RangePermission(RangePermission.Access.WRITE, new KeyRange(Bytes.EMPTY, null)));

    private final int number;
    private final String name;
    private final ValueCodec<O> operations;
    private final List<Table<?, ?>> tables;
    private volatile boolean isSchemaChecked;

    /// @param number see [StateMachineModule#number]
    /// @param tables all tables; their indexes are found by themselves
    protected TypedStateMachine(int number, String name, Class<O> operations, List<Table<?, ?>> tables) {
        this.number = number;
        this.name = name;
        this.operations = new ValueCodec<>(operations);
        this.tables = tables.stream()
                .flatMap(Table::withIndexes)
                .distinct()
                .sorted(Comparator.comparingInt(Table::number))
                .toList();
        for (int i = 1; i < this.tables.size(); i++) {
            Table<?, ?> table = this.tables.get(i);
            if (table.number() == this.tables.get(i - 1).number()) {
                throw new IllegalArgumentException("the tables " + this.tables.get(i - 1) + " and " + table + " of "
                        + name + " have the same number " + table.number() + ": give the newer one another");
            }
        }
        this.tables.forEach(table -> table.isListed = true);
    }

    /// Applies an operation. If this throws a [RefusalException] or returns a refusal, the changes are
    /// taken back.
    protected abstract ModuleResponse execute(O operation, Workspace keys);

    /// Returns what a caller must be allowed to do for an operation, while authentication is on.
    ///
    /// @param keys the state before the operation
    protected abstract List<RangePermission> permissionsOf(O operation, KeyspaceView keys);

    /// Returns whether controllers send this operation, so that it must not be refused for its budget: see
    /// [StateMachineModule#isOfController]. By default these are the operations that only they may send.
    protected boolean isOfController(O operation, KeyspaceView keys) {
        return permissionsOf(operation, keys).containsAll(ONLY_CONTROLLERS);
    }

    /// Returns whether the operation is refused while the store is full. One that frees space must not be.
    protected boolean takesSpace(O operation) {
        return true;
    }

    /// Returns how urgent an operation is on its way into the log. Choose [WorkClass#LIVENESS] only for
    /// operations that are cheap to apply.
    protected WorkClass workClassOf(O operation) {
        return WorkClass.ORDINARY;
    }

    /// Describes an operation for the audit log; returns null to leave it out.
    protected @Nullable AuditAction auditOf(O operation) {
        return null;
    }

    /// Checks what must hold between the rows of every state. Tests and the simulator call it.
    ///
    /// @throws IllegalStateException that names what does not hold
    protected void check(KeyspaceView keys) {}

    /// Returns the command of an operation, such as for a [Command.Batch].
    ///
    /// @throws IllegalArgumentException if a [io.althing.platform.encoding.Validated] record in it is not valid
    public final Command.ModuleRequest command(O operation) {
        if (!isSchemaChecked) {
            // A table that cannot be stored must fail here, and not when the log is applied.
            schema();
            isSchemaChecked = true;
        }
        return new Command.ModuleRequest(number, List.of(), takesSpace(operation), operations.encodeRequest(operation));
    }

    /// Returns the command of an operation for a caller, whose permissions the store checks.
    public final Command command(Caller caller, O operation) {
        return command(operation).onBehalfOf(caller, caller.origin() == null ? null : auditOf(operation));
    }

    /// Returns the operation that a command carries.
    public final O operationOf(Command.ModuleRequest request) {
        return operations.decodeRequest(request.request());
    }

    /// Returns the description of all that is stored.
    public final Schema schema() {
        var schema = new Schema(number, name, operations);
        tables.forEach(table -> table.describe(schema));
        return schema;
    }

    public final List<Table<?, ?>> tables() {
        return tables;
    }

    @Override
    public final int number() {
        return number;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final WorkClass workClass(Command.ModuleRequest request) {
        try {
            return workClassOf(operationOf(request));
        } catch (IllegalArgumentException _) {
            // Applying the request reports that it is not an operation.
            return WorkClass.ORDINARY;
        }
    }

    @Override
    public final int featureLevel(Command.ModuleRequest request) {
        return ValueCodec.levelOf(request.request());
    }

    @Override
    public final ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
        O operation = operations.decodeRequest(request.request(), keys.budget());
        Runnable undo = keys.savepoint();
        ModuleResponse response;
        try {
            response = execute(operation, keys);
        } catch (RefusalException e) {
            response = e.refusal();
        }
        if (response.isRefusal()) {
            undo.run();
        }
        return response;
    }

    @Override
    public final List<RangePermission> permissions(Command.ModuleRequest request, KeyspaceView keys) {
        return permissionsOf(operations.decodeRequest(request.request(), keys.budget()), keys);
    }

    @Override
    public final boolean isOfController(Command.ModuleRequest request, KeyspaceView keys) {
        return isOfController(operationOf(request), keys);
    }

    @Override
    public final void checkInvariants(KeyspaceView keys) {
        if (keys.count(new KeyRange(Bytes.EMPTY, null))
                != tables.stream().mapToInt(table -> table.all().count(keys)).sum()) {
            throw new IllegalStateException(name + " has rows of a table that it does not list");
        }
        tables.forEach(table -> table.check(keys, tables));
        check(keys);
    }
}
