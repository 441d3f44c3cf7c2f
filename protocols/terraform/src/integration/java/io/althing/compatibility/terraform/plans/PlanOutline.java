package io.althing.compatibility.terraform.plans;

import static java.util.Objects.requireNonNull;

import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.platform.differential.Difference;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.state.ObjectAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What is compared of a plan.
///
/// @param refusal the error message, or empty if the program has made a plan
/// @param actions what happens at each address. Moves and imports have entries of their own
record PlanOutline(String refusal, SortedMap<String, String> actions) {
    static final PlanOutline NOTHING = new PlanOutline("", new TreeMap<>());

    private static final Pattern CHANGE = Pattern.compile(
            "(?m)^  # ([^ (]+)( \\(deposed object \\w+\\))? (.*\n(?:  # .*\n)*) *(\\S*) +(?:resource|data) \"");
    private static final Pattern MOVE = Pattern.compile("\\(moved from (\\S+)\\)");
    private static final Map<String, PlannedAction> SYMBOLS = Map.of(
            "+", PlannedAction.CREATE,
            "<=", PlannedAction.READ,
            "~", PlannedAction.UPDATE,
            "-", PlannedAction.DELETE,
            ".", PlannedAction.FORGET,
            "-/+", PlannedAction.REPLACE,
            "+/-", PlannedAction.REPLACE_CREATING_FIRST);

    static PlanOutline refused(String message) {
        return new PlanOutline(message.strip().replaceAll("\\s+", " "), new TreeMap<>());
    }

    static PlanOutline of(Plan plan) {
        SortedMap<String, String> actions = new TreeMap<>();
        plan.pending()
                .forEach(change ->
                        actions.put(change.address().toString(), change.action().name()));
        plan.imports().keySet().forEach(address -> actions.put("import to " + address, "IMPORT"));
        plan.moves().forEach((from, to) -> {
            // OpenTofu shows the move of an object only if the object exists and stays.
            if (!to.isData()
                    && !plan.options().destroys()
                    && stays(actions.get(to.toString()))
                    && plan.refreshed().containsKey(ObjectAddress.current(to))) {
                actions.put(from + " to " + to, "MOVE");
            }
        });
        if (!plan.outputs().isEmpty()
                && plan.options().targets().isEmpty()
                && !plan.options().destroys()) {
            actions.put("outputs", "CHANGE");
        }
        return new PlanOutline("", actions);
    }

    private static boolean stays(@Nullable String action) {
        return action == null || action.matches("UPDATE|REPLACE.*");
    }

    /// Parses the text of `tofu plan -detailed-exitcode`. The output of `-json` would not tell in
    /// which order a replacement runs.
    static PlanOutline of(TerraformProgram.Outcome outcome, PlanOptions options) {
        String text = outcome.output();
        if (outcome.exitCode() != 0 && outcome.exitCode() != 2) {
            return refused("tofu: " + text.substring(Math.max(0, text.indexOf("Error: "))));
        }
        SortedMap<String, String> actions = new TreeMap<>();
        int start = text.indexOf("will perform the following actions");
        CHANGE.matcher(start < 0 ? "" : text.substring(start)).results().forEach(change -> {
            String address = change.group(1) + Objects.requireNonNullElse(change.group(2), "");
            String notes = change.group(3);
            if (!change.group(4).isEmpty()) {
                actions.put(
                        address,
                        requireNonNull(SYMBOLS.get(change.group(4)), change.group())
                                .name());
            }
            if (notes.contains("imported")) {
                actions.put("import to " + address, "IMPORT");
            }
            Matcher move = MOVE.matcher(notes);
            if (notes.startsWith("has moved to ")) {
                actions.put(address + notes.substring("has moved".length(), notes.indexOf('\n')), "MOVE");
            } else if (move.find() && stays(actions.get(address))) {
                actions.put(move.group(1) + " to " + address, "MOVE");
            }
        });
        if (text.contains("Changes to Outputs:") && options.targets().isEmpty() && !options.destroys()) {
            actions.put("outputs", "CHANGE");
        }
        return new PlanOutline("", actions);
    }

    boolean isRefused() {
        return !refusal.isEmpty();
    }

    /// Compares OpenTofu's outline with ours. The texts of two refusals need not be equal.
    List<Difference> differencesTo(PlanOutline ours, String subject) {
        if (isRefused() && !ours.isRefused()) {
            // Our actions show whether we would do what OpenTofu refuses to do.
            return List.of(new Difference(subject, "their refusal", refusal, ours.actions.toString()));
        }
        if (!isRefused() && ours.isRefused()) {
            return List.of(new Difference(subject, "our refusal", refusal, ours.refusal));
        }
        // Shrinking keeps the path of a difference, so the path names the actions and not the address.
        return Difference.between(subject, actions, ours.actions).stream()
                .map(each -> new Difference(
                        subject + " at " + each.path().substring(1),
                        each.original() + "/" + each.ours(),
                        each.original(),
                        each.ours()))
                .toList();
    }
}
