package io.althing.client.transaction;

import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.BranchSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A sequence of steps that the cluster runs in order. If a step is refused, the cluster
/// compensates it and all earlier steps, in reverse order. Give every step that changes something a
/// compensation, even the last step, because it may take effect without a response.
///
/// ```java
/// Saga transfer = Saga.of("transfer-17")
///         .step(Branch.of("withdraw", Target.url("http://bank-a/withdraw"))
///                 .undoneBy(Target.url("http://bank-a/withdraw/undo"))
///                 .input("{\"account\": 1, \"amount\": 100}"))
///         .step(Branch.of("deposit", Target.url("http://bank-b/deposit"))
///                 .undoneBy(Target.url("http://bank-b/deposit/undo"))
///                 .input("{\"account\": 2, \"amount\": 100}"));
/// ```
///
/// @param id an id that is unique in the cluster, of 1 to 128 characters. Starting the same saga
///     again has no effect, so derive the id from the business operation, such as an order number.
/// @param stages the stages, which run in order; the steps within a stage run concurrently. A saga
///     has at most 100 steps.
public record Saga(String id, List<List<Branch>> stages) {
    private static final int STEPS_MAX = 100;

    public Saga {
        TransactionIds.check("id of a saga", id);
        stages = stages.stream().map(List::copyOf).toList();
        Set<String> names = new HashSet<>();
        for (List<Branch> stage : stages) {
            for (Branch step : stage) {
                if (!names.add(step.name())) {
                    throw new IllegalArgumentException("the saga has two steps with the name '" + step.name() + "'");
                }
            }
        }
        if (names.size() > STEPS_MAX) {
            throw new IllegalArgumentException(
                    "a saga has at most " + STEPS_MAX + " steps: let steps start sagas of their own");
        }
    }

    /// Returns a saga with this id and no steps yet.
    public static Saga of(String id) {
        return new Saga(id, List.of());
    }

    /// Returns a copy with one more step, which runs after all previous steps.
    public Saga step(Branch step) {
        List<List<Branch>> all = new ArrayList<>(stages);
        all.add(List.of(step));
        return new Saga(id, all);
    }

    /// Returns a copy with one more step, which runs concurrently with the previous step.
    public Saga alongside(Branch step) {
        if (stages.isEmpty()) {
            return step(step);
        }
        List<List<Branch>> all = new ArrayList<>(stages);
        List<Branch> last = new ArrayList<>(all.remove(all.size() - 1));
        last.add(step);
        all.add(last);
        return new Saga(id, all);
    }

    /// Returns the part of a commit that begins this saga. Only the SDK should call this method.
    public BeginTransactionRequest beginInCommit(TransactionOptions options) {
        return options.toWire(TransactionKind.SAGA, id, toWire()).build();
    }

    List<BranchSpec> toWire() {
        List<BranchSpec> wire = new ArrayList<>();
        List<String> before = List.of();
        for (List<Branch> stage : stages) {
            for (Branch step : stage) {
                wire.add(step.toWire(before));
            }
            before = stage.stream().map(Branch::name).toList();
        }
        return wire;
    }
}
