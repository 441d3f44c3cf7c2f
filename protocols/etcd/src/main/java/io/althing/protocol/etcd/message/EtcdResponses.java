package io.althing.protocol.etcd.message;

import io.althing.node.Member;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyValue;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import java.util.List;

/// Converts results to etcd's responses.
public record EtcdResponses(Member member) {

    /// Returns a full header, with this member's ids and term.
    public ResponseHeader header(long revision) {
        Member.MemberStatus status = member.status();
        return ResponseHeader.newBuilder()
                .setClusterId(status.clusterId())
                .setMemberId(status.memberId())
                .setRaftTerm(status.term())
                .setRevision(revision)
                .build();
    }

    /// Returns the header for an operation inside a transaction, which has only the revision.
    private static ResponseHeader operationHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    public static io.etcd.jetcd.api.KeyValue pair(KeyValue pair) {
        return io.etcd.jetcd.api.KeyValue.newBuilder()
                .setKey(ByteStrings.toByteString(pair.key()))
                .setCreateRevision(pair.createRevision())
                .setModRevision(pair.modRevision())
                .setVersion(pair.version())
                .setValue(ByteStrings.toByteString(pair.value()))
                .setLease(pair.lease())
                .build();
    }

    public RangeResponse range(CommandResult.Range result) {
        return range(result, header(result.revision()));
    }

    private static RangeResponse range(CommandResult.Range result, ResponseHeader header) {
        return pairs(result)
                .setHeader(header)
                .setCount(result.count())
                .setMore(result.hasMore())
                .build();
    }

    /// Returns a response builder that has the key-value pairs, but no header or count.
    public static RangeResponse.Builder pairs(CommandResult.Range result) {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        for (KeyValue pair : result.pairs()) {
            response.addKvs(pair(pair));
        }
        return response;
    }

    public PutResponse put(CommandResult.Put result) {
        return put(result, header(result.revision()));
    }

    private static PutResponse put(CommandResult.Put result, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        KeyValue previous = result.previous();
        if (previous != null) {
            response.setPrevKv(pair(previous));
        }
        return response.build();
    }

    public DeleteRangeResponse deleted(CommandResult.Deleted result) {
        return deleted(result, header(result.revision()));
    }

    private static DeleteRangeResponse deleted(CommandResult.Deleted result, ResponseHeader header) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.count());
        for (KeyValue pair : result.previous()) {
            response.addPrevKvs(pair(pair));
        }
        return response.build();
    }

    public TxnResponse transaction(CommandResult.Transaction result) {
        return transaction(result, header(result.revision()));
    }

    private static TxnResponse transaction(CommandResult.Transaction result, ResponseHeader header) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(result.isSucceeded());
        for (ResponseOp each : operations(result.commandResults())) {
            response.addResponses(each);
        }
        return response.build();
    }

    private static List<ResponseOp> operations(List<CommandResult> results) {
        return results.stream().map(EtcdResponses::operation).toList();
    }

    private static ResponseOp operation(CommandResult result) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        switch (result) {
            case CommandResult.Range range ->
                response.setResponseRange(range(range, operationHeader(range.revision())));
            case CommandResult.Put put -> response.setResponsePut(put(put, operationHeader(put.revision())));
            case CommandResult.Deleted deleted ->
                response.setResponseDeleteRange(deleted(deleted, operationHeader(deleted.revision())));
            case CommandResult.Transaction nested ->
                response.setResponseTxn(transaction(nested, ResponseHeader.getDefaultInstance()));
            case CommandResult.Compacted other -> throw unexpected(other);
            case CommandResult.LeaseGranted other -> throw unexpected(other);
            case CommandResult.LeaseRevoked other -> throw unexpected(other);
            case CommandResult.Alarms other -> throw unexpected(other);
            case CommandResult.Hashed other -> throw unexpected(other);
            case CommandResult.ModuleResult other -> throw unexpected(other);
            case CommandResult.Batch other -> throw unexpected(other);
            case CommandResult.Done other -> throw unexpected(other);
            case CommandResult.Failed other -> throw unexpected(other);
        }
        return response.build();
    }

    private static IllegalStateException unexpected(CommandResult result) {
        return new IllegalStateException("not the result of an operation in a transaction: " + result);
    }
}
