package io.althing.protocol.etcd.message;

import com.google.protobuf.ByteString;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Reports the keys of etcd's requests, for the views of who uses what.
public final class EtcdNames {
    private EtcdNames() {}

    /// Reports the keys of a request. A transaction counts with both of its branches.
    public static void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case PutRequest put -> describe(put, name -> report(name, activity));
            case RangeRequest range -> report(nameOf(UseType.READ, range.getKey(), range.getRangeEnd()), activity);
            case DeleteRangeRequest delete ->
                report(nameOf(UseType.WRITE, delete.getKey(), delete.getRangeEnd()), activity);
            case TxnRequest transaction -> {
                Set<ReportedName> names = new LinkedHashSet<>();
                collect(transaction, names);
                names.forEach(each -> report(each, activity));
            }
            case LockRequest lock -> reportClaim(lock.getName(), lock.getLease(), activity);
            case CampaignRequest campaign -> reportClaim(campaign.getName(), campaign.getLease(), activity);
            case ProclaimRequest proclaim ->
                activity.write(
                        NameKind.KEY, ByteStrings.toBytes(proclaim.getLeader().getName()));
            case LeaderRequest leader
            when method.endsWith("/Observe") ->
                activity.open(UseType.FOLLOW, NameKind.KEY, ByteStrings.toBytes(leader.getName()), false);
            case LeaderRequest leader -> activity.read(NameKind.KEY, ByteStrings.toBytes(leader.getName()));
            default -> {}
        }
    }

    /// Reports that a client keeps a key alive, and the lock if the key is a claim to one.
    public static void reportRenewal(Bytes key, long lease, RequestActivity activity) {
        ByteString name = ByteStrings.toByteString(key);
        ByteString suffix = suffixOf(lease);
        if (name.endsWith(suffix)) {
            report(nameOf(UseType.HOLD, name.substring(0, name.size() - suffix.size()), ByteString.EMPTY), activity);
        }
        activity.uses(UseType.HOLD, NameKind.KEY, key, false);
    }

    private static void report(ReportedName name, RequestActivity activity) {
        activity.uses(name.type(), name.kind(), name.name(), name.isPrefix());
    }

    private static void collect(TxnRequest transaction, Set<ReportedName> names) {
        transaction.getSuccessList().forEach(each -> collect(each, names));
        transaction.getFailureList().forEach(each -> collect(each, names));
        for (Compare compare : transaction.getCompareList()) {
            names.add(nameOf(UseType.READ, compare.getKey(), compare.getRangeEnd()));
        }
    }

    private static void collect(RequestOp operation, Set<ReportedName> names) {
        switch (operation.getRequestCase()) {
            case REQUEST_PUT -> describe(operation.getRequestPut(), names::add);
            case REQUEST_RANGE -> {
                RangeRequest range = operation.getRequestRange();
                names.add(nameOf(UseType.READ, range.getKey(), range.getRangeEnd()));
            }
            case REQUEST_DELETE_RANGE -> {
                DeleteRangeRequest delete = operation.getRequestDeleteRange();
                names.add(nameOf(UseType.WRITE, delete.getKey(), delete.getRangeEnd()));
            }
            case REQUEST_TXN -> collect(operation.getRequestTxn(), names);
            case REQUEST_NOT_SET -> {}
        }
    }

    /// etcd's recipes acquire the lock `NAME` with a put of the key `NAME/LEASE` under that lease.
    private static void describe(PutRequest put, Consumer<ReportedName> names) {
        ByteString key = put.getKey();
        if (put.getLease() != 0 && suffixOf(put.getLease()) instanceof ByteString suffix && key.endsWith(suffix)) {
            names.accept(nameOf(UseType.HOLD, key.substring(0, key.size() - suffix.size()), ByteString.EMPTY));
        }
        names.accept(nameOf(UseType.WRITE, key, ByteString.EMPTY));
    }

    private static void reportClaim(ByteString lock, long lease, RequestActivity activity) {
        report(nameOf(UseType.HOLD, lock, ByteString.EMPTY), activity);
        report(nameOf(UseType.WRITE, lock.concat(suffixOf(lease)), ByteString.EMPTY), activity);
    }

    private static ByteString suffixOf(long lease) {
        return ByteString.copyFromUtf8("/" + Long.toHexString(lease));
    }

    private static ReportedName nameOf(UseType type, ByteString key, ByteString end) {
        Bytes from = ByteStrings.toBytes(key);
        if (end.isEmpty()) {
            return ReportedName.of(type, NameKind.KEY, from, false);
        }
        boolean isOpenEnded = end.size() == 1 && end.byteAt(0) == 0;
        return ReportedName.of(type, NameKind.KEY, new KeyRange(from, isOpenEnded ? null : ByteStrings.toBytes(end)));
    }
}
