package io.althing.client.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.althing.client.kv.Keys;
import io.althing.client.rpc.Answer;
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
import io.etcd.jetcd.api.ResponseHeader;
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
        return rpc.read(STATUS, AuthEnableRequest.getDefaultInstance(), answer -> {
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
        return change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }

    /// Disables authentication: from then on every client has all permissions.
    public Answer<Long> disable() {
        return change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    }

    /// Returns the names of all users.
    public Answer<List<String>> users() {
        return rpc.read(
                AuthGrpc.getUserListMethod(),
                AuthUserListRequest.getDefaultInstance(),
                answer -> List.copyOf(answer.getUsersList()));
    }

    /// Returns the roles of a user.
    public Answer<List<String>> rolesOf(String user) {
        var request = AuthUserGetRequest.newBuilder().setName(user);
        return rpc.read(AuthGrpc.getUserGetMethod(), request.build(), answer -> List.copyOf(answer.getRolesList()));
    }

    /// Adds a user who logs in with this password. The new user has no roles.
    public Answer<Long> addUser(String name, String password) {
        var request = AuthUserAddRequest.newBuilder().setName(name).setPassword(password);
        return change(AuthGrpc.getUserAddMethod(), request.build());
    }

    /// Adds a user whose password is known only as a hash, such as a user copied from another
    /// cluster.
    ///
    /// @param passwordHash the bcrypt hash of the password, as etcd stores it
    public Answer<Long> addUserWithHash(String name, String passwordHash) {
        return addUserWith(name, HASH_FIELD, ByteString.copyFromUtf8(passwordHash));
    }

    /// Adds a user who logs in by a certificate only.
    public Answer<Long> addUserWithoutPassword(String name) {
        return addUserWith(name, USER_OPTIONS_FIELD, NO_PASSWORD);
    }

    /// Adds a user with a field that the generated request does not know.
    private Answer<Long> addUserWith(String name, int field, ByteString value) {
        var fields = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(field, value)
                .build();
        var request = AuthUserAddRequest.newBuilder().setName(name).setUnknownFields(fields);
        return change(AuthGrpc.getUserAddMethod(), request.build());
    }

    public Answer<Long> deleteUser(String name) {
        var request = AuthUserDeleteRequest.newBuilder().setName(name);
        return change(AuthGrpc.getUserDeleteMethod(), request.build());
    }

    public Answer<Long> changePassword(String user, String password) {
        var request = AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password);
        return change(AuthGrpc.getUserChangePasswordMethod(), request.build());
    }

    public Answer<Long> grantRole(String user, String role) {
        var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role);
        return change(AuthGrpc.getUserGrantRoleMethod(), request.build());
    }

    public Answer<Long> revokeRole(String user, String role) {
        var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role);
        return change(AuthGrpc.getUserRevokeRoleMethod(), request.build());
    }

    /// Returns the names of all roles.
    public Answer<List<String>> roles() {
        return rpc.read(
                AuthGrpc.getRoleListMethod(),
                AuthRoleListRequest.getDefaultInstance(),
                answer -> List.copyOf(answer.getRolesList()));
    }

    /// Returns the permissions of a role.
    public Answer<List<Permission>> permissionsOf(String role) {
        return rpc.read(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(role).build(),
                answer -> answer.getPermList().stream().map(Permission::of).collect(Collectors.toUnmodifiableList()));
    }

    /// Adds a role without permissions. Use [#grant] to add permissions.
    public Answer<Long> addRole(String name) {
        var request = AuthRoleAddRequest.newBuilder().setName(name);
        return change(AuthGrpc.getRoleAddMethod(), request.build());
    }

    public Answer<Long> deleteRole(String name) {
        var request = AuthRoleDeleteRequest.newBuilder().setRole(name);
        return change(AuthGrpc.getRoleDeleteMethod(), request.build());
    }

    /// Grants a permission. It replaces the role's permission for exactly these keys, if there is
    /// one.
    public Answer<Long> grant(String role, Permission permission) {
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission.toWire());
        return change(AuthGrpc.getRoleGrantPermissionMethod(), request.build());
    }

    /// Revokes the permission for exactly these keys.
    public Answer<Long> revoke(String role, Keys keys) {
        var request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(keys.from().toByteString())
                .setRangeEnd(keys.end().toByteString());
        return change(AuthGrpc.getRoleRevokePermissionMethod(), request.build());
    }

    /// Sends a change, and returns the revision in the header that every response of etcd has.
    private <Q, A extends Message> Answer<Long> change(MethodDescriptor<Q, A> method, Q request) {
        return rpc.write(method, request, answer -> {
            var header = answer.getDescriptorForType().findFieldByName("header");
            return ((ResponseHeader) answer.getField(header)).getRevision();
        });
    }
}
