package io.althing.client.transaction;

import io.althing.api.v1.BranchSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Steps that the cluster runs one after another. If one is refused, the cluster undoes it and
/// those before it, in reverse order. Give each step that changes something a compensation, also
/// the last one: it may take effect without a response.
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
/// @param id unique in the cluster; 1 to 128 characters. To start a saga again with the same id has
///     no effect, so use the id of what it is about
/// @param stages the steps of a stage run at the same time, after those of the stage before; at
///     most 100 steps in all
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

    public static Saga of(String id) {
        return new Saga(id, List.of());
    }

    /// Adds a step that runs after those before.
    public Saga step(Branch step) {
        List<List<Branch>> all = new ArrayList<>(stages);
        all.add(List.of(step));
        return new Saga(id, all);
    }

    /// Adds a step that runs at the same time as the one before.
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
