package io.althing.protocol.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.ManagerRegistration;
import io.althing.protocol.seata.wire.ResourceUnregistration;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.RegisterTMResponse;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRollbackRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.apache.seata.core.protocol.transaction.GlobalRollbackRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusResponse;
import org.junit.jupiter.api.Test;

class ResourceOwnersTest {
    @Test
    void aClientThatClaimsTheResourceOfAnotherUserGetsNoCall() throws Exception {
        try (var server = new SeataFixture(Map.of())) {
            enableAuthentication(server);
            server.certificateUser = "thief";
            try (var thief = RawClient.registered(server.port(), "shop", "reserve")) {
                server.certificateUser = "shop";
                try (var manager = RawClient.registered(server.port(), "shop", "");
                        var resource = RawClient.registered(server.port(), "shop", "reserve")) {
                    String xid = rollBackOneBranch(manager, resource);

                    assertThat(resource.receive().message()).isInstanceOf(BranchRollbackRequest.class);
                    var status = new GlobalStatusRequest();
                    status.setXid(xid);
                    assertThat((Object) thief.call(status))
                            .as("the first frame that it gets")
                            .isInstanceOf(GlobalStatusResponse.class);
                }
            }
        }
    }

    @Test
    void aCallMovesToAnotherClientWhenItsResourceIsUnregistered() throws Exception {
        try (var server = new SeataFixture(Map.of());
                var manager = RawClient.registered(server.port(), "shop", "");
                var leaving = RawClient.registered(server.port(), "shop", "reserve,other")) {
            String xid = rollBackOneBranch(manager, leaving);
            assertThat(leaving.receive().message()).isInstanceOf(BranchRollbackRequest.class);

            var request = new ResourceUnregistration();
            request.setResourceIds("reserve");
            ResourceUnregistration.Response response = leaving.call(request);

            assertThat(response.getTypeCode()).isEqualTo((short) 106);
            assertThat(response.isIdentified()).isTrue();
            try (var staying = RawClient.registered(server.port(), "shop", "reserve")) {
                assertThat(staying.receive().message()).isInstanceOf(BranchRollbackRequest.class);
            }
            var status = new GlobalStatusRequest();
            status.setXid(xid);
            assertThat((Object) leaving.call(status)).as("its next frame").isInstanceOf(GlobalStatusResponse.class);
        }
    }

    @Test
    void rowsAreLockedAndQueriedOnlyWithThePermissionForTheirResource() throws Exception {
        try (var server = new SeataFixture(Map.of())) {
            enableAuthentication(server);
            server.certificateUser = "shop";
            try (var client = RawClient.registered(server.port(), "shop", "")) {
                var begin = new GlobalBeginRequest();
                begin.setTimeout(3_600_000);
                String xid = client.<GlobalBeginResponse>call(begin).getXid();

                for (var request : List.of(new GlobalLockQueryRequest(), new BranchRegisterRequest())) {
                    request.setXid(xid);
                    request.setBranchType(BranchType.AT);
                    request.setLockKey("account:1");
                    request.setResourceId("jdbc:mysql://db/bank");
                    AbstractResultMessage refused = client.call(request);
                    request.setResourceId("jdbc:mysql://db/shop");
                    AbstractResultMessage allowed = client.call(request);

                    assertThat(refused.getResultCode()).isEqualTo(ResultCode.Failed);
                    assertThat(refused.getMsg()).contains("transaction-resource/jdbc:mysql://db/bank");
                    assertThat(allowed.getResultCode()).isEqualTo(ResultCode.Success);
                }
            }
        }
    }

    private static String rollBackOneBranch(RawClient manager, RawClient resource) throws Exception {
        var begin = new GlobalBeginRequest();
        begin.setTimeout(3_600_000);
        String xid = manager.<GlobalBeginResponse>call(begin).getXid();
        var branch = new BranchRegisterRequest();
        branch.setXid(xid);
        branch.setBranchType(BranchType.TCC);
        branch.setResourceId("reserve");
        resource.call(branch);
        var rollback = new GlobalRollbackRequest();
        rollback.setXid(xid);
        manager.send(Frame.Type.REQUEST, 100, rollback);
        return xid;
    }

    private static void enableAuthentication(SeataFixture server) throws Exception {
        var ofShop = KeyRange.prefix(Bytes.utf8("transaction/shop/"));
        var database = KeyRange.single(Bytes.utf8("transaction-resource/jdbc:mysql://db/shop"));
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", ""),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("thief", ""),
                new AuthChange.AddUser("shop", ""),
                new AuthChange.AddRole("shop"),
                new AuthChange.GrantPermission("shop", new RangePermission(RangePermission.Access.READ_WRITE, ofShop)),
                new AuthChange.GrantPermission(
                        "shop", new RangePermission(RangePermission.Access.READ_WRITE, database)),
                new AuthChange.GrantRole("shop", "shop"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            server.member.write(change, applied::complete);
            applied.get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void aClientThatReliesOnAnAccessKeyIsRefused() throws Exception {
        try (var server = new SeataFixture(Map.of());
                var client = new RawClient(server.port())) {
            var registration = new ManagerRegistration("shop", "group");

            registration.setExtraData("ak=shop\ndigest=x\ntimestamp=1\n");
            assertThat(client.<RegisterTMResponse>call(registration).isIdentified())
                    .isFalse();

            // This is what Seata's client sends if it has no access key.
            registration.setExtraData("ak=null\ndigest=x\ntimestamp=1\n");
            assertThat(client.<RegisterTMResponse>call(registration).isIdentified())
                    .isTrue();
        }
    }
}
