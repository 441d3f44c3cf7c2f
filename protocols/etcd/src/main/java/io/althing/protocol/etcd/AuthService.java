package io.althing.protocol.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.AccessTokens;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdPermissions;
import io.althing.protocol.etcd.message.EtcdRequests;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.protocol.etcd.message.NewerMethods;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.TeamDelegation;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthDisableResponse;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleAddResponse;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleDeleteResponse;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionResponse;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionResponse;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserAddResponse;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordResponse;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserDeleteResponse;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleResponse;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleResponse;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Function;

/// Implements the gRPC service `etcdserverpb.Auth`, which manages users, roles and logins. Changes
/// are log entries, and reads are linearizable. Passwords are hashed here, so that only hashes
/// reach the log.
final class AuthService extends AuthGrpc.AuthImplBase {
    private final Member member;
    private final EtcdResponses responses;
    private final PasswordHasher passwordHasher;
    private final EtcdLogins logins;

    AuthService(Member member, PasswordHasher passwordHasher, EtcdLogins logins) {
        this.member = member;
        this.responses = new EtcdResponses(member);
        this.passwordHasher = passwordHasher;
        this.logins = logins;
    }

    /// Returns the service with the method `AuthStatus` added, which the generated base class
    /// lacks.
    ServerServiceDefinition definition() {
        return NewerMethods.unary(bindService(), "AuthStatus", this::authStatus);
    }

    private <A extends Message> void change(StreamObserver<A> call, AuthChange command, A response) {
        change(call, AuthenticationInterceptor.currentCaller(), command, response);
    }

    private <A extends Message> void change(StreamObserver<A> call, Caller caller, AuthChange command, A response) {
        var respond = UnaryResponses.respondWith(
                call, CommandResult.Done.class, done -> withHeader(response, done.revision()));
        member.write(command.onBehalfOf(caller), outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure))
                    && failure == Failure.PERMISSION_DENIED
                    && TeamDelegation.explain(member.store().auth(), caller, command) instanceof String reason) {
                call.onError(ErrorKind.PERMISSION_DENIED.because("althing: permission denied: " + reason));
            } else {
                respond.accept(outcome);
            }
        });
    }

    /// Returns a copy of an empty response with its header, which is all that a change returns.
    @SuppressWarnings("unchecked") // The builder makes messages of the same type.
    private <A extends Message> A withHeader(A response, long revision) {
        var field = response.getDescriptorForType().findFieldByName("header");
        return (A)
                response.toBuilder().setField(field, responses.header(revision)).build();
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> call) {
        change(call, logins.enable(), AuthEnableResponse.getDefaultInstance());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> call) {
        change(call, new AuthChange.Disable(), AuthDisableResponse.getDefaultInstance());
    }

    private void authStatus(Empty request, StreamObserver<Empty> call) {
        UnaryResponses.withLatestUsers(
                member,
                call,
                store -> UnaryResponses.complete(
                        call, NewerFields.authStatus(responses.header(store.revision()), store.auth())));
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
        logins.authenticate(request, call);
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireAdministrator();
            requireUser(request.getName());
            var response = AuthUserAddResponse.getDefaultInstance();
            if (NewerFields.hasNoPassword(request)) {
                change(call, new AuthChange.AddUser(request.getName(), ""), response);
            } else {
                withHash(
                        call,
                        request.getPassword(),
                        NewerFields.hashedPassword(request),
                        hash -> new AuthChange.AddUser(request.getName(), hash),
                        response);
            }
        });
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireAdministrator();
            requireUser(request.getName());
            withHash(
                    call,
                    request.getPassword(),
                    NewerFields.hashedPassword(request),
                    hash -> new AuthChange.ChangePassword(request.getName(), hash),
                    AuthUserChangePasswordResponse.getDefaultInstance());
        });
    }

    /// Writes a change that contains a password hash. The password is hashed first, unless the
    /// client sent a hash.
    ///
    /// @param clientHash the bcrypt hash that the client sent, or an empty string if it sent none
    private <A extends Message> void withHash(
            StreamObserver<A> call,
            String password,
            String clientHash,
            Function<String, AuthChange> command,
            A response) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        if (!clientHash.isEmpty()) {
            if (!PasswordHasher.isHash(clientHash)) {
                throw EtcdErrors.badPassword("the hashed password is not a bcrypt hash");
            }
            if (passwordHasher.isCostlier(clientHash)
                    && !member.store().auth().teams().isUnrestricted(caller)) {
                throw EtcdErrors.badPassword("the cost of the hashed password is above --bcrypt-cost, which would delay"
                        + " all logins: send the password itself, or ask root");
            }
            change(call, caller, command.apply(clientHash), response);
            return;
        }
        if (AccessTokens.isSecret(password)) {
            throw EtcdErrors.badPassword("the password has the form of a token: choose another one");
        }
        if (PasswordHasher.isTooLong(password)) {
            throw EtcdErrors.badPassword("the password is too long: at most " + PasswordHasher.BYTES_MAX + " bytes");
        }
        String payer =
                caller.user() instanceof String user ? member.store().auth().payerOf(user) : "";
        EtcdLogins.submit(() ->
                passwordHasher.hash(payer, password, hash -> change(call, caller, command.apply(hash), response)));
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            requireOwnOrRoot(
                    store,
                    caller,
                    request.getName().equals(caller.user())
                            || store.auth().teams().maySeeUser(caller, request.getName()));
            User user = store.auth().user(request.getName());
            if (user == null) {
                throw RequestErrors.of(Failure.USER_NOT_FOUND);
            }
            return AuthUserGetResponse.newBuilder()
                    .setHeader(responses.header(store.revision()))
                    .addAllRoles(user.roles().stream()
                            .filter(role -> user.name().equals(caller.user())
                                    || store.auth().teams().maySeeRole(caller, role))
                            .toList())
                    .build();
        });
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            RequestErrors.throwIfFailed(store.authorizer().checkAdministrator(caller));
            return AuthUserListResponse.newBuilder()
                    .setHeader(responses.header(store.revision()))
                    .addAllUsers(store.auth().users().keySet().stream()
                            .filter(user -> store.auth().teams().maySeeUser(caller, user))
                            .toList())
                    .build();
        });
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> call) {
        change(call, new AuthChange.DeleteUser(request.getName()), AuthUserDeleteResponse.getDefaultInstance());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> call) {
        change(
                call,
                new AuthChange.GrantRole(request.getUser(), request.getRole()),
                AuthUserGrantRoleResponse.getDefaultInstance());
    }

    @Override
    public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> call) {
        change(
                call,
                new AuthChange.RevokeRole(request.getName(), request.getRole()),
                AuthUserRevokeRoleResponse.getDefaultInstance());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireAdministrator();
            if (request.getName().isEmpty()) {
                throw EtcdErrors.emptyRole();
            }
            change(call, new AuthChange.AddRole(request.getName()), AuthRoleAddResponse.getDefaultInstance());
        });
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            User self = caller.user() == null ? null : store.auth().user(caller.user());
            requireOwnOrRoot(
                    store,
                    caller,
                    self != null && self.roles().contains(request.getRole())
                            || store.auth().teams().maySeeRole(caller, request.getRole()));
            UserRole role = store.auth().role(request.getRole());
            if (role == null) {
                throw RequestErrors.of(Failure.ROLE_NOT_FOUND);
            }
            AuthRoleGetResponse.Builder response =
                    AuthRoleGetResponse.newBuilder().setHeader(responses.header(store.revision()));
            if (role.name().equals(UserRole.ROOT)) {
                return response.addPerm(EtcdPermissions.EVERYTHING).build();
            }
            // etcd's message has no features, so it would show any other permission as one for keys.
            List<RangePermission> permissions = store.auth().derivedRoles().permissionsOf(role);
            permissions.stream()
                    .filter(each -> each.appliesTo(PermissionSpace.KEYS))
                    .forEach(each -> response.addPerm(EtcdPermissions.of(each)));
            if (permissions.stream().anyMatch(each -> !each.features().isEmpty())) {
                response.setUnknownFields(EtcdPermissions.HAS_FEATURES);
            }
            return response.build();
        });
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            RequestErrors.throwIfFailed(store.authorizer().checkAdministrator(caller));
            return AuthRoleListResponse.newBuilder()
                    .setHeader(responses.header(store.revision()))
                    .addAllRoles(store.auth().roles().keySet().stream()
                            .filter(role -> store.auth().teams().maySeeRole(caller, role))
                            .toList())
                    .build();
        });
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> call) {
        change(call, new AuthChange.DeleteRole(request.getRole()), AuthRoleDeleteResponse.getDefaultInstance());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireAdministrator();
            if (!request.hasPerm()) {
                throw EtcdErrors.permissionNotGiven();
            }
            RangePermission rangePermission = EtcdPermissions.of(request.getPerm());
            change(
                    call,
                    new AuthChange.GrantPermission(request.getName(), rangePermission),
                    AuthRoleGrantPermissionResponse.getDefaultInstance());
        });
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> call) {
        ByteString key = request.getKey();
        change(
                call,
                new AuthChange.RevokePermission(request.getRole(), EtcdRequests.range(key, request.getRangeEnd())),
                AuthRoleRevokePermissionResponse.getDefaultInstance());
    }

    /// Throws unless the caller is root or administers a team. Call this before validating a
    /// request, so that only these users see validation errors.
    private void requireAdministrator() {
        RequestErrors.throwIfFailed(
                member.store().authorizer().checkAdministrator(AuthenticationInterceptor.currentCaller()));
    }

    private static void requireOwnOrRoot(StoreView store, Caller caller, boolean isOwn) {
        RequestErrors.throwIfFailed(
                isOwn
                        ? store.authorizer().checkAuthenticated(caller)
                        : store.authorizer().checkRoot(caller));
    }

    private static void requireUser(String name) {
        if (name.isEmpty()) {
            throw RequestErrors.emptyUser();
        }
    }
}
