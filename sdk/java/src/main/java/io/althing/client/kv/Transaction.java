package io.althing.client.kv;

import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;

/// Operations that are applied together, at one revision, depending on conditions:
///
/// ```java
/// kv.commit(Transaction.when(Condition.absent("leader"))
///         .then(Put.of("leader", "me").withLease(lease.id()))
///         .otherwise(Get.key("leader")))
/// ```
///
/// Immutable: it can be stored, committed several times, and nested in another transaction. By
/// default servers allow 128 operations per branch, and one write per key.
///
/// @param conditions empty means that they hold
/// @param then operations if all conditions hold
/// @param otherwise operations if not
public record Transaction(List<Condition> conditions, List<Operation> then, List<Operation> otherwise)
        implements Operation {
    public Transaction {
        conditions = List.copyOf(conditions);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
    }

    /// Returns a transaction with these conditions and no operations yet.
    public static Transaction when(Condition... conditions) {
        return when(List.of(conditions));
    }

    public static Transaction when(List<Condition> conditions) {
        return new Transaction(conditions, List.of(), List.of());
    }

    /// Returns a transaction that applies these operations unconditionally.
    public static Transaction of(Operation... operations) {
        return when().then(operations);
    }

    /// Returns a copy that applies these operations if all conditions hold. They replace the
    /// operations of an earlier call.
    public Transaction then(Operation... operations) {
        return then(List.of(operations));
    }

    public Transaction then(List<Operation> operations) {
        return new Transaction(conditions, operations, otherwise);
    }

    /// Returns a copy that applies these operations if any condition does not hold. They replace
    /// the operations of an earlier call.
    public Transaction otherwise(Operation... operations) {
        return new Transaction(conditions, then, List.of(operations));
    }

    TxnRequest toWire() {
        TxnRequest.Builder wire = TxnRequest.newBuilder();
        conditions.forEach(each -> wire.addCompare(each.toWire()));
        then.forEach(each -> wire.addSuccess(wrapped(each)));
        otherwise.forEach(each -> wire.addFailure(wrapped(each)));
        return wire.build();
    }

    boolean isReadOnly() {
        return then.stream().allMatch(Transaction::isRead) && otherwise.stream().allMatch(Transaction::isRead);
    }

    private static boolean isRead(Operation operation) {
        return operation instanceof Get || (operation instanceof Transaction nested && nested.isReadOnly());
    }

    private static RequestOp wrapped(Operation operation) {
        RequestOp.Builder wire = RequestOp.newBuilder();
        if (operation instanceof Get get) {
            wire.setRequestRange(get.toWire());
        } else if (operation instanceof Put put) {
            wire.setRequestPut(put.toWire());
        } else if (operation instanceof Delete delete) {
            wire.setRequestDeleteRange(delete.toWire());
        } else {
            wire.setRequestTxn(((Transaction) operation).toWire());
        }
        return wire.build();
    }
}
