package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.Resource;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import org.junit.jupiter.api.Test;

class RequestDescriptionTest {
    private static PutRequest put(ByteString key) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8("secret"))
                .build();
    }

    @Test
    void descriptionsContainKeysButNoValues() {
        assertThat(RequestDescription.of(KVGrpc.getPutMethod(), put(ByteString.copyFromUtf8("orders/17"))))
                .isEqualTo("put 'orders/17'");
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .build();
        assertThat(RequestDescription.of(KVGrpc.getRangeMethod(), range)).isEqualTo("get 'a' and following keys");
        assertThat(RequestDescription.of(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance()))
                .isEqualTo("transaction");
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName("orders")
                .setPassword("secret")
                .build();
        assertThat(RequestDescription.of(AuthGrpc.getAuthenticateMethod(), login))
                .isEqualTo("login as 'orders'");
    }

    @Test
    void binaryAndLongNamesAreShortened() {
        assertThat(RequestDescription.of(KVGrpc.getPutMethod(), put(ByteString.fromHex("ff00"))))
                .isEqualTo("put '0xff00'");
        assertThat(RequestDescription.of(KVGrpc.getPutMethod(), put(ByteString.copyFromUtf8("line\nbreak"))))
                .isEqualTo("put 'line?break'");
        assertThat(RequestDescription.of(KVGrpc.getPutMethod(), put(ByteString.copyFromUtf8("k".repeat(2_000)))))
                .hasSizeLessThan(100)
                .endsWith("…'");
    }

    @Test
    void theFirstLocksAreNamedAndTheOthersCounted() {
        AcquireRequest.Builder acquire = AcquireRequest.newBuilder();
        for (int i = 1; i <= 5; i++) {
            acquire.addResources(Resource.newBuilder().setName("stock/" + i));
        }
        assertThat(RequestDescription.of(LocksGrpc.getAcquireMethod(), acquire.build()))
                .isEqualTo("acquisition of 'stock/1', 'stock/2', 'stock/3' and 2 more");
    }

    @Test
    void descriptionsContainUsersAndMembersButNoPasswords() {
        assertThat(RequestDescription.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
                .isEqualTo("status of a member");
        assertThat(RequestDescription.of(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole("clerk")
                                .setKey(ByteString.copyFromUtf8("orders/"))
                                .build()))
                .isEqualTo("revocation of a permission from role 'clerk'");
        assertThat(RequestDescription.of(
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName("ann")
                                .setPassword("secret")
                                .build()))
                .isEqualTo("addition of user 'ann'");
    }

    @Test
    void unknownMethodsAreDescribedByTheirName() {
        assertThat(RequestDescription.of(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()))
                .isEqualTo("etcdserverpb.Maintenance/Hash");
    }
}
