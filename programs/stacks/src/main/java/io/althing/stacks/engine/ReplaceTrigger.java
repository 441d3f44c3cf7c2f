package io.althing.stacks.engine;

import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.resource.ValuePaths;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ObjectAddress;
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

    boolean fires(ModuleScope scope, Map<ObjectAddress, ResourceChange> changes) {
        Collection<InstanceKey> keys = scope.instances(resource).keySet();
        List<Value> path = steps;
        if (!steps.isEmpty() && !(resource.repetition() instanceof Repetition.Once)) {
            Value key = steps.getFirst();
            keys = List.of(
                    key.type().equals(Type.NUMBER)
                            ? new InstanceKey.Index(key.asInt())
                            : new InstanceKey.Name(key.asString()));
            path = steps.subList(1, steps.size());
        }
        for (InstanceKey key : keys) {
            ResourceChange change = changes.get(ObjectAddress.current(resource.address(scope.path(), key)));
            if (change != null
                    && change.action() != PlannedAction.NO_OP
                    && change.action() != PlannedAction.CREATE
                    && (path.isEmpty()
                            || !ValuePaths.isSame(
                                    ValuePaths.get(change.before(), path), ValuePaths.get(change.after(), path)))) {
                return true;
            }
        }
        return false;
    }
}
