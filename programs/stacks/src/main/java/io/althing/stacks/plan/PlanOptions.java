package io.althing.stacks.plan;

import java.util.List;

/// What to plan.
///
/// @param targets addresses of resources or modules to which the plan is limited, with what they
///     need; empty for all
/// @param replacements addresses of resource instances to replace although they have not changed
/// @param assumesNotCreated whether the user has checked that the creations with an unknown
///     outcome have left nothing behind
public record PlanOptions(
        boolean destroys, List<String> targets, List<String> replacements, boolean assumesNotCreated) {
    public PlanOptions {
        targets = List.copyOf(targets);
        replacements = List.copyOf(replacements);
    }

    public static PlanOptions normal() {
        return new PlanOptions(false, List.of(), List.of(), false);
    }

    public static PlanOptions destroy() {
        return new PlanOptions(true, List.of(), List.of(), false);
    }
}
