package io.althing.platform.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.v1.GetRoleRequest;
import io.althing.api.v1.GetRoleResponse;
import io.althing.api.v1.GrantPermissionRequest;
import io.althing.api.v1.GrantPermissionResponse;
import io.althing.api.v1.ListBroadPermissionsRequest;
import io.althing.api.v1.ListBroadPermissionsResponse;
import io.althing.api.v1.ListPermissionFeaturesRequest;
import io.althing.api.v1.ListPermissionFeaturesResponse;
import io.althing.api.v1.RolePermission;
import io.althing.api.v1.RolesGrpc;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.TeamDelegation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Implements `althing.v1.Roles`.
final class RolesService extends RolesGrpc.RolesImplBase {

    @Limit(
            of = "broad permissions that `doctor` lists",
            per = Limit.Per.REQUEST,
            beyond = "it reports how many further ones there are")
    private static final int BROAD_MAX = 200;

    /// As the end of a range, a zero byte means that the range has no end.
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    private final Member member;
    private final PermissionFeatures features = PermissionFeatures.installed();

    RolesService(Member member) {
        this.member = member;
    }

    @Override
    public void grant(GrantPermissionRequest request, StreamObserver<GrantPermissionResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.whenLinearizable(
                member,
                call,
                store -> UnaryResponses.respond(call, () -> {
                    RequestErrors.throwIfFailed(store.authorizer().checkAdministrator(caller));
                    RangePermission permission = permissionOf(request.getPermission());
                    features.check(permission);
                    var change = new AuthChange.GrantPermission(request.getRole(), permission);
                    var written = new CompletableFuture<Outcome<CommandResult>>();
                    member.write(change.onBehalfOf(caller), written::complete);
                    return written.thenApply(outcome -> response(caller, change, outcome));
                }));
    }

    private GrantPermissionResponse response(Caller caller, AuthChange change, Outcome<CommandResult> outcome) {
        return switch (outcome) {
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                throw failure == Failure.PERMISSION_DENIED
                                && TeamDelegation.explain(member.store().auth(), caller, change)
                                        instanceof String reason
                        ? ErrorKind.PERMISSION_DENIED.because("althing: permission denied: " + reason)
                        : RequestErrors.of(failure);
            case Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, var rejection)) ->
                throw ModuleRequests.unexpected(rejection);
            case Outcome.Answered<CommandResult>(var result) ->
                GrantPermissionResponse.newBuilder()
                        .setRevision(result.revision())
                        .build();
        };
    }

    @Override
    public void get(GetRoleRequest request, StreamObserver<GetRoleResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            AuthState auth = store.auth();
            String name = request.getRole();
            boolean isOwn = caller.user() instanceof String user
                    && auth.user(user) instanceof User self
                    && self.roles().contains(name);
            RequestErrors.throwIfFailed(
                    isOwn || auth.teams().maySeeRole(caller, name)
                            ? store.authorizer().checkAuthenticated(caller)
                            : store.authorizer().checkRoot(caller));
            if (!(auth.role(name) instanceof UserRole role)) {
                throw RequestErrors.of(Failure.ROLE_NOT_FOUND);
            }
            List<RangePermission> permissions = name.equals(UserRole.ROOT)
                    ? List.of(new RangePermission(Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null)))
                    : auth.derivedRoles().permissionsOf(role);
            return GetRoleResponse.newBuilder()
                    .addAllPermissions(
                            permissions.stream().map(RolesService::message).toList())
                    .build();
        });
    }

    @Override
    public void listFeatures(
            ListPermissionFeaturesRequest request, StreamObserver<ListPermissionFeaturesResponse> call) {
        var response = ListPermissionFeaturesResponse.newBuilder();
        features.all()
                .forEach(each ->
                        response.addFeaturesBuilder().setName(each.feature()).addAllPatterns(each.patterns()));
        UnaryResponses.complete(call, response.build());
    }

    @Override
    public void listBroad(ListBroadPermissionsRequest request, StreamObserver<ListBroadPermissionsResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            RequestErrors.throwIfFailed(store.authorizer().checkRoot(caller));
            var response = ListBroadPermissionsResponse.newBuilder();
            for (UserRole role : store.auth().roles().values()) {
                if (role.derivation() != null) {
                    // One remedy narrows all permissions of a derived role, so one example is enough.
                    store.auth().derivedRoles().permissionsOf(role).stream()
                            .filter(each -> !prefixedFeatures(each).isEmpty())
                            .limit(1)
                            .forEach(each -> addIfBroad(response, role.name(), each));
                } else if (!role.name().equals(UserRole.ROOT)) {
                    role.rangePermissions().forEach(each -> addIfBroad(response, role.name(), each));
                }
            }
            return response.build();
        });
    }

    private List<String> prefixedFeatures(RangePermission permission) {
        return permission.features().isEmpty() ? features.prefixedIn(permission.range()) : List.of();
    }

    private void addIfBroad(ListBroadPermissionsResponse.Builder response, String role, RangePermission permission) {
        List<String> prefixed = prefixedFeatures(permission);
        if (prefixed.isEmpty()) {
            return;
        }
        if (response.getPermissionsCount() == BROAD_MAX) {
            response.setOmitted(response.getOmitted() + 1);
            return;
        }
        var reached = new TreeSet<>(prefixed);
        reached.addAll(List.of(PermissionSpace.KEYS_FEATURE, PermissionSpace.COORDINATION_FEATURE));
        response.addPermissionsBuilder()
                .setRole(role)
                .setPermission(message(permission))
                .addAllReachedFeatures(reached);
    }

    private static RangePermission permissionOf(RolePermission message) {
        Access access = switch (message.getKind()) {
            case READ -> Access.READ;
            case WRITE -> Access.WRITE;
            case READWRITE -> Access.READ_WRITE;
            case UNRECOGNIZED -> throw new IllegalArgumentException("the kind must be READ, WRITE or READWRITE");
        };
        Bytes key = ByteStrings.toBytes(message.getKey());
        ByteString end = message.getRangeEnd();
        KeyRange range = end.isEmpty()
                ? KeyRange.single(key)
                : new KeyRange(key, end.equals(NO_END) ? null : ByteStrings.toBytes(end));
        if (key.isEmpty() || range.isEmpty()) {
            throw new IllegalArgumentException("the key must not be empty, and must come before the end of the range");
        }
        return new RangePermission(access, range, message.getFeaturesList());
    }

    private static RolePermission message(RangePermission permission) {
        KeyRange range = permission.range();
        ByteString end = range.to() instanceof Bytes to ? ByteStrings.toByteString(to) : NO_END;
        return RolePermission.newBuilder()
                .setKind(
                        switch (permission.access()) {
                            case READ -> RolePermission.Kind.READ;
                            case WRITE -> RolePermission.Kind.WRITE;
                            case READ_WRITE -> RolePermission.Kind.READWRITE;
                        })
                .setKey(ByteStrings.toByteString(range.from()))
                .setRangeEnd(range.isSingle() ? ByteString.EMPTY : end)
                .addAllFeatures(permission.features())
                .build();
    }
}
