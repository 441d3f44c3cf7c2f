package io.althing.protocol.etcd.message;

import com.google.protobuf.ByteString;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/// Converts etcd's requests to commands and queries. Invalid requests are refused here, before
/// anything is proposed.
public final class EtcdRequests {
    static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    private EtcdRequests() {}

    /// Converts etcd's `key` and `range_end` into a range. An empty `end` selects only `key`. An
    /// `end` of one zero byte selects all keys from `key` on.
    public static KeyRange range(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return KeyRange.single(ByteStrings.toBytes(key));
        }
        return new KeyRange(ByteStrings.toBytes(key), end.equals(ZERO) ? null : ByteStrings.toBytes(end));
    }

    public static RangeQuery query(RangeRequest request) {
        if (request.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        return new RangeQuery(
                range(request.getKey(), request.getRangeEnd()),
                request.getLimit(),
                request.getRevision(),
                order(request),
                target(request),
                request.getKeysOnly(),
                request.getCountOnly(),
                request.getMinModRevision(),
                request.getMaxModRevision(),
                request.getMinCreateRevision(),
                request.getMaxCreateRevision());
    }

    private static RangeQuery.Order order(RangeRequest request) {
        return switch (request.getSortOrder()) {
            case NONE -> RangeQuery.Order.NONE;
            case ASCEND -> RangeQuery.Order.ASCEND;
            case DESCEND -> RangeQuery.Order.DESCEND;
            case UNRECOGNIZED -> throw EtcdErrors.invalidSortOption();
        };
    }

    private static RangeQuery.Target target(RangeRequest request) {
        return switch (request.getSortTarget()) {
            case KEY -> RangeQuery.Target.KEY;
            case VERSION -> RangeQuery.Target.VERSION;
            case CREATE -> RangeQuery.Target.CREATE;
            case MOD -> RangeQuery.Target.MOD;
            case VALUE -> RangeQuery.Target.VALUE;
            case UNRECOGNIZED -> throw EtcdErrors.invalidSortOption();
        };
    }

    public static Command.Put put(PutRequest request) {
        if (request.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw EtcdErrors.valueProvided();
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw EtcdErrors.leaseProvided();
        }
        return new Command.Put(
                ByteStrings.toBytes(request.getKey()),
                ByteStrings.toBytes(request.getValue()),
                request.getLease(),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    public static Command.DeleteRange delete(DeleteRangeRequest request) {
        if (request.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        return new Command.DeleteRange(range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    /// Validates and converts a transaction, including its nested transactions.
    ///
    /// @param operationsMax how many operations are still allowed at this nesting depth
    public static Command.Transaction transaction(TxnRequest request, int operationsMax) {
        int most = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (most > operationsMax) {
            throw EtcdErrors.tooManyOperations();
        }
        List<KeyCondition> conditions = new ArrayList<>(request.getCompareCount());
        for (io.etcd.jetcd.api.Compare compare : request.getCompareList()) {
            conditions.add(compare(compare));
        }
        return new Command.Transaction(
                conditions,
                operations(request.getSuccessList(), operationsMax - most),
                operations(request.getFailureList(), operationsMax - most));
    }

    private static List<KeyOperation> operations(List<RequestOp> requests, int operationsMax) {
        List<KeyOperation> operations = new ArrayList<>(requests.size());
        for (RequestOp request : requests) {
            operations.add(
                    switch (request.getRequestCase()) {
                        case REQUEST_RANGE -> query(request.getRequestRange());
                        case REQUEST_PUT -> put(request.getRequestPut());
                        case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
                        case REQUEST_TXN -> transaction(request.getRequestTxn(), operationsMax);
                        case REQUEST_NOT_SET -> throw RequestErrors.keyNotFound();
                    });
        }
        return operations;
    }

    private static KeyCondition compare(io.etcd.jetcd.api.Compare compare) {
        if (compare.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        KeyCondition.Target target = target(compare);
        KeyCondition.Relation relation = switch (compare.getResult()) {
            case EQUAL -> KeyCondition.Relation.EQUAL;
            case GREATER -> KeyCondition.Relation.GREATER;
            case LESS -> KeyCondition.Relation.LESS;
            case NOT_EQUAL -> KeyCondition.Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw EtcdErrors.invalidCompare();
        };
        // If the client set a field that does not match the target, the operand is zero or empty.
        long number = switch (target) {
            case VERSION -> compare.getVersion();
            case CREATE -> compare.getCreateRevision();
            case MOD -> compare.getModRevision();
            case LEASE -> NewerFields.lease(compare);
            case VALUE -> 0;
        };
        Bytes value = target == KeyCondition.Target.VALUE ? ByteStrings.toBytes(compare.getValue()) : Bytes.EMPTY;
        return new KeyCondition(range(compare.getKey(), compare.getRangeEnd()), target, relation, number, value);
    }

    private static KeyCondition.Target target(io.etcd.jetcd.api.Compare compare) {
        if (NewerFields.isLeaseTarget(compare)) {
            return KeyCondition.Target.LEASE;
        }
        return switch (compare.getTarget()) {
            case VERSION -> KeyCondition.Target.VERSION;
            case CREATE -> KeyCondition.Target.CREATE;
            case MOD -> KeyCondition.Target.MOD;
            case VALUE -> KeyCondition.Target.VALUE;
            case UNRECOGNIZED -> throw EtcdErrors.invalidCompare();
        };
    }
}
