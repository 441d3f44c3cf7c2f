package io.althing.protocol.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.protocol.seata.wire.Frame;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.seata.core.exception.TransactionExceptionCode;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.MergeResultMessage;
import org.apache.seata.core.protocol.MergedWarpMessage;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndRequest;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndResponse;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitResponse;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.BranchReportRequest;
import org.apache.seata.core.protocol.transaction.BranchReportResponse;
import org.apache.seata.core.protocol.transaction.BranchRollbackRequest;
import org.apache.seata.core.protocol.transaction.BranchRollbackResponse;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalCommitRequest;
import org.apache.seata.core.protocol.transaction.GlobalCommitResponse;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryResponse;
import org.apache.seata.core.protocol.transaction.GlobalReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalReportResponse;
import org.apache.seata.core.protocol.transaction.GlobalRollbackRequest;
import org.apache.seata.core.protocol.transaction.GlobalRollbackResponse;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Messages of an application that begins transactions, and of one that has a database.
class TransactionsTest {
    private static final String DATABASE = "jdbc:h2:mem:bank";
    private static final String KEEPS_ROWS = "{\"autoCommit\":false}";

    private static SeataFixture server;

    private RawClient manager;
    private RawClient resource;

    @BeforeAll
    static void start() throws IOException {
        server = new SeataFixture(Map.of());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() throws IOException {
        manager = RawClient.registered(server.port(), "shop", "");
        resource = RawClient.registered(server.port(), "bank", DATABASE + ",reserve");
    }

    @AfterEach
    void disconnect() throws IOException {
        manager.close();
        resource.close();
    }

    private String begin() throws IOException {
        var request = new GlobalBeginRequest();
        // A transaction that a test leaves open must not be rolled back during a later test.
        request.setTimeout(3_600_000);
        GlobalBeginResponse response = manager.call(request);
        assertThat(response.getResultCode()).isEqualTo(ResultCode.Success);
        return response.getXid();
    }

    private BranchRegisterResponse register(String xid, BranchType type, String rows, String data) throws IOException {
        var request = new BranchRegisterRequest();
        request.setXid(xid);
        request.setBranchType(type);
        request.setResourceId(type == BranchType.AT ? DATABASE : "reserve");
        request.setLockKey(rows);
        request.setApplicationData(data);
        return resource.call(request);
    }

    private long branch(String xid, String rows) throws IOException {
        var response = register(xid, BranchType.AT, rows, KEEPS_ROWS);
        assertThat(response.getMsg()).isNull();
        return response.getBranchId();
    }

    private void respond(RawClient.Received call, AbstractBranchEndResponse response, BranchStatus status)
            throws IOException {
        respond(resource, call, response, status);
    }

    private static void respond(
            RawClient client, RawClient.Received call, AbstractBranchEndResponse response, BranchStatus status)
            throws IOException {
        var request = (AbstractBranchEndRequest) call.message();
        response.setXid(request.getXid());
        response.setBranchId(request.getBranchId());
        response.setBranchStatus(status);
        response.setResultCode(ResultCode.Success);
        client.send(Frame.Type.RESPONSE, call.id(), response);
    }

    /// Sends a request whose response comes after the calls to participants.
    private void decide(AbstractMessage request) throws IOException {
        manager.send(Frame.Type.REQUEST, 1_000, request);
    }

    private static GlobalCommitRequest commit(String xid) {
        var request = new GlobalCommitRequest();
        request.setXid(xid);
        return request;
    }

    private static GlobalRollbackRequest rollback(String xid) {
        var request = new GlobalRollbackRequest();
        request.setXid(xid);
        return request;
    }

    private GlobalStatus status(String xid) throws IOException {
        var request = new GlobalStatusRequest();
        request.setXid(xid);
        return manager.<GlobalStatusResponse>call(request).getGlobalStatus();
    }

    private void awaitStatus(String xid, GlobalStatus status) throws IOException {
        long endNanos = System.nanoTime() + 60_000_000_000L;
        while (status(xid) != status) {
            assertThat(System.nanoTime()).as(status.name()).isLessThan(endNanos);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void rowsAreFreeFromTheDecisionToCommitOn() throws IOException {
        String xid = begin();
        assertThat(xid).startsWith("127.0.0.1:" + server.port() + ":");
        long branch = branch(xid, "account:1,2;stock:7");

        String other = begin();
        assertThat(register(other, BranchType.AT, "account:3,2", KEEPS_ROWS).getTransactionExceptionCode())
                .isEqualTo(TransactionExceptionCode.LockKeyConflict);
        assertThat(isFree(other, "stock:7")).isFalse();
        assertThat(isFree(other, "account:3")).as("all rows or none").isTrue();
        assertThat(isFree(xid, "stock:7")).isTrue();

        assertThat(manager.<GlobalCommitResponse>call(commit(xid)).getGlobalStatus())
                .isEqualTo(GlobalStatus.Committed);
        var call = resource.receive();
        assertThat(call.id()).as("no request of a client has this id").isNegative();
        assertThat(call.message()).isInstanceOfSatisfying(BranchCommitRequest.class, request -> {
            assertThat(request.getXid()).isEqualTo(xid);
            assertThat(request.getBranchId()).isEqualTo(branch);
            assertThat(request.getResourceId()).isEqualTo(DATABASE);
            assertThat(request.getApplicationData()).isEqualTo(KEEPS_ROWS);
        });
        assertThat(isFree(other, "account:2")).isTrue();
        respond(call, new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        awaitStatus(xid, GlobalStatus.Committed);
    }

    @Test
    void aBranchLocksTwentyThousandRowsOrNone() throws IOException {
        String rows =
                IntStream.range(0, 20_000).mapToObj(i -> "row-" + i).collect(Collectors.joining(",", "large:", ""));
        String small = begin();
        String large = begin();
        branch(small, "large:row-19999");
        assertThat(register(large, BranchType.AT, rows, KEEPS_ROWS).getTransactionExceptionCode())
                .isEqualTo(TransactionExceptionCode.LockKeyConflict);
        assertThat(isFree(small, "large:row-0")).isTrue();
        manager.call(commit(small));
        respond(resource.receive(), new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        awaitStatus(small, GlobalStatus.Committed);

        long branch = branch(large, rows);
        for (int row : List.of(0, 999, 1_000, 19_999)) {
            assertThat(isFree(small, "large:row-" + row)).isFalse();
        }
        decide(rollback(large));
        var call = resource.receive();
        assertThat(((BranchRollbackRequest) call.message()).getBranchId()).isEqualTo(branch);
        assertThat(isFree(small, "large:row-0")).isFalse();
        respond(call, new BranchRollbackResponse(), BranchStatus.PhaseTwo_Rollbacked);
        awaitEnd(large, GlobalStatus.Rollbacked);
        assertThat(isFree(small, rows)).isTrue();
    }

    private void awaitEnd(String xid, GlobalStatus status) throws IOException {
        manager.receive();
        awaitStatus(xid, status);
    }

    private boolean isFree(String xid, String rows) throws IOException {
        var request = new GlobalLockQueryRequest();
        request.setXid(xid);
        request.setBranchType(BranchType.AT);
        request.setResourceId(DATABASE);
        request.setLockKey(rows);
        return resource.<GlobalLockQueryResponse>call(request).isLockable();
    }

    @Test
    void branchesAreRolledBackInReverseOrderAndKeepTheirRowsUntilThen() throws IOException {
        String xid = begin();
        long first = branch(xid, "account:10");
        long second = branch(xid, "account:10,11");
        String other = begin();

        decide(rollback(xid));
        var call = resource.receive();
        assertThat(((BranchRollbackRequest) call.message()).getBranchId()).isEqualTo(second);
        assertThat(register(other, BranchType.AT, "account:10", KEEPS_ROWS).getTransactionExceptionCode())
                .as("the rollback may wait for rows of this client")
                .isEqualTo(TransactionExceptionCode.LockKeyConflictFailFast);
        assertThat(register(other, BranchType.AT, "account:10", "").getTransactionExceptionCode())
                .isEqualTo(TransactionExceptionCode.LockKeyConflict);

        respond(call, new BranchRollbackResponse(), BranchStatus.PhaseTwo_Rollbacked);
        call = resource.receive();
        assertThat(((BranchRollbackRequest) call.message()).getBranchId()).isEqualTo(first);
        respond(call, new BranchRollbackResponse(), BranchStatus.PhaseTwo_Rollbacked);

        assertThat(((GlobalRollbackResponse) manager.receive().message()).getGlobalStatus())
                .isEqualTo(GlobalStatus.Rollbacked);
        branch(other, "account:10");
        assertThat(manager.<GlobalCommitResponse>call(commit(xid)).getGlobalStatus())
                .as("clients report an error for it")
                .isEqualTo(GlobalStatus.TimeoutRollbacked);
    }

    @Test
    void aFailedCallIsRepeatedUntilItSucceeds() throws IOException {
        String xid = begin();
        register(xid, BranchType.TCC, "", "{\"amount\":7}");
        decide(commit(xid));
        respond(resource.receive(), new BranchCommitResponse(), BranchStatus.PhaseTwo_CommitFailed_Retryable);
        respond(resource.receive(), new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        assertThat(((GlobalCommitResponse) manager.receive().message()).getGlobalStatus())
                .isEqualTo(GlobalStatus.Committed);
    }

    @Test
    void aResponseForAnotherBranchDoesNotEndTheCall() throws IOException {
        String xid = begin();
        register(xid, BranchType.TCC, "", "{\"amount\":7}");
        decide(commit(xid));
        var call = resource.receive();
        var late = new BranchCommitResponse();
        late.setXid(xid);
        late.setBranchId(1);
        late.setBranchStatus(BranchStatus.PhaseTwo_Committed);
        late.setResultCode(ResultCode.Success);
        resource.send(Frame.Type.RESPONSE, call.id(), late);
        respond(call, new BranchCommitResponse(), BranchStatus.PhaseTwo_CommitFailed_Retryable);
        respond(resource.receive(), new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        assertThat(((GlobalCommitResponse) manager.receive().message()).getGlobalStatus())
                .isEqualTo(GlobalStatus.Committed);
    }

    @Test
    void onlyAConnectionThatCouldHaveBeenCalledEndsACall() throws IOException {
        String xid = begin();
        register(xid, BranchType.TCC, "", "");
        decide(commit(xid));
        var call = resource.receive();
        var failure = new BranchCommitResponse();
        failure.setBranchStatus(BranchStatus.Unknown);
        failure.setResultCode(ResultCode.Failed);

        try (var withoutResource = RawClient.registered(server.port(), "bank", DATABASE);
                var otherApplication = RawClient.registered(server.port(), "other", "reserve");
                var second = RawClient.registered(server.port(), "bank", "reserve")) {
            for (RawClient stranger : List.of(withoutResource, otherApplication)) {
                stranger.send(Frame.Type.RESPONSE, call.id(), failure);
                // The member has handled the failure when it responds to this request.
                stranger.call(commit("10.0.0.9:8091:4711"));
            }
            respond(second, call, new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);

            assertThat(((GlobalCommitResponse) manager.receive().message()).getGlobalStatus())
                    .isEqualTo(GlobalStatus.Committed);
        }
    }

    @Test
    void aBranchWhoseFirstPhaseFailedIsNotCalled() throws IOException {
        String xid = begin();
        var report = new BranchReportRequest();
        report.setXid(xid);
        report.setBranchId(branch(xid, "account:20"));
        report.setStatus(BranchStatus.PhaseOne_Failed);
        assertThat(resource.<BranchReportResponse>call(report).getResultCode()).isEqualTo(ResultCode.Success);
        assertThat(manager.<GlobalRollbackResponse>call(rollback(xid)).getGlobalStatus())
                .isEqualTo(GlobalStatus.Rollbacked);
    }

    /// Makes the application that has the database one with Seata's saga engine, too.
    private String beginSaga(int timeoutMillis) throws IOException {
        resource.close();
        resource = RawClient.registered(server.port(), "shop", "shop#group");
        var request = new GlobalBeginRequest();
        request.setTransactionName("$Saga_transfer");
        request.setTimeout(timeoutMillis);
        return manager.<GlobalBeginResponse>call(request).getXid();
    }

    private GlobalStatus report(String xid, GlobalStatus status) throws IOException {
        var request = new GlobalReportRequest();
        request.setXid(xid);
        request.setGlobalStatus(status);
        return manager.<GlobalReportResponse>call(request).getGlobalStatus();
    }

    @Test
    void aSagaThatRecoversForwardIsContinuedAfterItsTimeout() throws IOException {
        String xid = beginSaga(1);
        var call = resource.receive();
        assertThat(call.message()).isInstanceOfSatisfying(BranchRollbackRequest.class, request -> {
            assertThat(request.getBranchType()).isEqualTo(BranchType.SAGA);
            assertThat(request.getApplicationData()).isEqualTo("TimeoutRollbacking");
        });
        respond(call, new BranchRollbackResponse(), BranchStatus.PhaseTwo_CommitFailed_Retryable);
        call = resource.receive();
        assertThat(call.message()).isInstanceOf(BranchCommitRequest.class);
        respond(call, new BranchCommitResponse(), BranchStatus.PhaseTwo_RollbackFailed_Retryable);
        call = resource.receive();
        assertThat(((BranchRollbackRequest) call.message()).getApplicationData())
                .isEqualTo("RollbackRetrying");
        respond(call, new BranchRollbackResponse(), BranchStatus.PhaseTwo_Rollbacked);
        awaitStatus(xid, GlobalStatus.Rollbacked);
    }

    @Test
    void aSagaThatTheEngineCompensatesWhenItIsContinuedIsRolledBack() throws IOException {
        String xid = beginSaga(3_600_000);
        assertThat(register(xid, BranchType.TCC, "", "").getMsg()).contains("branches of other modes");
        report(xid, GlobalStatus.CommitRetrying);
        respond(resource.receive(), new BranchCommitResponse(), BranchStatus.PhaseTwo_Rollbacked);
        awaitStatus(xid, GlobalStatus.Rollbacked);
    }

    @Test
    void theReportOfASagaDoesNotDecideTheTransactionAroundIt() throws IOException {
        String xid = begin();
        assertThat(report(xid, GlobalStatus.Committed)).isEqualTo(GlobalStatus.Begin);
        assertThat(register(xid, BranchType.SAGA, "", "").getMsg()).contains("outside of");
    }

    @Test
    void aGroupOfRequestsHasOneResponse() throws IOException {
        String xid = begin();
        var status = new GlobalStatusRequest();
        status.setXid(xid);
        var group = new MergedWarpMessage();
        for (int i = 0; i < 3; i++) {
            group.msgs.add(status);
            group.msgIds.add(i);
        }
        manager.send(Frame.Type.ONE_WAY, 77, group);
        var response = manager.receive();
        assertThat(response.id()).isEqualTo(77);
        assertThat(((MergeResultMessage) response.message()).getMsgs())
                .hasSize(3)
                .allMatch(each -> ((GlobalStatusResponse) each).getGlobalStatus() == GlobalStatus.Begin);
    }

    @Test
    void anUnknownTransactionIsAnErrorOfItsRequest() throws IOException {
        String foreign = "10.0.0.9:8091:4711";
        assertThat(register(foreign, BranchType.AT, "account:1", "").getTransactionExceptionCode())
                .isEqualTo(TransactionExceptionCode.GlobalTransactionNotExist);
        assertThat(register("", BranchType.AT, "account:1", "").getResultCode()).isEqualTo(ResultCode.Failed);
        assertThat(manager.<GlobalCommitResponse>call(commit(foreign)).getGlobalStatus())
                .isEqualTo(GlobalStatus.Finished);
        assertThat(status(foreign)).isEqualTo(GlobalStatus.Finished);
    }

    @Test
    void aClientThatBreaksTheProtocolLosesItsConnection() throws IOException {
        try (var client = new RawClient(server.port())) {
            client.send(
                    "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
        }
        try (var client = new RawClient(server.port())) {
            client.send(Frame.Type.REQUEST, 1, new GlobalBeginRequest());
            assertThatThrownBy(client::receive).as("not registered").isInstanceOf(EOFException.class);
        }
        assertThat(begin()).isNotEmpty();
    }

    @Test
    void heartbeatsAreAnswered() throws IOException {
        manager.send(Frame.Type.HEARTBEAT, 5, null);
        var response = manager.receive();
        assertThat(response.type()).isEqualTo(Frame.Type.HEARTBEAT_RESPONSE.ordinal());
        assertThat(response.id()).isEqualTo(5);
    }

    @Test
    void aCommitWithTccDoesNotWaitForTheDeletionOfUndoLogs() throws IOException {
        String xid = begin();
        long withUndoLog = branch(xid, "mixed:1");
        register(xid, BranchType.TCC, "", "");
        decide(commit(xid));
        var calls = List.of(resource.receive(), resource.receive());
        int slow = ((AbstractBranchEndRequest) calls.getFirst().message()).getBranchId() == withUndoLog ? 0 : 1;
        respond(calls.get(1 - slow), new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        assertThat(((GlobalCommitResponse) manager.receive().message()).getGlobalStatus())
                .isEqualTo(GlobalStatus.Committed);
        respond(calls.get(slow), new BranchCommitResponse(), BranchStatus.PhaseTwo_Committed);
        awaitStatus(xid, GlobalStatus.Committed);
    }
}
