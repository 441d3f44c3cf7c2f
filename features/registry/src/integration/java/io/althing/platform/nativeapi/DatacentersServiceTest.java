package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SubscribeRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.Permission;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class DatacentersServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(fixture.channel());
    }

    private void addUser(String name, String role) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("the-password")
                .build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(role)
                .build());
    }

    private Metadata token(String name) {
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth().authenticate(AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword("the-password")
                                .build())
                        .getToken());
        return headers;
    }

    private ReadRegistryResponse read(ReadRegistryResponse known) {
        return DatacentersGrpc.newBlockingStub(fixture.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("follower")))
                .readRegistry(ReadRegistryRequest.newBuilder()
                        .setKnownCluster(known.getCluster())
                        .setKnownRevision(known.getRevision())
                        .setKnownPermissions(known.getPermissions())
                        .setWaitMillis(1)
                        .build());
    }

    /// Registers an instance of `orders`, and lets the user `follower` read all services.
    private void enableAuthentication() {
        ServicesGrpc.newBlockingStub(fixture.channel())
                .register(RegisterInstanceRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setId(InstanceId.newBuilder().setName("a"))
                                .setService("orders")
                                .setHost("10.0.0.1"))
                        .build());
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("reader").build());
        addUser("root", "root");
        addUser("follower", "reader");
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("reader")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READ)
                        .setKey(ByteString.copyFromUtf8("service/"))
                        .setRangeEnd(ByteString.copyFromUtf8("service0")))
                .build());
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Test
    void aListFollowsWhenTheCallerMayReadLess() {
        enableAuthentication();

        var list = read(ReadRegistryResponse.getDefaultInstance());
        assertThat(list.getIsList()).isTrue();
        assertThat(list.getOperations().toStringUtf8()).contains("orders");
        assertThat(read(list).getIsList()).isFalse();

        revokeRole();
        var after = read(list);
        assertThat(after.getIsList()).isTrue();
        assertThat(after.getOperations().toStringUtf8()).doesNotContain("orders");
    }

    private void revokeRole() {
        AuthGrpc.newBlockingStub(fixture.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName("follower")
                        .setRole("reader")
                        .build());
    }

    @Test
    void aSubscriptionEndsWhenItsUserLosesThePermission() throws Exception {
        enableAuthentication();
        var call = ServicesGrpc.newBlockingV2Stub(fixture.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("follower")))
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .subscribe();
        call.write(SubscribeRequest.newBuilder().setService("orders").build());
        assertThat(call.read().getInstancesList()).hasSize(1);

        revokeRole();
        assertThatThrownBy(() -> {
                    while (call.read() != null) {
                        // The member reports progress until it ends the call.
                    }
                })
                .hasMessageStartingWith("PERMISSION_DENIED");
    }
}
