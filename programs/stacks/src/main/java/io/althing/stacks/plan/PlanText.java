package io.althing.stacks.plan;

import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Formats a plan as text, in the same style as Terraform.
final class PlanText {
    private PlanText() {}

    static String of(Plan plan) {
        List<String> parts = new ArrayList<>();
        if (plan.basis().hasJournal()) {
            parts.add("An earlier apply did not finish. This plan starts from what its journal has recorded.");
        }
        if (!plan.unknownCreations().isEmpty()) {
            parts.add(unknownCreations(plan));
        }
        if (!plan.drift().isEmpty()) {
            parts.add("These objects have changed outside since the last apply:");
            plan.drift()
                    .forEach(change ->
                            parts.add(change(change, change.action().deletes() ? "has been deleted" : "has changed")));
        }
        if (!plan.pending().isEmpty()
                || !plan.moves().isEmpty()
                || !plan.imports().isEmpty()) {
            parts.add("Althing will perform the following actions:");
            plan.moves().forEach((from, to) -> parts.add("  # " + from + " has moved to " + to));
            plan.imports().forEach((to, id) -> parts.add("  # " + to + " will be imported from " + HclJson.quote(id)));
            plan.pending().forEach(change -> parts.add(change(change, change.action().phrase)));
            parts.add(plan.summary());
        }
        if (!plan.outputs().isEmpty()) {
            ValueDiff diff = new ValueDiff(Set.of());
            int width = plan.outputs().stream()
                    .mapToInt(each -> each.name().length())
                    .max()
                    .orElse(0);
            plan.outputs()
                    .forEach(each ->
                            diff.entry(2, ValueDiff.label(each.name(), width), each.before(), each.after(), List.of()));
            parts.add("Changes to Outputs:\n" + diff.text());
        }
        if (!plan.hasChanges()) {
            parts.add(
                    plan.options().destroys()
                            ? "No changes. No objects need to be destroyed."
                            : "No changes. Your infrastructure matches the configuration.");
        }
        if (!plan.options().targets().isEmpty()) {
            parts.add("This plan is limited to its targets, so other changes may be pending.");
        }
        return String.join("\n\n", parts);
    }

    private static String unknownCreations(Plan plan) {
        return "The outcome of these creations is unknown, so the objects may exist:\n"
                + plan.unknownCreations().stream()
                        .map(each -> "  ? " + each + "\n")
                        .collect(Collectors.joining())
                + (plan.options().assumesNotCreated()
                        ? "This plan assumes that they do not."
                        : "Use `ctl stack import` for each that exists, then apply with --assume-not-created.\n"
                                + "Until then, an apply leaves out these resources and what depends on them.");
    }

    private static String change(ResourceChange change, String phrase) {
        if (change.action() == PlannedAction.FORGET) {
            return "  # " + change.address() + " " + phrase;
        }
        ResourceAddress address = change.address().resource();
        ValueDiff diff = new ValueDiff(change.forcing());
        diff.attributes(6, withoutEcho(address, change.before()), withoutEcho(address, change.after()));
        return "  # " + change.address() + " " + phrase + "\n"
                + (change.reason().isEmpty() ? "" : "  # (" + change.reason() + ")\n")
                + "%3s %s \"%s\" \"%s\" {\n"
                        .formatted(
                                change.action().symbol,
                                address.isData() ? "data" : "resource",
                                address.type(),
                                address.name())
                + diff.text() + "\n    }";
    }

    /// Marks the output of a `terraform_data` object as sensitive if its input is. That resource
    /// copies its input to its output, but loses the sensitive marks.
    private static Value withoutEcho(ResourceAddress address, Value object) {
        boolean echoes = address.type().equals("terraform_data")
                && object.isPresent()
                && object.get("input").containsSensitive();
        return echoes ? object.with("output", object.get("output").asSensitive()) : object;
    }
}
