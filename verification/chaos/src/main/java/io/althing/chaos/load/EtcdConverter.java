package io.althing.chaos.load;

import static io.althing.platform.grpc.ByteStrings.toByteString;
import static io.althing.platform.grpc.ByteStrings.toBytes;

import com.google.protobuf.ByteString;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts between the store's types and etcd's messages.
final class EtcdConverter {
    /// A single zero byte. In etcd's API it is the first possible key, and as the end of a range it
    /// means that there is no upper limit.
    static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    private EtcdConverter() {}

    static ByteString from(KeyRange range) {
        return range.from().isEmpty() ? NUL : toByteString(range.from());
    }

    /// Returns etcd's `range_end` for a range. It is empty if the range is a single key.
    static ByteString end(KeyRange range) {
        Bytes to = range.to();
        return range.isSingle() ? ByteString.EMPTY : to == null ? NUL : toByteString(to);
    }

    static PutRequest put(Command.Put put) {
        return PutRequest.newBuilder()
                .setKey(toByteString(put.key()))
                .setValue(toByteString(put.value()))
                .setLease(put.lease())
                .setPrevKv(put.returnPrevious())
                .build();
    }

    static DeleteRangeRequest delete(Command.DeleteRange delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(from(delete.range()))
                .setRangeEnd(end(delete.range()))
                .setPrevKv(delete.returnPrevious())
                .build();
    }

    static RangeRequest range(RangeQuery query, boolean isLocal) {
        return RangeRequest.newBuilder()
                .setKey(from(query.range()))
                .setRangeEnd(end(query.range()))
                .setRevision(query.revision())
                .setSerializable(isLocal)
                .build();
    }

    static TxnRequest transaction(Command.Transaction transaction) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        transaction.keyConditions().forEach(keyCondition -> request.addCompare(compare(keyCondition)));
        transaction.success().forEach(keyOperation -> request.addSuccess(operation(keyOperation)));
        transaction.failure().forEach(keyOperation -> request.addFailure(operation(keyOperation)));
        return request.build();
    }

    private static RequestOp operation(KeyOperation keyOperation) {
        RequestOp.Builder request = RequestOp.newBuilder();
        return switch (keyOperation) {
            case Command.Put put -> request.setRequestPut(put(put)).build();
            case Command.DeleteRange delete ->
                request.setRequestDeleteRange(delete(delete)).build();
            case Command.Transaction inner ->
                request.setRequestTxn(transaction(inner)).build();
            case RangeQuery query ->
                request.setRequestRange(range(query, false)).build();
        };
    }

    private static Compare.Builder compare(KeyCondition condition) {
        // The store's relations and targets have the names of etcd's.
        var request = Compare.newBuilder()
                .setKey(from(condition.range()))
                .setResult(Compare.CompareResult.valueOf(condition.relation().name()))
                .setTarget(Compare.CompareTarget.valueOf(condition.target().name()));
        return switch (condition.target()) {
            case VERSION -> request.setVersion(condition.number());
            case CREATE -> request.setCreateRevision(condition.number());
            case MOD -> request.setModRevision(condition.number());
            case VALUE -> request.setValue(toByteString(condition.value()));
            case LEASE -> throw new IllegalArgumentException("the client's messages compare no leases");
        };
    }

    private static KeyValue pair(io.etcd.jetcd.api.KeyValue pair) {
        return new KeyValue(
                toBytes(pair.getKey()),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                toBytes(pair.getValue()),
                pair.getLease());
    }

    private static @Nullable KeyValue pair(boolean isThere, io.etcd.jetcd.api.KeyValue pair) {
        return isThere ? pair(pair) : null;
    }

    private static List<KeyValue> pairs(List<io.etcd.jetcd.api.KeyValue> pairs) {
        return pairs.stream().map(EtcdConverter::pair).toList();
    }

    static CommandResult result(PutResponse put) {
        return new CommandResult.Put(put.getHeader().getRevision(), pair(put.hasPrevKv(), put.getPrevKv()));
    }

    static CommandResult result(DeleteRangeResponse deleted) {
        return new CommandResult.Deleted(
                deleted.getHeader().getRevision(), deleted.getDeleted(), pairs(deleted.getPrevKvsList()));
    }

    static CommandResult result(RangeResponse range) {
        return new CommandResult.Range(
                range.getHeader().getRevision(), pairs(range.getKvsList()), range.getCount(), range.getMore());
    }

    static CommandResult result(TxnResponse transaction) {
        return new CommandResult.Transaction(
                transaction.getHeader().getRevision(),
                transaction.getSucceeded(),
                transaction.getResponsesList().stream()
                        .map(EtcdConverter::result)
                        .toList());
    }

    private static CommandResult result(ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_PUT -> result(response.getResponsePut());
            case RESPONSE_DELETE_RANGE -> result(response.getResponseDeleteRange());
            case RESPONSE_RANGE -> result(response.getResponseRange());
            case RESPONSE_TXN -> result(response.getResponseTxn());
            case RESPONSE_NOT_SET -> throw new IllegalStateException("an operation without a response: " + response);
        };
    }

    static KeyEvent event(io.etcd.jetcd.api.Event event) {
        return new KeyEvent(
                event.getType() == io.etcd.jetcd.api.Event.EventType.DELETE,
                pair(event.getKv()),
                pair(event.hasPrevKv(), event.getPrevKv()));
    }
}
