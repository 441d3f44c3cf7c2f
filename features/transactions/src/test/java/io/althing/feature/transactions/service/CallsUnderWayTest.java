package io.althing.feature.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class CallsUnderWayTest {
    private final MemoryPool memory =
            new MemoryPools(1 << 30).get(HeapShare.WORK).limit(128 << 20, 128 << 20);
    private CallRates rates = new CallRates(CoordinatorSettings.DEFAULT.callsPerSecond());
    private CallsUnderWay calls = new CallsUnderWay(rates, memory);

    private boolean begin(String worker, int transaction, Bytes input) {
        return calls.begin(new DueCall(
                Integer.toString(transaction),
                TransactionKind.SAGA,
                "app",
                "",
                0,
                worker,
                DueCall.Direction.FORWARD,
                1,
                new BranchCall("worker:" + worker, "", 1),
                TryState.UNKNOWN,
                input,
                Collections.emptySortedMap()));
    }

    private boolean isLeftOut(String worker, int transaction) {
        return calls.leftOut().test("worker:" + worker, new CallKey(Integer.toString(transaction), worker));
    }

    @Test
    void manyParticipantsThatHangLeaveSomethingForOthers() {
        for (int i = 0; i < CallsUnderWay.OF_PARTICIPANT_MAX; i++) {
            for (int worker = 0; worker < 50; worker++) {
                begin("hanging-" + worker, i, Bytes.EMPTY);
            }
        }
        assertThat(isLeftOut("hanging-0", CallsUnderWay.OF_PARTICIPANT_MAX)).isTrue();
        assertThat(isLeftOut("other", 1)).isFalse();
        assertThat(begin("other", 1, Bytes.EMPTY)).isTrue();
    }

    @Test
    void aParticipantAtItsRateWaitsForTheNextSecondAndOthersDoNot() {
        rates = new CallRates(1);
        calls = new CallsUnderWay(rates, memory);
        rates.advance(5_200);
        assertThat(begin("stock", 1, Bytes.EMPTY)).isTrue();
        calls.end(new CallKey("1", "stock"));
        rates.advance(5_999);
        assertThat(isLeftOut("stock", 2)).isTrue();
        assertThat(begin("stock", 2, Bytes.EMPTY)).isFalse();
        assertThat(begin("other", 2, Bytes.EMPTY)).isTrue();
        assertThat(rates.nextMillis()).isEqualTo(6_000);
        rates.advance(6_000);
        assertThat(rates.nextMillis()).isEqualTo(Long.MAX_VALUE);
        assertThat(begin("stock", 2, Bytes.EMPTY)).isTrue();
    }

    @Test
    void longInputsOfOneParticipantLeaveMemoryForOthers() {
        var input = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < CallsUnderWay.OF_PARTICIPANT_MAX; i++) {
            begin("hanging", i, input);
        }
        assertThat(isLeftOut("hanging", CallsUnderWay.OF_PARTICIPANT_MAX)).isTrue();
        assertThat(begin("other", 1, input)).isTrue();
        assertThat(memory.heldBytes()).isEqualTo(33 << 20);
        calls.end(new CallKey("0", "hanging"));
        calls.end(new CallKey("1", "hanging"));
        assertThat(isLeftOut("hanging", CallsUnderWay.OF_PARTICIPANT_MAX)).isFalse();
    }
}
