package io.althing.stacks.plan;

import java.util.List;

/// The options of a plan.
///
/// @param targets addresses of resources or modules that limit the plan to them and their
///     dependencies; empty to plan everything
/// @param replacements addresses of resource instances to replace even if they have not changed
/// @param assumesNotCreated whether the user has confirmed that earlier creations with an unknown
///     outcome created nothing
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
