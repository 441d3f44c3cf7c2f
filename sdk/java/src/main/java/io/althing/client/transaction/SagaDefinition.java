package io.althing.client.transaction;

import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A saga whose steps are Java code in this program.
///
/// ```java
/// SagaDefinition<Transfer> transfers = SagaDefinition.of("transfer", json)
///         .step("withdraw", bankA::withdraw, bankA::undoWithdraw)
///         .step("deposit", bankB::deposit, bankB::undoDeposit);
///
/// try (Participant steps = transactions.participate(transfers)) {
///     transactions.run(transfers.saga("transfer-17", new Transfer(1, 2, 100))).await();
/// }
/// ```
///
/// The cluster calls any program that takes part under this name. So a saga is continued by another
/// instance if this one fails. All instances must have the same steps.
///
/// @param <T> type of the input
public final class SagaDefinition<T> {
    /// The code of a step or of its compensation. It receives the saga's input. Its reply and
    /// exceptions mean the same as those of a [CallHandler].
    ///
    /// @param <T> the type of the input
    @FunctionalInterface
    public interface Action<T> {
        Reply run(Call call, T input) throws Exception;
    }

    private record Step<T>(
            String name, Action<T> forward, @Nullable Action<T> backward, boolean isAlongside) {}

    private final String name;
    private final Codec<T> codec;
    private final List<Step<T>> steps;

    private SagaDefinition(String name, Codec<T> codec, List<Step<T>> steps) {
        this.name = name;
        this.codec = codec;
        this.steps = steps;
    }

    /// Returns a definition without steps.
    ///
    /// @param name the worker name, which must be the same in all instances of the application; 1
    ///     to 128 characters
    public static <T> SagaDefinition<T> of(String name, Codec<T> codec) {
        TransactionIds.check("name of a participant", name);
        return new SagaDefinition<>(name, codec, List.of());
    }

    /// Returns a copy with one more step, which runs after all previous steps.
    ///
    /// @param backward the step's compensation; null if there is nothing to undo
    public SagaDefinition<T> step(String step, Action<T> forward, @Nullable Action<T> backward) {
        return with(new Step<>(step, forward, backward, false));
    }

    /// Returns a copy with one more step, which runs concurrently with the previous step.
    public SagaDefinition<T> alongside(String step, Action<T> forward, @Nullable Action<T> backward) {
        return with(new Step<>(step, forward, backward, true));
    }

    private SagaDefinition<T> with(Step<T> step) {
        List<Step<T>> all = new ArrayList<>(steps);
        all.add(step);
        return new SagaDefinition<>(name, codec, List.copyOf(all));
    }

    public String name() {
        return name;
    }

    /// Returns a saga to start.
    ///
    /// @param id see [Saga#id()]
    /// @throws IllegalArgumentException if the codec cannot write the input
    public Saga saga(String id, T input) {
        Bytes bytes;
        try {
            bytes = codec.encode(input);
        } catch (Exception e) {
            throw new IllegalArgumentException("cannot write the input of saga '" + id + "'", e);
        }
        Saga saga = Saga.of(id);
        for (Step<T> step : steps) {
            Target target = Target.worker(name, step.name());
            Branch branch = Branch.of(step.name(), target).input(bytes);
            branch = step.backward() == null ? branch : branch.undoneBy(target);
            saga = step.isAlongside() ? saga.alongside(branch) : saga.step(branch);
        }
        return saga;
    }

    /// Returns the handler that runs the steps. [Transactions#participate(SagaDefinition)]
    /// registers it with the cluster.
    public CallHandler handler() {
        Map<String, CallHandler> handlers = new TreeMap<>();
        for (Step<T> step : steps) {
            handlers.put(step.name(), call -> {
                boolean isUndo = call.direction() == Call.Direction.BACKWARD;
                Action<T> action = isUndo ? step.backward() : step.forward();
                return action == null ? Reply.done() : action.run(call, codec.decode(call.input()));
            });
        }
        return CallHandler.byAction(handlers);
    }
}
