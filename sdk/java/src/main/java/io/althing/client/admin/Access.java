package io.althing.client.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.althing.client.kv.Keys;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.Collectors;

/// Manages users, roles and authentication. Methods that change something complete with the store's
/// revision. See docs/operate/access.md.
public final class Access {
    private static final int ENABLED_FIELD = 2;
    private static final int REVISION_FIELD = 3;
    private static final int USER_OPTIONS_FIELD = 3;
    private static final int HASH_FIELD = 4;
    private static final ByteString NO_PASSWORD = ByteString.copyFrom(new byte[] {1 << 3, 1});

    /// etcd's `AuthStatus` method, which the generated gRPC code lacks. Its request is empty, and
    /// its response is read through protobuf's unknown fields.
    private static final MethodDescriptor<AuthEnableRequest, AuthEnableResponse> STATUS =
            AuthGrpc.getAuthEnableMethod().toBuilder()
                    .setFullMethodName("etcdserverpb.Auth/AuthStatus")
                    .build();

    private final Rpc rpc;

    public Access(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns whether authentication is enabled.
    public Answer<AccessState> status() {
        return rpc.call(STATUS, AuthEnableRequest.getDefaultInstance(), RetryMode.READ, answer -> {
            UnknownFieldSet fields = answer.getUnknownFields();
            return new AccessState(number(fields, ENABLED_FIELD) != 0, number(fields, REVISION_FIELD));
        });
    }

    static long number(UnknownFieldSet fields, int field) {
        List<Long> values = fields.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(values.size() - 1);
    }

    /// Enables authentication: from then on every request needs a user. A user `root` with the role
    /// `root` must exist.
    public Answer<Long> enable() {
        return rpc.call(
                AuthGrpc.getAuthEnableMethod(),
                AuthEnableRequest.getDefaultInstance(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    /// Disables authentication: from then on every client has all permissions.
    public Answer<Long> disable() {
        return rpc.call(
                AuthGrpc.getAuthDisableMethod(),
                AuthDisableRequest.getDefaultInstance(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    /// Returns the names of all users.
    public Answer<List<String>> users() {
        return rpc.call(
                AuthGrpc.getUserListMethod(),
                AuthUserListRequest.getDefaultInstance(),
                RetryMode.READ,
                answer -> List.copyOf(answer.getUsersList()));
    }

    /// Returns the roles of a user.
    public Answer<List<String>> rolesOf(String user) {
        return rpc.call(
                AuthGrpc.getUserGetMethod(),
                AuthUserGetRequest.newBuilder().setName(user).build(),
                RetryMode.READ,
                answer -> List.copyOf(answer.getRolesList()));
    }

    /// Adds a user who logs in with this password. The new user has no roles.
    public Answer<Long> addUser(String name, String password) {
        return add(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build());
    }

    /// Adds a user whose password is known only as a hash, such as a user copied from another
    /// cluster.
    ///
    /// @param passwordHash the bcrypt hash of the password, as etcd stores it
    public Answer<Long> addUserWithHash(String name, String passwordHash) {
        ByteString encoded = ByteString.copyFromUtf8(passwordHash);
        UnknownFieldSet hash = UnknownFieldSet.newBuilder()
                .addField(
                        HASH_FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(encoded)
                                .build())
                .build();
        return add(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setUnknownFields(hash)
                .build());
    }

    /// Adds a user who logs in by a certificate only.
    public Answer<Long> addUserWithoutPassword(String name) {
        UnknownFieldSet options = UnknownFieldSet.newBuilder()
                .addField(
                        USER_OPTIONS_FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(NO_PASSWORD)
                                .build())
                .build();
        return add(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setUnknownFields(options)
                .build());
    }

    private Answer<Long> add(AuthUserAddRequest request) {
        return rpc.call(
                AuthGrpc.getUserAddMethod(),
                request,
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    public Answer<Long> deleteUser(String name) {
        return rpc.call(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(name).build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    public Answer<Long> changePassword(String user, String password) {
        return rpc.call(
                AuthGrpc.getUserChangePasswordMethod(),
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    public Answer<Long> grantRole(String user, String role) {
        return rpc.call(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    public Answer<Long> revokeRole(String user, String role) {
        return rpc.call(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    /// Returns the names of all roles.
    public Answer<List<String>> roles() {
        return rpc.call(
                AuthGrpc.getRoleListMethod(),
                AuthRoleListRequest.getDefaultInstance(),
                RetryMode.READ,
                answer -> List.copyOf(answer.getRolesList()));
    }

    /// Returns the permissions of a role.
    public Answer<List<Permission>> permissionsOf(String role) {
        return rpc.call(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(role).build(),
                RetryMode.READ,
                answer -> answer.getPermList().stream().map(Permission::of).collect(Collectors.toUnmodifiableList()));
    }

    /// Adds a role without permissions. Use [#grant] to add permissions.
    public Answer<Long> addRole(String name) {
        return rpc.call(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(name).build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    public Answer<Long> deleteRole(String name) {
        return rpc.call(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(name).build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    /// Grants a permission. It replaces the role's permission for exactly these keys, if there is
    /// one.
    public Answer<Long> grant(String role, Permission permission) {
        return rpc.call(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(permission.toWire())
                        .build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }

    /// Revokes the permission for exactly these keys.
    public Answer<Long> revoke(String role, Keys keys) {
        return rpc.call(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(keys.from().toByteString())
                        .setRangeEnd(keys.end().toByteString())
                        .build(),
                RetryMode.WRITE,
                answer -> answer.getHeader().getRevision());
    }
}
