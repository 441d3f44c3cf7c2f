package io.althing.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.BranchSpec;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SagaTest {
    private static Branch step(String name) {
        return Branch.of(name, Target.url("http://localhost/" + name));
    }

    @Test
    void aStepFollowsAllThatRunAtTheSameTimeBeforeIt() {
        Saga saga = Saga.of("trip-17")
                .step(step("flight"))
                .alongside(step("hotel"))
                .step(step("car"))
                .step(step("mail"));
        assertThat(saga.toWire().stream().map(BranchSpec::getAfterList).map(Object::toString))
                .containsExactly("[]", "[]", "[flight, hotel]", "[car]");
    }

    @Test
    void mistakesAreFoundBeforeTheSagaStarts() {
        Saga saga = Saga.of("trip-17").step(step("flight"));
        assertThatThrownBy(() -> saga.step(step("flight"))).hasMessageContaining("two steps with the name 'flight'");
        assertThatThrownBy(() -> Target.url("localhost/flight")).hasMessageContaining("write http://host:port/path");
        assertThatThrownBy(() -> Saga.of("")).hasMessageContaining("1 to 128");
        assertThatThrownBy(() -> step("flight").input("x".repeat(65_537))).hasMessageContaining("65536");
        Message message = Message.to(Target.worker("mail", "order-created"));
        assertThatThrownBy(() -> message.body("x".repeat(65_537))).hasMessageContaining("65536");
    }

    @Test
    void theStepsOfADefinitionAreCalledWithTheTypedInput() throws Exception {
        SagaDefinition<Integer> definition = SagaDefinition.of("count", Codec.of(Object::toString, Integer::valueOf))
                .step(
                        "add",
                        (call, number) -> Reply.done("" + (number + 1)),
                        (call, number) -> Reply.done("" + -number))
                .alongside("log", (call, number) -> Reply.done(), null);
        Saga saga = definition.saga("count-17", 41);
        assertThat(saga.stages()).hasSize(1);
        Branch add = saga.stages().getFirst().getFirst();
        assertThat(add.forward()).isEqualTo(Target.worker("count", "add"));
        assertThat(call(definition, add, Call.Direction.FORWARD)).isEqualTo(Reply.done("42"));
        assertThat(call(definition, add, Call.Direction.BACKWARD)).isEqualTo(Reply.done("-41"));
    }

    private static Reply call(SagaDefinition<?> definition, Branch branch, Call.Direction direction) throws Exception {
        Call call = new Call(
                "count-17",
                branch.name(),
                TransactionKind.SAGA,
                direction,
                branch.forward().action(),
                1,
                Call.Tried.UNKNOWN,
                branch.input(),
                new TreeMap<>());
        return definition.handler().handle(call);
    }
}
