package io.althing.client.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.althing.api.v1.GetRoleRequest;
import io.althing.api.v1.GrantPermissionRequest;
import io.althing.api.v1.GrantPermissionResponse;
import io.althing.api.v1.ListBroadPermissionsRequest;
import io.althing.api.v1.ListPermissionFeaturesRequest;
import io.althing.api.v1.RolesGrpc;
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
import io.etcd.jetcd.api.AuthRoleGetResponse;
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

/// Manages users, roles and authentication. Methods that change something complete with the store's
/// revision. See docs/operate/access.md.
public final class Access {
    private static final int ENABLED_FIELD = 2;
    private static final int REVISION_FIELD = 3;
    private static final int USER_OPTIONS_FIELD = 3;
    private static final int HASH_FIELD = 4;
    private static final int HAS_FEATURES_FIELD = 1001;
    private static final ByteString NO_PASSWORD = ByteString.copyFrom(new byte[] {1 << 3, 1});

    /// etcd's `AuthStatus` method, which the generated gRPC code lacks. Its request is empty, and
    /// its response is read through protobuf's unknown fields.
    private static final MethodDescriptor<AuthEnableRequest, AuthEnableResponse> STATUS =
            AuthGrpc.getAuthEnableMethod().toBuilder()
                    .setFullMethodName("etcdserverpb.Auth/AuthStatus")
                    .build();

    /// A feature to which a permission can be restricted.
    ///
    /// @param patterns the names of the feature, such as `topic/*`, where `*` stands for any text.
    ///     The list is empty if clients choose any names, as for keys and locks
    public record Feature(String name, List<String> patterns) {}

    /// A permission that names no feature, although its range has the names of a feature such as
    /// `registry`. So it also covers the keys and locks that look like those names.
    ///
    /// @param reachedFeatures the features whose names the permission covers, sorted
    public record BroadPermission(String role, Permission permission, List<String> reachedFeatures) {}

    /// @param permissions the first 200, sorted by role and range
    /// @param omitted how many further ones there are
    public record BroadPermissions(List<BroadPermission> permissions, int omitted) {}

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
        // etcd and older members lack the native call, so it is used only if the role needs it.
        Answer<AuthRoleGetResponse> ofEtcd = rpc.read(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(role).build(),
                answer -> answer);
        return ofEtcd.then(found -> number(found.getUnknownFields(), HAS_FEATURES_FIELD) == 0
                ? ofEtcd.map(answer ->
                        answer.getPermList().stream().map(Permission::of).toList())
                : rpc.read(
                        RolesGrpc.getGetMethod(),
                        GetRoleRequest.newBuilder().setRole(role).build(),
                        answer -> answer.getPermissionsList().stream()
                                .map(Permission::of)
                                .toList()));
    }

    /// Returns the features to which a permission can be restricted, sorted by name.
    public Answer<List<Feature>> features() {
        return rpc.read(
                RolesGrpc.getListFeaturesMethod(),
                ListPermissionFeaturesRequest.getDefaultInstance(),
                answer -> answer.getFeaturesList().stream()
                        .map(each -> new Feature(each.getName(), List.copyOf(each.getPatternsList())))
                        .toList());
    }

    /// Returns the permissions that reach further than they appear to. Only root may call this.
    public Answer<BroadPermissions> broadPermissions() {
        return rpc.read(
                RolesGrpc.getListBroadMethod(),
                ListBroadPermissionsRequest.getDefaultInstance(),
                answer -> new BroadPermissions(
                        answer.getPermissionsList().stream()
                                .map(each -> new BroadPermission(
                                        each.getRole(),
                                        Permission.of(each.getPermission()),
                                        List.copyOf(each.getReachedFeaturesList())))
                                .toList(),
                        answer.getOmitted()));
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
    /// one, with all its features.
    ///
    /// A permission with features is refused if its keys do not fit these features, or if the
    /// cluster's feature level is below 3. If an administrator of a team grants a permission without
    /// features, it gets the features in which the team has these keys.
    public Answer<Long> grant(String role, Permission permission) {
        if (!permission.features().isEmpty()) {
            var request = GrantPermissionRequest.newBuilder().setRole(role).setPermission(permission.toNative());
            return rpc.write(RolesGrpc.getGrantMethod(), request.build(), GrantPermissionResponse::getRevision);
        }
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission.toWire());
        return change(AuthGrpc.getRoleGrantPermissionMethod(), request.build());
    }

    /// Revokes the permission for exactly these keys, in all its features.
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
