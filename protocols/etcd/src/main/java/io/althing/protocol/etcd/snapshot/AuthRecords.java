package io.althing.protocol.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimits;
import io.althing.store.auth.UserLogins;
import io.althing.store.auth.UserRole;
import io.althing.store.command.CommandFields;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Encodes and decodes users and roles in etcd's format.
final class AuthRecords {
    private static final int USER_OPTIONS = 4;
    private static final int OPTIONS_NO_PASSWORD = 1;

    // Field numbers that only Althing's snapshots use, and that etcd ignores. LIMITS belongs to a user or a role,
    // DERIVATION and FEATURE_PERMISSIONS to a role, LOGINS to a user, and ACCOUNT to a key-value pair.
    private static final int LOGINS = 1004;
    private static final int FEATURE_PERMISSIONS = 1003;
    private static final int DERIVATION = 1002;
    private static final int LIMITS = 1001;
    private static final int ACCOUNT = 1001;

    /// The range end that means "up to the last key": a single zero byte.
    private static final ByteString UP_TO_THE_LAST = ByteString.copyFrom(new byte[1]);

    private AuthRecords() {}

    static byte[] encode(User user) {
        var out = io.etcd.jetcd.api.User.newBuilder()
                .setName(ByteString.copyFromUtf8(user.name()))
                .setPassword(ByteString.copyFromUtf8(user.passwordHash()))
                .addAllRoles(user.roles());
        var options = UnknownFieldSet.newBuilder();
        if (!user.hasPassword()) {
            options.addField(
                    OPTIONS_NO_PASSWORD, Field.newBuilder().addVarint(1).build());
        }
        var field = Field.newBuilder().addLengthDelimited(options.build().toByteString());
        var fields = fields(user.limits()).addField(USER_OPTIONS, field.build());
        if (!user.logins().equals(UserLogins.NONE)) {
            var encoded =
                    ByteString.copyFrom(user.logins().write(new ByteWriter(256)).toByteArray());
            fields.addField(
                    LOGINS, Field.newBuilder().addLengthDelimited(encoded).build());
        }
        return out.setUnknownFields(fields.build()).build().toByteArray();
    }

    /// Decodes a user.
    ///
    /// @param authRevision the tokens of password logins before this auth revision become invalid.
    ///     The user's stored tokens stay valid
    static User user(byte[] record, long authRevision) throws InvalidProtocolBufferException {
        var user = io.etcd.jetcd.api.User.parseFrom(record);
        return new User(
                        user.getName().toStringUtf8(),
                        forbidsPassword(user) ? "" : user.getPassword().toStringUtf8(),
                        authRevision,
                        new TreeSet<>(user.getRolesList()),
                        limits(user.getUnknownFields()))
                .withLogins(logins(user.getUnknownFields()));
    }

    /// etcd 3.4 stores a new password also for a user with the option `no_password`, but never
    /// accepts that password.
    private static boolean forbidsPassword(io.etcd.jetcd.api.User user) throws InvalidProtocolBufferException {
        var options = user.getUnknownFields().getField(USER_OPTIONS).getLengthDelimitedList();
        return !options.isEmpty()
                && UnknownFieldSet.parseFrom(options.getLast())
                        .getField(OPTIONS_NO_PASSWORD)
                        .getVarintList()
                        .contains(1L);
    }

    private static UserLogins logins(UnknownFieldSet fields) throws InvalidProtocolBufferException {
        var encoded = fields.getField(LOGINS).getLengthDelimitedList();
        try {
            return encoded.isEmpty()
                    ? UserLogins.NONE
                    : UserLogins.read(new ByteReader(encoded.getLast().toByteArray()));
        } catch (IllegalArgumentException e) {
            throw new InvalidProtocolBufferException("the tokens of a user cannot be read", e);
        }
    }

    static byte[] encode(UserRole userRole) {
        var out = io.etcd.jetcd.api.Role.newBuilder().setName(ByteString.copyFromUtf8(userRole.name()));
        var fields = fields(userRole.limits());
        for (RangePermission rangePermission : userRole.rangePermissions()) {
            if (rangePermission.appliesTo(PermissionSpace.KEYS)) {
                out.addKeyPermission(encode(rangePermission));
            }
            if (!rangePermission.features().isEmpty()) {
                var encoded = new ByteWriter(64);
                CommandFields.write(encoded, rangePermission);
                fields.mergeLengthDelimitedField(FEATURE_PERMISSIONS, ByteString.copyFrom(encoded.toByteArray()));
            }
        }
        if (userRole.derivation() instanceof UserRole.Derivation(int module, long digest)) {
            fields.addField(
                    DERIVATION,
                    Field.newBuilder().addVarint(module).addVarint(digest).build());
        }
        return out.setUnknownFields(fields.build()).build().toByteArray();
    }

    private static UnknownFieldSet.Builder fields(UserLimits limits) {
        var fields = UnknownFieldSet.newBuilder();
        if (!limits.isEmpty()) {
            var encoded = ByteString.copyFrom(limits.write(new ByteWriter(64)).toByteArray());
            fields.addField(
                    LIMITS, Field.newBuilder().addLengthDelimited(encoded).build());
        }
        return fields;
    }

    private static UserLimits limits(UnknownFieldSet fields) throws InvalidProtocolBufferException {
        var encoded = fields.getField(LIMITS).getLengthDelimitedList();
        try {
            return encoded.isEmpty()
                    ? UserLimits.NONE
                    : UserLimits.read(new ByteReader(encoded.getLast().toByteArray()));
        } catch (IllegalArgumentException e) {
            throw new InvalidProtocolBufferException("the limits of a user or role cannot be read", e);
        }
    }

    /// Returns the extra field that records the [User#account] to which a key-value pair is
    /// charged.
    static UnknownFieldSet account(long account) {
        return UnknownFieldSet.newBuilder()
                .addField(ACCOUNT, Field.newBuilder().addFixed64(account).build())
                .build();
    }

    /// Returns the account to which a key-value pair is charged, or 0 if it is charged to no user.
    static long account(io.etcd.jetcd.api.KeyValue pair) {
        var accounts = pair.getUnknownFields().getField(ACCOUNT).getFixed64List();
        return accounts.isEmpty() ? 0 : accounts.getLast();
    }

    private static io.etcd.jetcd.api.Permission encode(RangePermission rangePermission) {
        KeyRange range = rangePermission.range();
        Bytes to = range.to();
        var out = io.etcd.jetcd.api.Permission.newBuilder().setKey(ByteStrings.toByteString(range.from()));
        out.setPermType(
                switch (rangePermission.access()) {
                    case READ -> io.etcd.jetcd.api.Permission.Type.READ;
                    case WRITE -> io.etcd.jetcd.api.Permission.Type.WRITE;
                    case READ_WRITE -> io.etcd.jetcd.api.Permission.Type.READWRITE;
                });
        if (!range.isSingle()) {
            out.setRangeEnd(to == null ? UP_TO_THE_LAST : ByteStrings.toByteString(to));
        }
        return out.build();
    }

    static UserRole role(byte[] record) throws InvalidProtocolBufferException {
        var role = io.etcd.jetcd.api.Role.parseFrom(record);
        List<Long> derived = role.getUnknownFields().getField(DERIVATION).getVarintList();
        var sorted = new UserRole(
                role.getName().toStringUtf8(),
                List.of(),
                limits(role.getUnknownFields()),
                derived.size() == 2 ? new UserRole.Derivation(derived.getFirst().intValue(), derived.getLast()) : null,
                0);
        // etcd can have several permissions for one range, and then grants all of them.
        Map<KeyRange, Access> granted = new HashMap<>();
        for (var each : role.getKeyPermissionList()) {
            RangePermission next = permission(each);
            Access access =
                    granted.merge(next.range(), next.access(), (one, other) -> one == other ? one : Access.READ_WRITE);
            sorted = sorted.with(new RangePermission(access, next.range()));
        }
        // Each of these replaces the entry for etcd that has the same range.
        for (ByteString each :
                role.getUnknownFields().getField(FEATURE_PERMISSIONS).getLengthDelimitedList()) {
            try {
                sorted = sorted.with(CommandFields.readPermission(new ByteReader(each.toByteArray())));
            } catch (IllegalArgumentException e) {
                throw new InvalidProtocolBufferException("a permission of a role cannot be read", e);
            }
        }
        return sorted;
    }

    private static RangePermission permission(io.etcd.jetcd.api.Permission record)
            throws InvalidProtocolBufferException {
        Access access = switch (record.getPermType()) {
            case READ -> Access.READ;
            case WRITE -> Access.WRITE;
            case READWRITE -> Access.READ_WRITE;
            case UNRECOGNIZED -> throw new InvalidProtocolBufferException("unknown type of permission");
        };
        var from = Bytes.wrap(record.getKey().toByteArray());
        var end = record.getRangeEnd();
        if (end.isEmpty()) {
            return new RangePermission(access, KeyRange.single(from));
        }
        var to = end.equals(UP_TO_THE_LAST) ? null : Bytes.wrap(end.toByteArray());
        return new RangePermission(access, new KeyRange(from, to));
    }
}
