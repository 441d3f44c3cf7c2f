package io.althing.cli.stack;

import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.StackException;
import io.althing.stacks.plan.OutputChange;
import io.althing.stacks.plan.Plan;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/// The base class of the `stack` commands that use a stack's state. If a command fails, it prints
/// all problems, one per line.
abstract class StackCommand extends ClusterCommand {
    protected final StackArguments stack = new StackArguments();
    protected int exitCode;

    @Override
    public Integer call() throws Exception {
        try {
            super.call();
            return exitCode;
        } catch (StackException e) {
            e.problems().forEach(commonOptions::printNote);
            return CommandFailure.FAILED;
        }
    }

    protected CommandFailure noState() {
        return CommandFailure.failed("there is no state '" + stack.name()
                + "'; `ctl state list` shows those that exist, and --name chooses one");
    }

    /// Prints a plan. In structured output, the actions have the same names as in `tofu show
    /// -json`.
    protected void print(Plan plan) {
        if (!commonOptions.isStructured()) {
            commonOptions.print(plan.text());
            return;
        }
        var changes = plan.pending().stream()
                .map(change -> Json.of("address", change.address().resource().toString())
                        .with(
                                "deposed",
                                change.address().isDeposed() ? change.address().deposed() : null)
                        .with("actions", change.action().words())
                        .with("after", HclJson.encode(shown(change.after()))));
        commonOptions.print(Json.of("changes", changes.toList())
                .with("outputs", plan.outputs().stream().map(OutputChange::name).toList())
                .with("drifted", texts(plan.drifted()))
                .with("unknown_creations", texts(plan.unknownCreations()))
                .with("imports", texts(plan.imports().keySet())));
    }

    /// Replaces the sensitive and the unknown parts of a value by the texts that a plan shows for
    /// them.
    private static Value shown(Value value) {
        if (value.isSensitive() || !value.isKnown()) {
            return Value.of(value.isSensitive() ? "(sensitive value)" : "(known after apply)");
        } else if (value.isNull()) {
            return value;
        }
        return switch (value.type()) {
            case Type.ObjectOf _, Type.MapOf _ -> {
                var entries = new TreeMap<>(value.entries());
                entries.replaceAll((_, part) -> shown(part));
                yield Value.object(entries);
            }
            case Type.ListOf _, Type.SetOf _, Type.TupleOf _ ->
                Value.tuple(value.elements().stream().map(StackCommand::shown).toList());
            default -> value;
        };
    }

    private static List<String> texts(Collection<?> items) {
        return items.stream().map(Object::toString).toList();
    }

    /// Prints an output of a stack. A sensitive value is hidden.
    protected void printOutput(String name, Value value) {
        printOutput(name, value, name + " = " + (value.isSensitive() ? value : JsonTrees.write(HclJson.encode(value))));
    }

    protected void printOutput(String name, Value value, String human) {
        Json json = Json.of("name", name);
        commonOptions.print(
                human, value.isSensitive() ? json.with("sensitive", true) : json.with("value", HclJson.encode(value)));
    }
}
