package io.althing.protocol.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.protocol.seata.wire.Frame;
import io.althing.store.memory.HeapShare;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.seata.core.exception.TransactionExceptionCode;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryResponse;
import org.apache.seata.core.protocol.transaction.GlobalRollbackRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A branch with many rows locks them in parts, between which other transactions go on.
class LargeBranchesTest {
    private static final String DATABASE = "jdbc:h2:mem:bank";
    private static final int FIRST = 10_000;
    private static final int LAST = 19_999;

    private final SeataFixture server = new SeataFixture(Map.of());
    private final RawClient manager = RawClient.registered(server.port(), "shop", "");
    private final RawClient one = RawClient.registered(server.port(), "bank", DATABASE);
    private final RawClient other = RawClient.registered(server.port(), "bank", DATABASE);

    LargeBranchesTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : List.of(manager, one, other)) {
            client.close();
        }
        server.close();
    }

    @Test
    void aConflictInALaterPartRefusesTheBranchAndItsRowsAreFreeWhenTheTransactionEnds() throws IOException {
        for (int attempt = 0; attempt < 50; attempt++) {
            String table = "table" + attempt;
            String large = begin();
            String small = begin();
            String all = rows(table, IntStream.rangeClosed(FIRST, LAST));
            one.send(Frame.Type.REQUEST, 1_000, branch(new BranchRegisterRequest(), large, all));
            await(false, small, table + ":" + FIRST);

            BranchRegisterResponse between = other.call(branch(new BranchRegisterRequest(), small, table + ":" + LAST));

            var response = (BranchRegisterResponse) one.receive().message();
            assertThat(response.getResultCode()).isNotEqualTo(between.getResultCode());
            if (between.getResultCode() == ResultCode.Success) {
                assertThat(response.getTransactionExceptionCode()).isEqualTo(TransactionExceptionCode.LockKeyConflict);
                var rollback = new GlobalRollbackRequest();
                rollback.setXid(large);
                manager.call(rollback);
                await(true, small, all);
                assertThat(isFree(large, table + ":" + LAST)).isFalse();
                return;
            }
        }
        throw new AssertionError("no request came between two parts");
    }

    @Test
    void ofTwoBranchesWithTheSameRowsInOppositeOrderOneSucceeds() throws IOException {
        String up = rows("table", IntStream.rangeClosed(FIRST, LAST));
        String down = rows("table", IntStream.rangeClosed(FIRST, LAST).map(row -> FIRST + LAST - row));
        var first = branch(new BranchRegisterRequest(), begin(), up);
        var second = branch(new BranchRegisterRequest(), begin(), down);

        one.send(Frame.Type.REQUEST, 1_000, first);
        other.send(Frame.Type.REQUEST, 1_000, second);

        assertThat(List.of(one.receive(), other.receive()))
                .extracting(each -> ((BranchRegisterResponse) each.message()).getResultCode())
                .containsExactlyInAnyOrder(ResultCode.Success, ResultCode.Failed);
    }

    @Test
    void aBranchLocksNoFurtherRowsAfterItsClientHasLeft() throws IOException {
        String abandoned = begin();
        String longer = begin();
        String rows = rows("left", IntStream.rangeClosed(FIRST, 49_999));
        one.send(Frame.Type.REQUEST, 1_000, branch(new BranchRegisterRequest(), abandoned, rows));
        one.close();

        // The parts of both branches would alternate, so the first would be complete before one of twice its size.
        assertThat(register(longer, rows("stayed", IntStream.range(0, 80_000))).getResultCode())
                .isEqualTo(ResultCode.Success);

        assertThat(isFree(longer, "left:49999")).isTrue();
    }

    @Test
    void theNamesOfLocksCountAsMemoryOfTheirRequest() throws IOException {
        var pool = server.context.member().memory(HeapShare.WORK).limit(8 << 20, Long.MAX_VALUE);
        String xid = begin();
        // This request has 20 kB, but each name repeats the table, so the names have 4 MB.
        String rows = rows("t".repeat(900), IntStream.range(0, 4_000));
        try (var taken = pool.open("another user")) {
            taken.resize(4 << 20);

            assertThat(register(xid, rows).getMsg()).contains("too many requests");
            assertThat(register(xid, "small:1").getResultCode()).isEqualTo(ResultCode.Success);
        }

        // Each of these fits only if the one before it has released its memory.
        assertThat(isFree(begin(), rows)).isTrue();
        assertThat(register(xid, rows).getResultCode()).isEqualTo(ResultCode.Success);
        assertThat(register(xid, rows).getResultCode()).isEqualTo(ResultCode.Success);
    }

    private BranchRegisterResponse register(String xid, String rows) throws IOException {
        return other.call(branch(new BranchRegisterRequest(), xid, rows));
    }

    private static String rows(String table, IntStream rows) {
        return rows.mapToObj(Integer::toString).collect(Collectors.joining(",", table + ":", ""));
    }

    private String begin() throws IOException {
        var request = new GlobalBeginRequest();
        request.setTimeout(3_600_000);
        return manager.<GlobalBeginResponse>call(request).getXid();
    }

    private static BranchRegisterRequest branch(BranchRegisterRequest request, String xid, String rows) {
        request.setXid(xid);
        request.setBranchType(BranchType.AT);
        request.setResourceId(DATABASE);
        request.setLockKey(rows);
        return request;
    }

    private void await(boolean areFree, String xid, String rows) throws IOException {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (isFree(xid, rows) != areFree) {
            assertThat(System.nanoTime() - deadline).as("free: " + areFree).isNegative();
        }
    }

    private boolean isFree(String xid, String rows) throws IOException {
        return other.<GlobalLockQueryResponse>call(branch(new GlobalLockQueryRequest(), xid, rows))
                .isLockable();
    }
}
