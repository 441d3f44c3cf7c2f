package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.coordination.state.CoordinationRequest.CounterChange;
import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CountersTest {
    private static final Bytes NAME = Bytes.utf8("orders");

    private final CoordinationFixture coordinationFixture = new CoordinationFixture();
    private long lastRequest;

    private ModuleResponse change(CounterChange counterChange, long operand) {
        return coordinationFixture.ask(
                new CoordinationRequest.ChangeCounter(NAME, ++lastRequest, counterChange, operand, 0));
    }

    private long number() {
        return coordinationFixture.look().counter(NAME);
    }

    @Test
    void aCounterStartsAtZeroAndReturnsBothValues() {
        assertThat(number()).isZero();
        assertThat(change(CounterChange.ADD, 5)).isEqualTo(new CoordinationResponse.CounterChanged(0, 5, true));
        assertThat(change(CounterChange.ADD, -7)).isEqualTo(new CoordinationResponse.CounterChanged(5, -2, true));
        assertThat(change(CounterChange.SET, 40)).isEqualTo(new CoordinationResponse.CounterChanged(-2, 40, true));
        assertThat(number()).isEqualTo(40);
    }

    @Test
    void compareAndSetNeedsTheExpectedValue() {
        change(CounterChange.SET, 3);
        var wrong = new CoordinationRequest.ChangeCounter(NAME, 100, CounterChange.COMPARE_AND_SET, 9, 4);
        assertThat(coordinationFixture.ask(wrong)).isEqualTo(new CoordinationResponse.CounterChanged(3, 3, false));
        var right = new CoordinationRequest.ChangeCounter(NAME, 101, CounterChange.COMPARE_AND_SET, 9, 3);
        assertThat(coordinationFixture.ask(right)).isEqualTo(new CoordinationResponse.CounterChanged(3, 9, true));
        // Repeated: applied already, and not refused because of its own effect.
        assertThat(coordinationFixture.ask(right)).isEqualTo(new CoordinationResponse.CounterChanged(3, 9, true));
    }

    @Test
    void segmentsDoNotOverlapWhenRequestsAreRepeated() {
        var ids = new TreeSet<Long>();
        for (int i = 1; i <= 200; i++) {
            var ask = new CoordinationRequest.ChangeCounter(NAME, i, CounterChange.ADD, 10, 0);
            var first = (CoordinationResponse.CounterChanged) coordinationFixture.ask(ask);
            var again = i % 3 == 0 ? coordinationFixture.ask(ask) : first;
            assertThat(again).isEqualTo(first);
            for (long id = first.before() + 1; id <= first.after(); id++) {
                assertThat(ids.add(id)).isTrue();
            }
        }
        assertThat(ids).hasSize(2000);
        assertThat(ids.last()).as("no gaps").isEqualTo(2000);
    }

    @Test
    void aRepeatedRequestIsRecognizedUntilSixtyFourOthersFollow() {
        var ask = new CoordinationRequest.ChangeCounter(NAME, 1_000, CounterChange.ADD, 1, 0);
        coordinationFixture.ask(ask);
        for (int others = 0; others < 63; others++) {
            change(CounterChange.ADD, 1);
        }
        assertThat(coordinationFixture.ask(ask)).isEqualTo(new CoordinationResponse.CounterChanged(0, 1, true));
        change(CounterChange.ADD, 1);
        assertThat(coordinationFixture.ask(ask))
                .as("forgotten")
                .isEqualTo(new CoordinationResponse.CounterChanged(65, 66, true));
    }

    @Test
    void aRequestNumberThatIsReusedForAnotherChangeIsRefused() {
        coordinationFixture.ask(new CoordinationRequest.ChangeCounter(NAME, 7, CounterChange.ADD, 1, 0));
        for (var other : List.of(
                new CoordinationRequest.ChangeCounter(NAME, 7, CounterChange.ADD, 100, 0),
                new CoordinationRequest.ChangeCounter(NAME, 7, CounterChange.COMPARE_AND_SET, 1, 5))) {
            assertThat(coordinationFixture.ask(other))
                    .isInstanceOfSatisfying(
                            Refusal.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(CoordinationReason.INVALID));
        }
        assertThat(number()).isEqualTo(1);
    }

    @Test
    void aLatchDoesNotGoBelowZero() {
        change(CounterChange.SET, 2);
        change(CounterChange.COUNT_DOWN, 1);
        assertThat(change(CounterChange.COUNT_DOWN, 5)).isEqualTo(new CoordinationResponse.CounterChanged(1, 0, true));
        assertThat(change(CounterChange.COUNT_DOWN, 1)).isEqualTo(new CoordinationResponse.CounterChanged(0, 0, true));
    }

    @Test
    void anOverflowIsRefusedAndChangesNothing() {
        change(CounterChange.SET, Long.MAX_VALUE);
        assertThat(change(CounterChange.ADD, 1)).isInstanceOfSatisfying(Refusal.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(CoordinationReason.OUT_OF_RANGE);
            assertThat(rejected.message()).contains("beyond 64 bits");
        });
        assertThat(number()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> change(CounterChange.COUNT_DOWN, -1)).hasMessageContaining("choose 0 or more");
        assertThatThrownBy(() -> coordinationFixture.ask(
                        new CoordinationRequest.ChangeCounter(NAME, 0, CounterChange.ADD, 1, 0)))
                .hasMessageContaining("draw a random one");
    }
}
