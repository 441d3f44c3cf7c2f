package io.althing.stacks.engine;

import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.Move;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.state.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An element of `replace_triggered_by`.
///
/// @param steps the path after the resource's name: first the instance key, if the resource has
///     keys, and then the path of an attribute
record ReplaceTrigger(ResourceConfig resource, List<Value> steps) {
    static Optional<ReplaceTrigger> of(Expr expression, ResourceInstance user) {
        List<Value> steps = new ArrayList<>();
        Expr rest = expression;
        while (true) {
            switch (rest) {
                case Expr.Member member
                when member.target() instanceof Expr.Variable type -> {
                    return Optional.ofNullable(user.scope().module().resources().get(type.name() + "." + member.name()))
                            .map(resource -> new ReplaceTrigger(resource, steps));
                }
                case Expr.Member member -> {
                    steps.addFirst(Value.of(member.name()));
                    rest = member.target();
                }
                case Expr.Index index -> {
                    steps.addFirst(user.scope().evaluate(index.key(), user.symbols()));
                    rest = index.target();
                }
                default -> {
                    return Optional.empty();
                }
            }
        }
    }

    /// Returns whether the plan updates or replaces what this trigger names.
    ///
    /// @param changes the planned changes of the resource, in the module instance of the trigger
    /// @throws ValueException if the plan has no such instance
    boolean fires(Map<InstanceKey, ResourceChange> changes) {
        boolean hasKey = !steps.isEmpty() && !(resource.repetition() instanceof Repetition.Once);
        List<Value> path = steps.subList(hasKey ? 1 : 0, steps.size());
        Collection<ResourceChange> named =
                hasKey ? Move.keyOf(steps.getFirst()).map(changes::get).stream().toList() : changes.values();
        if (named.isEmpty()) {
            throw new ValueException("replace_triggered_by names no instance of " + resource.localName()
                    + " in this plan; correct the reference, or the targets");
        }
        return named.stream()
                .filter(change -> change.before().isPresent()
                        && change.after().isPresent()
                        && change.action() != PlannedAction.NO_OP)
                .anyMatch(change -> path.isEmpty()
                        || !ValuePaths.isSame(
                                ValuePaths.get(change.before(), path), ValuePaths.get(change.after(), path)));
    }
}
