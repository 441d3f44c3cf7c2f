package io.althing.protocol.etcd.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.althing.api.v1.SessionNews;
import io.althing.protocol.etcd.snapshot.SnapshotWriter;
import io.althing.store.auth.AuthState;
import io.althing.store.command.GrantedLease;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.List;

/// Reads and writes protobuf fields that the generated classes lack, by treating them as unknown
/// fields. These are the fields of newer versions of etcd's API, and one field that Althing adds.
public final class NewerFields {
    /// The number of etcd's `AlarmType.CORRUPT`.
    public static final int CORRUPT = 2;

    private static final int COMPARE_TARGET_LEASE = 4;
    private static final int COMPARE_LEASE = 8;
    private static final int CREATE_WATCH_ID = 7;
    private static final int CREATE_FRAGMENT = 8;
    private static final int WATCH_FRAGMENT = 7;
    private static final int MEMBERS_LINEARIZABLE = 1;
    private static final int LEASES_HEADER = 1;
    private static final int LEASES_LEASE = 2;
    private static final int LEASE_ID = 1;
    private static final int USER_OPTIONS = 3;
    private static final int OPTIONS_NO_PASSWORD = 1;
    private static final int ADD_HASHED_PASSWORD = 4;
    private static final int CHANGE_HASHED_PASSWORD = 3;
    private static final int DOWNGRADE_ACTION = 1;
    private static final int DOWNGRADE_VERSION = 2;
    private static final int HASH_REVISION = 4;
    private static final int SNAPSHOT_VERSION = 4;
    private static final int STORAGE_VERSION = 11;
    private static final int QUOTA_BYTES = 12;
    private static final int DOWNGRADE_INFO = 13;

    private static final ByteString DATABASE_VERSION = ByteString.copyFromUtf8(SnapshotWriter.STORAGE_VERSION);

    private static final int STATUS_HEADER = 1;
    private static final int STATUS_ENABLED = 2;
    private static final int STATUS_REVISION = 3;

    private NewerFields() {}

    /// Builds the status response with the storage version, the quota, and a downgrade status that
    /// says no downgrade is running.
    public static StatusResponse status(StatusResponse.Builder response, long quotaBytes) {
        response.setUnknownFields(field(STORAGE_VERSION, DATABASE_VERSION))
                .mergeUnknownFields(field(DOWNGRADE_INFO, ByteString.EMPTY));
        if (quotaBytes > 0) {
            response.mergeUnknownFields(field(QUOTA_BYTES, quotaBytes));
        }
        return response.build();
    }

    static boolean isLeaseTarget(io.etcd.jetcd.api.Compare compare) {
        return compare.getTargetValue() == COMPARE_TARGET_LEASE;
    }

    static long lease(io.etcd.jetcd.api.Compare compare) {
        return number(compare, COMPARE_LEASE);
    }

    public static long watchId(WatchCreateRequest request) {
        return number(request, CREATE_WATCH_ID);
    }

    public static boolean isFragmented(WatchCreateRequest request) {
        return number(request, CREATE_FRAGMENT) != 0;
    }

    public static boolean isLinearizable(MemberListRequest request) {
        return number(request, MEMBERS_LINEARIZABLE) != 0;
    }

    public static boolean hasNoPassword(AuthUserAddRequest request) {
        var options = request.getUnknownFields().getField(USER_OPTIONS).getLengthDelimitedList();
        try {
            return !options.isEmpty() && number(Empty.parseFrom(options.getLast()), OPTIONS_NO_PASSWORD) != 0;
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    public static String hashedPassword(AuthUserAddRequest request) {
        return text(request, ADD_HASHED_PASSWORD);
    }

    public static String hashedPassword(AuthUserChangePasswordRequest request) {
        return text(request, CHANGE_HASHED_PASSWORD);
    }

    private static String text(Message message, int field) {
        var values = message.getUnknownFields().getField(field).getLengthDelimitedList();
        return values.isEmpty() ? "" : values.getLast().toStringUtf8();
    }

    /// Returns a message that encodes as etcd's `AuthStatusResponse`.
    public static Empty authStatus(ResponseHeader header, AuthState auth) {
        Empty.Builder response = Empty.newBuilder()
                .setUnknownFields(field(STATUS_HEADER, header.toByteString()))
                .mergeUnknownFields(field(STATUS_REVISION, auth.revision()));
        if (auth.isEnabled()) {
            response.mergeUnknownFields(field(STATUS_ENABLED, 1));
        }
        return response.build();
    }

    /// The fields of etcd's `DowngradeRequest`.
    public record Downgrade(long action, String version) {
        public static final long CANCEL = 2;
    }

    public static Downgrade downgrade(Empty request) {
        return new Downgrade(number(request, DOWNGRADE_ACTION), text(request, DOWNGRADE_VERSION));
    }

    /// Adds the revision up to which keys were hashed.
    public static HashKVResponse hashed(HashKVResponse.Builder response, long revision) {
        return response.setUnknownFields(field(HASH_REVISION, revision)).build();
    }

    /// Adds the storage version.
    public static SnapshotResponse snapshot(SnapshotResponse.Builder response) {
        return response.setUnknownFields(field(SNAPSHOT_VERSION, DATABASE_VERSION))
                .build();
    }

    /// Builds the response to a lease renewal, with a field that only Althing has: the revision at
    /// which one of the session's locks was last released by force. See `SessionNews` in
    /// `coordination.proto`.
    public static LeaseKeepAliveResponse renewed(LeaseKeepAliveResponse.Builder response, long takenRevision) {
        if (takenRevision > 0) {
            response.setUnknownFields(field(SessionNews.TAKEN_REVISION_FIELD_NUMBER, takenRevision));
        }
        return response.build();
    }

    private static long number(Message message, int field) {
        var values = message.getUnknownFields().getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }

    /// Builds a watch response that is marked as a fragment, which means that the next response
    /// continues it.
    public static WatchResponse fragment(WatchResponse.Builder response) {
        return response.setUnknownFields(field(WATCH_FRAGMENT, 1)).build();
    }

    /// Returns a message that encodes as etcd's `LeaseLeasesResponse`.
    public static Empty leases(ResponseHeader header, List<GrantedLease> granted) {
        var fields = field(LEASES_HEADER, header.toByteString()).toBuilder();
        for (GrantedLease each : granted) {
            fields.mergeLengthDelimitedField(
                    LEASES_LEASE, field(LEASE_ID, each.id()).toByteString());
        }
        return Empty.newBuilder().setUnknownFields(fields.build()).build();
    }

    private static UnknownFieldSet field(int number, long value) {
        Field field = Field.newBuilder().addVarint(value).build();
        return UnknownFieldSet.newBuilder().addField(number, field).build();
    }

    private static UnknownFieldSet field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, value)
                .build();
    }
}
